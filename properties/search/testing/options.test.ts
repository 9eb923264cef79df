/** Public options that only a few systems need. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import {
  always,
  client,
  defineScenario,
  defineSystem,
  Events,
  eventually,
  facts,
  Invariant,
  record,
  run,
  scenarioOf,
  serve,
  shrink,
} from "snowglobe"
import { expect, it } from "vitest"

const Calls = RpcGroup.make(Rpc.make("echo", { payload: { n: Schema.Int }, success: Schema.Int }))
const Tick = Schema.TaggedStruct("Tick", {})
const echoes = Events.successes(Calls)
const about = { name: "echo", description: "A test." }
const spec = {
  ...about,
  nodes: { server: serve(Calls, { echo: ({ n }) => Effect.succeed(n) }) },
  calls: Calls,
  client: client(Calls, "server"),
}

/** Sends the number n at n × 100 ms. */
const echo = (n: number) => ({ at: 100 * n, client: 1, call: { _tag: "echo" as const, n } })
const script = { calls: [2, 1].map(echo), calmAt: 500, until: 1000 }
const system = defineSystem({ ...spec, invariants: {} })

it("`sorted` numbers the calls of a script by time", () => {
  const timesWith = (sorted: boolean) =>
    defineScenario({ system, script: { ...script, sorted } })
      .script(1)
      .operations.map(({ id, at }) => `${id} ${at / 1000}`)
  expect(timesWith(false).sort()).toEqual(["e1 200", "e2 100"])
  expect(timesWith(true)).toEqual(["e1 100", "e2 200"])
})

it("`extend` supplies the calls of a script that is held open", () => {
  const scenario = defineScenario({ system, script: { ...script, extend: (_, until) => [echo(until / 100 - 1)] } })
  expect(scenario.script(1).operations).toHaveLength(2)
  expect(scenario.script(1, 2_000_000).operations.slice(2)).toMatchObject([{ call: { n: 19 } }])
})

it("`recoveryMillis` gives a run with slower parameters more time", () => {
  const verdictWith = (factor: number) => {
    const slow = defineSystem({
      ...about,
      parameters: { work: { min: 1, max: 60_000, default: 1 } },
      nodes: { worker: ({ parameters }) => Effect.delay(record(Tick, {}), parameters.work) },
      recoveryMillis: ({ work }) => factor * work,
      invariants: {
        finishes: eventually("The work ends.", Events.starts, ({ on }) => {
          let ticks = 0
          on(facts(Tick), () => void ticks++)
          return () => (ticks === 0 ? "the worker is busy" : undefined)
        }),
      },
    })
    return run(scenarioOf(slow), { ...scenarioOf(slow).script(1), size: { work: 60_000 } }).verdict
  }
  expect([0, 1].map(verdictWith)).toEqual(["violated", "holds"])
})

it("`steady` is how long a system must work to count as recovered", () => {
  const nodes = { ticker: Effect.forever(Effect.delay(record(Tick, {}), "1 second")) }
  const everyFifth = facts(Tick).map((_, { time }) => Math.round(time / 1000) % 5 === 0 && "it fails")
  const verdictWith = (steady: number) => {
    const recovers = Invariant.recovers("It works again.", everyFifth, { steady })
    const scenario = scenarioOf(defineSystem({ ...about, nodes, invariants: { recovers } }))
    return run(scenario, scenario.script(1)).verdict
  }
  expect([2000, 8000].map(verdictWith)).toEqual(["holds", "violated"])
})

it("`servedBy` and `format` add to the explanation of a stale read", () => {
  const accesses = echoes.map(({ response }) => ({ key: "x", read: 10 - response }))
  const monotonic = Invariant.monotonicReads(accesses, {
    format: (version) => `edition ${version}`,
    servedBy: ({ on }) => {
      let start: Events.EventOrigin | undefined
      on(Events.starts, (_, at) => {
        start ??= at
      })
      return (client) => [start, `the server of ${client} starts`]
    },
  })
  const scenario = defineScenario({ system: defineSystem({ ...spec, invariants: { monotonic } }), script })
  const violation = run(scenario, scenario.script(1)).invariants[0]?.violation
  expect(violation?.because).toContain("edition 8")
  expect(violation?.steps?.map(({ what }) => what)).toContain("the server of c1 starts")
})

it("`isInterval` makes shrinking prefer a parameter's default to its minimum", () => {
  const silent = always("No call succeeds.", ({ on, check }) => on(echoes, () => check(false)))
  const shrunkWith = (isInterval: boolean) => {
    const parameters = { period: { min: 1, max: 100, default: 100, isInterval } }
    const scenario = scenarioOf(defineSystem({ ...spec, parameters, invariants: { silent } }))
    return shrink(scenario, { ...scenario.script(1), size: { period: 50 } }, "silent").input.size.period ?? 100
  }
  expect([false, true].map(shrunkWith)).toEqual([1, 100])
})

it("`anyReason` lets shrinking end at a simpler bug", () => {
  const noTwo = always("No response is 2.", ({ on, check }) => {
    let responses = 0
    on(echoes, ({ response }) => {
      responses++
      check(response !== 2, responses === 1 ? "the first response is wrong" : "a later response is wrong")
    })
  })
  const scenario = defineScenario({ system: defineSystem({ ...spec, invariants: { noTwo } }), script })
  const callsWith = (anyReason: boolean) =>
    shrink(scenario, scenario.script(1), "noTwo", { anyReason }).input.operations.length
  expect([false, true].map(callsWith)).toEqual([2, 1])
})
