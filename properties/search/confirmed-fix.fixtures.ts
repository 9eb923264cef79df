/** The stored counterexamples of the built-in systems, each with its fix: the default value of every choice that it sets. */
import * as Result from "effect/Result"
import { expect } from "vitest"
import { asReplay, openToken, type RunResult, run, type Scenario, tokenOfRun } from "#simulator/run"
import { scenarios, systems } from "#systems"

const tokensOf = ({ designs, pairs = [] }: (typeof systems)[number]) =>
  [...Object.values(designs).flatMap(({ values }) => Object.values(values)), ...pairs].flatMap(({ canBreak }) =>
    Object.values(canBreak),
  )

const withFix = (token: string) => {
  const { scenario, input, invariant = expect.fail(token) } = Result.getOrThrow(openToken(token, scenarios))
  const { name: system, designs } = scenario.system
  const choices = Object.keys({ ...scenario.design, ...input.design })
  const fix: Record<string, string> = Object.fromEntries(choices.map((each) => [each, `${designs[each]?.default}`]))
  return { system, scenario, token, input, invariant, fix }
}

export type Stored = ReturnType<typeof withFix>

export const storedCounterexamples = systems.flatMap(tokensOf).map(withFix)

const fixedRuns = new WeakMap<Stored, RunResult>()

/** The run of a counterexample with its fix. Several tests read it, so it is made once. */
export const fixedRunOf = (stored: Stored): RunResult => {
  const { scenario, input, invariant, fix } = stored
  const options = { keep: "nothing", digest: false, metrics: false } as const
  const result = fixedRuns.get(stored) ?? asReplay(run(scenario, { ...input, design: fix }, options), invariant)
  fixedRuns.set(stored, result)
  return result
}

/** The first stored counterexample of a system, or else the script of a flawed design. */
const oneOf = (name: string): Stored => {
  const stored = storedCounterexamples.find(({ system }) => system === name)
  if (stored !== undefined) return stored
  const isFlawed = ({ system, expects, needsFault, design }: Scenario) =>
    system.name === name && expects === "violated" && !needsFault && Object.keys(design).length === 1
  const scenario = scenarios.find(isFlawed) ?? expect.fail(name)
  return withFix(tokenOfRun(run(scenario, scenario.script(1), { keep: "nothing" })) ?? expect.fail(name))
}

/** One whose fix refuses its only calls. */
const refused = (): Stored =>
  storedCounterexamples.find((each) => each.system === "partitioned-log" && fixedRunOf(each).calls.succeeded === 0) ??
  expect.fail("No fix refuses all calls.")

/** A counterexample of each system, and one with which no call succeeds. Each is computed when its test needs it. */
export const eachSystem = [
  ...systems.map(({ name }) => ({ name, get: () => oneOf(name) })),
  { name: "a fix that refuses every call", get: refused },
]

export const designFlags = ({ fix }: Stored): string[] =>
  Object.entries(fix).flatMap(([choice, value]) => ["--design", `${choice}=${value}`])
