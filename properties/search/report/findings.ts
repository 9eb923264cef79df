/**
 * Findings for the tests of reports: the smallest known counterexample of each flawed design, and unshrunk random runs.
 */

import type { Finding } from "#search/report"
import {
  applyDesign,
  decodeToken,
  drawValues,
  firstViolated,
  type RunResult,
  run,
  type Scenario,
  withOnlyFaults,
} from "#simulator/run"
import { scenarios } from "#systems"

const smallest = {
  "ack=local":
    "sg1.i1aKSC0qdDNJiS_OCVVAzm2Jydl5-eU5qSnpqSm6YBOKdYtLi8oyy1KV4A5ACUFQ6JkWKxibmYFiNT8vP6UcFHq4AwrslILEopJMkDlWeYbQhGZsYmqobWhkYIBILNXY0oMhlqgHlQvpSlZG5gY6Sqk5kBSgZGVkaoCRA2IBdr5v",
  "ack=memory":
    "sg1.i1aKSC0qdLNID_KtKFdAzm2Jydl5-eU5qSnpqSm6YBOKdYtLi8oyy1KV4A5ACUFQ6JkWKxibmYFiNT8vP6UcFHq4AwrslILEopJMkDlWeYbQhGZsYmqobWhkYIBILNXY0oMhlqgHlQvpSlZG5gY6Sqk5kBSgZGVkaoDIAbAsEQsAnbmd",
  "apply=on-arrival": "sg1.i1ZyBIGUSJ8It1AluMEoIWMEChkjAwMlHSUwikYyABK7FgYG2qZgBYi4NAClOEh8KOXn6SYWFWWWgRJeLAAFZU7",
  "backlog=unbounded":
    "sg1.7dbLatwwFAbgV_nxOgcsa3Rxl4Fu8wIhBPk6nnh87LE1kQ159-KOKA00i5R2UwoCIQT6QDrSr8fk60P7PN3f58tY4ufbVvJwrS9tPSc_uHf7RZ09-Q4kTswOSoNkO1uQHKUBydfzADpUnQYdvDuClMkcSNXegtS0CpDaFgnyQ-NBojl7B3J62QeqTjtQ0RQapN3ag_TAK0hvPgOZKh9BhjMJMmE6gqyTHmSHuQTlshWgvFISlF_YgPKNJ5BfW7M71_OU3CUsqqJcwd6oHmxMM49grdyrBKuDOHRgvbSDB0uV5gLsuajB65Ax2C7zicFyK48b2La2H8Hqaq8vYFFxdQGbLqxgMZV5F8BirVyz9zsabmqIbIhuiHCIcoh0uNnhhoeoh8iH6Ie9TgX-QvuwzNPfKL1_Y-LDSyc_vZT8tJH-n_gTB_V0l_w6euT-s2i_v7J1f0uQ5EuWq_fZE5NGpMLsRuHKl553xg97GlZ1lbw9fQMDwq6",
  "promote=latest":
    "sg1.i1YqzSt18k0J88pxdFWCG4wSMqBQAYWIko5SvoVFZk4SKExwex9sATyFGDsYmVlomxsbIiK8GlvcGmKJRh2lHJDxBjpKqTmQuFSyMjIF-wwj8YMTdJpZSmJRmlIsAAXsTz",
  "read=any": "sg1.i1ZydHR0dIootDQId1WCG4wSMoZmJgYGCkYGBgqGBgZKOkrloJBB9T_Iebr55Xm6qFaheCZWRwktspEjExp1YP8gJePaWAAhQaQ",
  "read=cookie":
    "sg1.i1ZydHR0dIr0czHISleCG4wSMobmRgYGCobFCoYGBgqmBgYKlsYGSjpK5YaWCkUWlgpFliAeLIRwhgpRvjEjRpE5yAeQDJZn7GCgbWlggJKKDHSqYTkhOT8_OzMVktrTTJRiAQ9SNQ",
  "read=primary":
    "sg1.i1ZydHR0dM2rKs4w8VVAzm0gG3Ur80uLdMHai5XgtqIEm6GZpYGBgrmBgYKBko5SuTkovFCCBmxOfnmeLqorUPwQq6OESEPGBgZoiQI50nNAhloaw-PaDOxRaMIvKMrMTQSl9lgAx_VQ",
  "read=sticky":
    "sg1.i1Yy9Mou9KgKK3MtylaCG4wSMqBQAYWIko5SfoZBFSjKUH0PcpxufnmeLqpFKF6J1VFCJIFqbLFriBmRhjpKOSAbDHSUUnMgsalkZWQK9hs0rReXZCZnVyrVxgIA3r-t",
  "recover=trust-length":
    "sg1.i1YyygrKLC7OrAoszlaCG4wSMqBQAYWIko5SvlFxsgUoYFC9D3Kdbn55ni6qTSh-Qdhq7GBibKJtaKCDyIB5xg6mBtrGFobYk4MxtohHim8dpRyQOwx0lFJzIJGuZGVkCg6CotTk_LLUIiUrpZKi0uIS3ZzUvPSSDFj6zwkxSw-PiChQigUAHCih",
  "rejoin=resume":
    "sg1.i1YycMlyS873s3Q0MVCCG4wSMqBQMSlWMLEARV6-cUaaqSkoVFACAOQ-3fzyPF1Uu1B8E6ujBMt6Wg7mpubahkbmOOLfGFtMI0WwjlIOyFojc1MdpdQcSDwrWRmZmoB8XZSalZ-ZB3ZUcWluKiStpxmVlaYaK8UCAASwqx",
} as const

export type FlawedDesign = keyof typeof smallest

export const flawedDesigns = Object.keys(smallest) as FlawedDesign[]

export const scenarioOf = (name: string): Scenario => {
  const found = scenarios.find((each) => each.name === name)
  if (found === undefined) throw new Error(`There is no scenario ${name}.`)
  return found
}

/** The finding for the first invariant that a run violated. */
export const findingOf = (result: RunResult): Finding => {
  const broken = firstViolated(result)
  if (broken === undefined) throw new Error(`A run of ${result.scenario.name} violates nothing.`)
  const { scenario, input } = result
  return { scenario, input, result, invariant: broken.name }
}

/** The smallest known counterexample. If it no longer fails, run `shake` on the design to get a new token. */
export const smallestOf = (design: FlawedDesign): Finding => {
  const decoded = decodeToken(smallest[design], scenarios)
  if (decoded._tag === "Failure") throw new Error(decoded.failure)
  const { input } = decoded.success
  const scenario = scenarioOf(input.scenario)
  // Some tokens leave a node down after the faults, which their violation does not need.
  return findingOf(run(scenario, withOnlyFaults(scenario, input, input.faults)))
}

/** The first `many` random runs in which a design fails, unshrunk. */
export const stormsOf = (design: FlawedDesign, many: number, seed: number): readonly Finding[] => {
  const scenario = scenarioOf("replication/storm")
  const found: Finding[] = []
  const [choice = "", value = ""] = design.split("=")
  for (const drawn of drawValues(scenario.inputs, { seed, numRuns: 60 })) {
    const applied = applyDesign(scenario, drawn, { [choice]: value })
    if (applied._tag === "bad") throw new Error(applied.line)
    const result = run(scenario, applied.input)
    if (result.verdict === "violated") found.push(findingOf(result))
    if (found.length >= many) break
  }
  return found
}
