/** Any scenario beside a dashboard: `web/retry-storm+monitoring` is that run, and what its monitoring says of it. */
import { type Input, type Operation, partOf, type Scenario } from "#run"
import { monitoring } from "#systems"

const as = "monitoring"
const questions = ["servers", "p99", "log", "slowest"]
/** So often somebody looks at the dashboard during a story, and its servers are looked at, in microseconds. */
const looks = 60
const [soonest, latest] = [1_000_000, 30_000_000]

/** The same scenario with an agent on each node, a collector, and somebody who looks at its dashboard. */
export const monitored = (scenario: Scenario): Scenario => {
  const name = `${scenario.name}+${as}`
  const pause = ({ calmAt }: Pick<Input, "calmAt">) =>
    Math.min(latest, Math.max(soonest, Math.round(calmAt / looks / soonest) * soonest))
  const watched = (input: Input): Input => {
    const between = pause(input)
    const asked = Array.from(
      { length: Math.floor(input.calmAt / between) },
      (_, nth): Operation => ({
        id: `${as}-${nth + 1}`,
        client: `${as}.c1`,
        at: (nth + 1) * between,
        call: { _tag: questions[nth % questions.length] ?? "" },
      }),
    )
    return {
      ...input,
      scenario: name,
      operations: [...input.operations, ...asked],
      core: [...input.core, `${as}.collector`],
    }
  }
  return {
    ...scenario,
    name,
    aliases: (scenario.aliases ?? []).map((alias) => `${alias}+${as}`),
    isListed: false,
    get parts() {
      const interval = pause(scenario.story(1)) / soonest
      const part = partOf(monitoring)({ parameters: { servers: 0, clients: 1, keeps: 1000, interval } })
      // Next to the first part: where there are many, not all are seen on the screen at once.
      const [first, ...others] = Object.entries(scenario.parts)
      return Object.fromEntries([...(first === undefined ? [] : [first]), [as, part], ...others])
    },
    story: (seed, heldUntil) => watched(scenario.story(seed, heldUntil)),
    inputs: scenario.inputs.map(watched),
  }
}
