/** Tests the random search for fewer faults that follows the passes. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { always, client, defineScenario, defineSystem, Events, serve, shrink } from "snowglobe"
import { expect, it } from "vitest"
import { faultLimitsOf, type Input, normaliseInput, run, type Scenario, withFaultLimits } from "#simulator/run"
import { linesOf } from "../../../src/search/shrink/order.ts"
import { budgetOf, shrinkForSameReason } from "../../../src/search/shrink/shrink.ts"
import { runCliInlineJson, runCliJson } from "../../cli/run-cli.ts"
import { runs, seed } from "../../support/thorough/scale.ts"

const Calls = RpcGroup.make(Rpc.make("ping"))

/** No pass replaces a pause by one of these kinds, so only a variation can find them. */
const heavyKinds = ["bounce", "clog", "latency"] as const
type HeavyKind = (typeof heavyKinds)[number]

interface Weights {
  /** The total weight that is a violation. A pause weighs 2. */
  readonly limit: number
  readonly call: number
  /** One fault of this kind reaches the limit. */
  readonly heavy: HeavyKind
}

/** A system that fails under enough faults and calls. A cut makes it fail at once, but for another reason. */
const systemWith = ({ limit, call, heavy }: Weights) =>
  defineSystem({
    name: "scales",
    description: "Three servers respond at once.",
    nodes: { n: { count: 3, program: serve(Calls, { ping: () => Effect.void }) } },
    clients: 2,
    calls: Calls,
    client: client(Calls, "n1"),
    invariants: {
      light: always("The faults and calls weigh little.", ({ on, check }) => {
        let total = 0
        const add = (weight: number) => {
          total += weight
          check(total < limit, "the weight is too high")
        }
        on(Events.calls(Calls), () => add(call))
        on(Events.faults, ({ kind }) => {
          check(kind !== "cut", "a link is cut")
          if (kind === "pause") add(2)
          if (kind === heavy) add(limit)
        })
      }),
    },
  })

/** A scenario whose script has one call, and just enough pauses for a violation. */
const scenarioWith = (pauses: number, call: number, heavy: HeavyKind, exclude: readonly HeavyKind[]): Scenario => {
  const system = systemWith({ limit: 2 * pauses + call, call, heavy })
  const faults = Array.from({ length: pauses }, (_, nth) => `pause:n${1 + (nth % 3)}@${200 * (nth + 1)}+50`).join()
  const calls = [{ at: 0, client: 1, call: { _tag: "ping" } as const }]
  const scenario = defineScenario({ system, script: { calls, faults, calmAt: 1500, until: 2500 } })
  return withFaultLimits(scenario, faultLimitsOf({ exclude }, "the test"))
}

const becauseIn = (scenario: Scenario, input: Input): string | undefined =>
  run(scenario, input, { keep: "nothing" }).invariants.find(({ name }) => name === "light")?.violation?.because

it("leave a valid input with the same reason, no more faults or lines, and no excluded fault", async () => {
  let improved = 0
  const scenarios = fc.record({
    pauses: fc.integer({ min: 3, max: 5 }),
    // A call of weight 1 replaces half a pause, so trading faults for calls would add lines.
    call: fc.constantFrom(0, 1, 2),
    heavy: fc.constantFrom(...heavyKinds),
    exclude: fc.subarray([...heavyKinds]),
  })
  const property = fc.property(scenarios, fc.nat(), ({ pauses, call, heavy, exclude }, inputSeed) => {
    const scenario = scenarioWith(pauses, call, heavy, exclude)
    const original = scenario.script(inputSeed)
    const plain = shrinkForSameReason(scenario, original, "light", budgetOf({})).input
    const steps: Input[] = []
    const { input } = shrink(scenario, original, "light", { onStep: (step) => steps.push(step.input) })
    expect(normaliseInput(scenario, input)).toEqual(input)
    expect(becauseIn(scenario, input)).toBe("the weight is too high")
    expect(input.faults.length).toBeLessThanOrEqual(plain.faults.length)
    expect(linesOf(input)).toBeLessThanOrEqual(linesOf(plain))
    for (const kind of exclude) expect(input.faults.map((fault) => fault.kind)).not.toContain(kind)
    expect(input.until - input.calmAt).toBe(original.until - original.calmAt)
    expect(steps.at(-1)).toEqual(input)
    if (input.faults.length < plain.faults.length) improved++
  })
  await fc.assert(property, { seed, numRuns: runs(12) })
  expect(improved).toBeGreaterThan(0)
})

it.each(heavyKinds)("replace 3 pauses by one %s, unless the user has excluded it", (heavy) => {
  const kindsWithout = (exclude: readonly HeavyKind[]) => {
    const scenario = scenarioWith(3, 0, heavy, exclude)
    return shrink(scenario, scenario.script(1), "light").input.faults.map(({ kind }) => kind)
  }
  expect(kindsWithout([])).toEqual([heavy])
  expect(kindsWithout([heavy])).toEqual(["pause", "pause", "pause"])
})

it("leave 2 faults of the 5 that a late grant seems to need, with any number of processes", async () => {
  const shakeWith = async (runJson: typeof runCliJson, jobs: string) => {
    const load = ["--load", "properties/support/fixtures/mutex.ts", "--design", "bug=any-grant"]
    const { json } = await runJson("shake", "mutex/storm", ...load, "--seed", "1", "--jobs", jobs)
    const { faults, operationNames, found, replay } = json.report
    return { faults, operationNames, steps: found.steps, replay }
  }
  const alone = await shakeWith(runCliInlineJson, "1")
  expect(alone.faults.length).toBeLessThanOrEqual(2)
  // One of these calls is an added one, and has a number like the others.
  expect(Object.values(alone.operationNames).sort()).toEqual(["#1", "#2", "#3"])
  expect(await shakeWith(runCliJson, "2")).toEqual(alone)
})
