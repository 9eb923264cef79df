/** A step ends while the writes continue. A search cannot show this, because a generated run has few calls, and its load soon ends. */
import { expect, it } from "vitest"
import { type Events, facts, successes } from "#simulator/kit"
import { collect, defineScenario, every, type RunResult, run } from "#simulator/run"
import { CaughtUp, EventAppended, EventApplied, Lost } from "../../src/systems/projection/algorithm/facts.ts"
import { Calls } from "../../src/systems/projection/algorithm/messages.ts"
import { projection } from "../../src/systems/projection/index.ts"
import { Moved, Published } from "../../src/systems/ring/algorithm/facts.ts"
import { ring } from "../../src/systems/ring/index.ts"
import { violated } from "./play.ts"

const settings = { digest: false, metrics: false }

/** The times of a stream's events, in ms. */
const timesOf = <A>(events: Events<A>, result: RunResult) =>
  collect(
    events.map((_, { time }) => time),
    result,
  )

it("a view that has lost its disk reopens once it has the earlier events, although its inbox is never empty", () => {
  const writes = every(
    200,
    40,
    (at, nth) => ({ at, client: 1, call: { _tag: "add", payment: nth % 3, euros: 5 } as const }),
    100,
  )
  const query = { at: 5000, client: 2, call: { _tag: "show", payment: 0, view: 0 } } as const
  const scenario = defineScenario({
    system: projection,
    name: "projection/steady-load",
    // An event takes almost as long to apply as the next one takes to arrive.
    parameters: { views: 1, work: 190 },
    script: { calls: [writes, query], faults: "wipe:p1@1500+100", sorted: true, calmAt: 8200, until: 20_000 },
  })
  const result = run(scenario, scenario.script(1), settings)

  const [lostAt = Number.NaN] = timesOf(facts(Lost), result)
  const head = timesOf(facts(EventAppended), result).filter((time) => time <= lostAt + 20).length
  const reachedAt =
    timesOf(
      facts(EventApplied).filter(({ position }) => position === head),
      result,
    ).at(-1) ?? Number.NaN
  const [reopenedAt = Number.NaN] = timesOf(facts(CaughtUp), result)
  expect(reopenedAt).toBeGreaterThan(reachedAt)
  expect(reopenedAt).toBeLessThan(reachedAt + 100)
  expect(timesOf(successes(Calls, "show"), result)).toHaveLength(1)
  expect(violated(result)).toEqual([])
})

it("the verification of a resharding ends, although a forwarded write is always on its way to a slow recipient", () => {
  const writes = every(
    20,
    200,
    (at, nth) => ({ at, client: 1 + (nth % 7), call: { _tag: "put", key: nth % 96 } as const }),
    100,
  )
  const resize = { at: 1000, client: 8, call: { _tag: "resize", shards: 1 } } as const
  const scenario = defineScenario({
    system: ring,
    name: "ring/steady-load",
    parameters: { shards: 2, keys: 96, clients: 8 },
    script: { calls: [writes, resize], faults: "slow:s1=20x@0+5s", sorted: true, calmAt: 5000, until: 20_000 },
  })
  const result = run(scenario, scenario.script(1), settings)

  const startOf = (name: string) =>
    timesOf(
      facts(Published).filter(({ step }) => step === name),
      result,
    )[0] ?? Number.NaN
  const [from, to] = [startOf("verifying"), startOf("sealing")]
  const forwarded = timesOf(
    facts(Moved).filter(({ by }) => by === "forwarding"),
    result,
  )
  expect(forwarded.filter((time) => time > from && time < to)).not.toEqual([])
  expect(to - from).toBeLessThan(1000)
  expect(violated(result)).toEqual([])
})
