/** Tests that a report follows the fields that writes change, and shows what a stuck node does after a fault. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { formatReport, invariantToExplain, reportOf } from "#search/report"
import type { Entry } from "#simulator/kernel"
import { always, client, defineSystem, durable, facts, leadsTo, notify, record, serve } from "#simulator/kit"
import { defineScenario, run, type ScriptCall } from "#simulator/run"
import { changesIn } from "../../../src/search/report/analysis/changes.ts"
import { runs } from "../../support/thorough/scale.ts"

const { Int } = Schema
const Calls = RpcGroup.make(
  Rpc.make("add", { payload: { amount: Int } }),
  Rpc.make("note", { payload: { id: Int } }),
  Rpc.make("forget"),
  Rpc.make("close"),
)
const Peer = RpcGroup.make(Rpc.make("hello"), Rpc.make("beat"))
const State = Schema.Struct({
  sums: Schema.Struct({ total: Int }),
  last: Int,
  queue: Schema.Array(Int),
  owner: Schema.String,
})
const Closed = Schema.TaggedStruct("Closed", { total: Int })
const Queued = Schema.TaggedStruct("Queued", { id: Int })
const Sent = Schema.TaggedStruct("Sent", { id: Int })

const book = serve(
  Calls,
  Effect.gen(function* () {
    const state = yield* durable("/state", State, { sums: { total: 0 }, last: 0, queue: [], owner: "vacant" })
    const change = (to: (old: typeof State.Type) => Partial<typeof State.Type>) =>
      Effect.asVoid(state.update((old) => ({ ...old, ...to(old) })))
    const peer = notify(Peer, "peer")
    yield* Effect.forkScoped(Effect.andThen(peer.hello(), Effect.forever(Effect.delay(peer.beat(), 500))))
    return {
      add: ({ amount }) =>
        Effect.andThen(
          change(({ sums, queue }) => ({ sums: { total: sums.total + amount }, queue: [...queue, amount] })),
          record(Queued, { id: amount }),
        ),
      note: ({ id }) => change(() => ({ last: id })),
      forget: () => change(() => ({ queue: [] })),
      close: () => Effect.suspend(() => record(Closed, state.value.sums)),
    }
  }),
)

const system = defineSystem({
  name: "book",
  description: "A node keeps several fields in one record, and never sends what it has queued.",
  nodes: { book, peer: serve(Peer, { hello: () => Effect.void, beat: () => Effect.void }) },
  calls: Calls,
  client: client(Calls, "book"),
  invariants: {
    empty: always("A closed book is empty.", ({ on, check }) =>
      on(facts(Closed), ({ total }) => check(total === 0, "it is not empty")),
    ),
    sent: leadsTo(
      "Everything is sent.",
      facts(Queued).map(({ id }) => id),
      facts(Sent).map(({ id }) => id),
    ),
  },
})

const reportOn = (all: readonly ScriptCall["call"][], faults?: string) => {
  const calls = all.map((call, nth) => ({ at: 100 + 60 * nth, client: 1, call }))
  const script = { calls, ...(faults && { faults }), calmAt: 4000, until: 12_000 }
  const scenario = defineScenario({ system, name: "book/script", script })
  const result = run(scenario, scenario.script(1))
  return reportOf({ ...result, result, invariant: invariantToExplain(result) ?? "" }, { alone: true })
}

/** Writes of another field, which repeat every value of the record. */
const notes = (count: number) => Array.from({ length: count }, (_, nth) => ({ _tag: "note", id: nth + 1 }))
const amounts = fc.integer({ min: 100, max: 999 })

describe("behind many writes of another field, a report shows", () => {
  it("the last changes of a field, each with only its differences and with its message", () =>
    fc.assert(
      fc.property(amounts, amounts, fc.integer({ min: 15, max: 40 }), (a, b, count) => {
        const adds = [a, b].map((amount) => ({ _tag: "add", amount }))
        const report = reportOn([...adds, ...notes(count), { _tag: "close" }])
        const text = formatReport(report, { width: 160 }).join("\n")
        const changes = [
          `add ${a} ─`,
          `total 0→${a}, queue gains ${a}`,
          `add ${b} ─`,
          `state: sums.total ${a}→${a + b}`,
        ]
        expect(text).toMatch(new RegExp(changes.join(".*"), "s"))
        expect(text).not.toContain("vacant")
      }),
      { numRuns: runs(3) },
    ))

  it("the deletion that leaves a node stuck", () =>
    fc.assert(
      fc.property(amounts, fc.integer({ min: 15, max: 40 }), (amount, count) => {
        const report = reportOn([{ _tag: "add", amount }, ...notes(count), { _tag: "forget" }, ...notes(count % 10)])
        const text = formatReport(report, { width: 160 }).join("\n")
        expect(text).toMatch(new RegExp(`─ forget ─.*state: queue loses ${amount}`, "s"))
      }),
      { numRuns: runs(3) },
    ))
})

it("a page that is too short drops a change together with its message", () => {
  const report = reportOn([...notes(7), { _tag: "close" }, { _tag: "add", amount: 1 }, { _tag: "close" }])
  for (let count = 20; count < 28; count++) {
    // Each warning takes a line from the diagram.
    const lines = formatReport({ ...report, warnings: Array.from({ length: count }, (_, nth) => `w${nth}`) })
    const idsIn = (pattern: RegExp) => lines.flatMap((line) => pattern.exec(line)?.[1] ?? [])
    expect(idsIn(/last \d→(\d)/)).toEqual(idsIn(/─ note (\d) ─/))
  }
})

it("a stall is explained by what the node sent first after its fault, and what it then kept sending", () =>
  fc.assert(
    fc.property(fc.integer({ min: 1000, max: 3000 }), (at) => {
      const { card, diagram } = reportOn([{ _tag: "add", amount: 1 }], `crash:book@${at}+100`)
      expect(card.problem.lines.flatMap(({ step, text }) => (step ? text : []))).toEqual([
        "book records queued 1.",
        "After the fault, book sends “hello” to peer.",
        expect.stringMatching(/^book then sends “beat” to peer \d+ times, until 1\d{4}/),
      ])
      const later = diagram.rows.filter((row) => row.at > at * 1000 && row.from === "book")
      expect(later.slice(0, 2).map(({ text }) => text)).toEqual(["hello", "beat"])
    }),
    { numRuns: runs(3) },
  ))

it("the order of a record's fields is no change", () => {
  const fields = fc.shuffledSubarray(Object.entries({ a: 1, b: 2, c: 3 }), { minLength: 3 }).map(Object.fromEntries)
  const lists = fc.array(fields, { minLength: 2, maxLength: 2 })
  const writeOf = (list: unknown, index: number) =>
    ({ index, node: 0, value: { _tag: "~holds", name: "list", of: "value", things: [["list", list]] } }) as Entry
  return fc.assert(
    fc.property(lists, lists, (before, after) => {
      expect(changesIn([before, after].map(writeOf)).get(1)?.fields).toEqual([])
    }),
  )
})
