/** A long fault leaves a long queue behind. No queue or lock of the kit may use the stack for the waiters that it releases. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Storage, serve } from "snowglobe"
import { makeSteps } from "snowglobe/protocol"
import { expect, it } from "vitest"
import { type NodeServices, occupyWorker, stations } from "#simulator/kit"
import { outcomes, runScript } from "./helpers.ts"

const Work = RpcGroup.make(Rpc.make("work", { payload: { nth: Schema.Int } }))
const Calls = RpcGroup.make(Rpc.make("burst"))
const count = 5000

type Step = Effect.Effect<unknown, never, NodeServices>
const serving = <R>(open: Effect.Effect<(nth: number) => Step, never, R>, options: { concurrency?: number } = {}) =>
  serve(
    Work,
    Effect.map(open, (step) => ({ work: ({ nth }: { nth: number }) => Effect.asVoid(step(nth)) })),
    options,
  )
/** The first requests take 1 s, and the others end as soon as they may begin. */
const slowFirst = (permits: number) =>
  Effect.succeed((nth: number) => (nth < permits ? Effect.sleep(1000) : Effect.void))

const servers = {
  "one permit": serving(slowFirst(1), { concurrency: 1 }),
  "three permits": serving(slowFirst(3), { concurrency: 3 }),
  "steps that wait for a condition": serving(
    Effect.map(makeSteps, (steps) => {
      let turn = 0
      const next = steps.run(() => void turn++)
      return (nth) =>
        nth === 0
          ? Effect.delay(next, 1000)
          : Effect.andThen(
              steps.until(() => turn > 0),
              next,
            )
    }),
  ),
  "a journal": serving(Effect.map(Storage.journal("/log", Schema.Int), (journal) => (nth) => journal.append(nth))),
  "a durable value": serving(Effect.map(Storage.durable("/value", Schema.Int, 0), (value) => value.set)),
  "a table": serving(Effect.map(Storage.table("/rows", Schema.Int), (table) => (nth) => table.set("key", nth))),
  "a station": serving(
    Effect.map(
      stations({ desk: { workers: 1 } }),
      ({ desk }) =>
        (nth) =>
          Effect.orDie(occupyWorker(desk, nth === 0 ? 1000 : 0)),
    ),
  ),
}

it.each(Object.entries(servers))("a server with %s works off 5,000 waiting requests", (_, server) => {
  const { work } = client(Work, "server", { timeout: "10 minutes" })
  const send = (nth: number) => Effect.delay(work({ nth }), nth < 3 ? 0 : 10)
  const system = defineSystem({
    name: "backlog",
    description: "Requests queue up.",
    nodes: { server },
    calls: Calls,
    client: { burst: () => Effect.forEach(Array(count).keys(), send, { concurrency: "unbounded", discard: true }) },
    invariants: {},
  })
  const result = runScript(system, { calls: [[100, { _tag: "burst" }]], settles: 600_000 })
  expect(outcomes(result).o1).toMatchObject({ _tag: "ok" })
})
