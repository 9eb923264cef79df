/** Tests the default view model, which shows node state and the leader at any time in a run. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import {
  type ClusterViewModel,
  cells,
  client,
  conserved,
  defineSystem,
  durable,
  facts,
  memory,
  NotLeader,
  record,
  serve,
  table,
} from "#simulator/kit"
import type { RunResult } from "#simulator/run"
import { runScript } from "../helpers.ts"

const Keeper = RpcGroup.make(Rpc.make("put", { payload: { key: Schema.Int }, success: Schema.Int, error: NotLeader }))
const Wrote = Schema.TaggedStruct("Wrote", { lsn: Schema.Int })
const TurnedAway = Schema.TaggedStruct("TurnedAway", { key: Schema.Int })

const system = defineSystem({
  name: "keeper",
  description: "Two nodes, of which one keeps things.",
  nodes: {
    keeper: {
      count: 2,
      program: ({ index }) =>
        serve(
          Keeper,
          Effect.gen(function* () {
            const value = yield* durable("/value", Schema.Struct({ a: Schema.Int, b: Schema.Int }), { a: 0, b: 0 })
            const rows = yield* table("/rows", Schema.Int)
            const cache = yield* memory<number, number>("cache")
            return {
              put: Effect.fnUntraced(function* ({ key }) {
                if (index === 0) {
                  yield* record(TurnedAway, { key })
                  return yield* new NotLeader({ leader: "keeper2" })
                }
                yield* value.set({ a: key, b: 0 }, { sync: false })
                yield* rows.set(key, key * 2)
                cache.set(key, key * 3)
                yield* record(Wrote, { lsn: key })
                return 7
              }),
            }
          }),
        ),
    },
  },
  calls: Keeper,
  client: ({ nodes }) => client(Keeper, nodes.keeper, { deadline: "1 second" }),
  state: { away: cells(facts(TurnedAway).map(({ key }) => ({ [key]: `k${key}` }))) },
  invariants: {
    sum: conserved(
      "The sum stays.",
      facts(Wrote).map(() => 7),
    ),
  },
})

const put = (key: number) => ({ _tag: "put", key }) as const

/** The view model at a time in milliseconds. */
const at = ({ trace, world }: RunResult, millis: number): ClusterViewModel => {
  const picture = system.picture?.({
    name: (node) => world.nodes[node]?.id ?? "",
    isClient: (node) => world.nodes[node]?.client === true,
    parameters: {},
  }) as ClusterViewModel
  for (const entry of trace) if (entry.at <= millis * 1000) picture.see(entry)
  return picture
}

/** A node's items as `key label`, with `?` for those that are not durable. */
const held = (picture: ClusterViewModel, node: number) =>
  Object.fromEntries(
    (picture.node(node)?.holds ?? []).map(({ name, items: things }) => [
      name,
      things.map(({ key, label, is }) => `${key} ${label}${is === "new" ? "?" : ""}`),
    ]),
  )

describe("the default view model", () => {
  const result = runScript(system, {
    calls: [
      [100, put(1)],
      [200, put(2)],
    ],
    faults: "crash:keeper2@500+200",
  })
  const full = { value: ["a 2?", "b 0?"], rows: ["1 2", "2 4"], cache: ["1 3", "2 6"] }

  it("shows node state, unsynced items and the leader", () => {
    const picture = at(result, 400)
    expect(held(picture, 1)).toEqual(full)
    // The system's own view replaces the automatic ones.
    expect(held(picture, 0)).toEqual({ away: ["1 k1"] })
    expect([picture.node(0)?.isLeader, picture.node(1)?.isLeader]).toEqual([false, true])
    expect(picture.node(2)).toBeUndefined()
  })

  it("keeps only durable state after a crash, and shows recovered state after a restart", () => {
    expect(held(at(result, 600), 1)).toEqual({ rows: full.rows })
    expect(held(at(result, 900), 1)).toEqual({ value: ["a 0", "b 0"], rows: full.rows })
  })

  it("can be copied as an independent snapshot", () => {
    const picture = at(result, 150)
    const copy = picture.copy()
    for (const entry of result.trace) if (entry.at > 150_000) picture.see(entry)
    expect(held(copy, 1)).toEqual(held(at(result, 150), 1))
  })
})
