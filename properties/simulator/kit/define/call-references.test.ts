/** Calls that use earlier responses: how they are resolved, skipped, shrunk and reported, for both ways to define a system. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { shake } from "#search"
import { Kind, outsidePromises } from "#simulator/kernel"
import { always, defineSystem, type SystemSpec, successes } from "#simulator/kit"
import { Run, type RunResult, run, scenarioOf } from "#simulator/run"
import { refunds } from "../../../../demos/guide/property-based/refunds.ts"
import { runScript } from "../helpers.ts"

const callsOf = ({ trace }: RunResult) =>
  [...trace].flatMap(({ kind, value }) => (kind === Kind.call ? [(value as { call: { _tag: string } }).call] : []))

describe("the refunds example", () => {
  const scenario = scenarioOf(refunds)

  it("holds with the fix", () => {
    expect(shake(scenario, { seed: 1, numRuns: 20 }).verdict).toBe("holds")
  })

  it("skips a refund without an order, which leaves the invariant unknown", () => {
    const result = runScript(refunds, { calls: [[10, { _tag: "refund", order: "", "~earlier": [0] }]] })
    expect(callsOf(result)).toEqual([])
    expect(result.invariants.find(({ name }) => name === "once")?.verdict).toBe("unknown")
  })
})

describe("a reference", () => {
  const Bank = RpcGroup.make(
    Rpc.make("open", { payload: { name: Schema.String }, success: Schema.String }),
    Rpc.make("move", { payload: { from: Schema.String, to: Schema.String, amount: Schema.BigInt } }),
  )
  type References = SystemSpec<never, Record<never, never>, "server", RpcGroup.Rpcs<typeof Bank>>["references"]
  const opened = successes(Bank, "open").map(({ response }) => response)
  const bank = (references: NonNullable<References>) =>
    defineSystem({
      name: "bank",
      description: "A test.",
      nodes: { server: Effect.void },
      calls: Bank,
      client: { open: ({ name }) => Effect.succeed(name), move: () => Effect.void },
      references,
      invariants: {},
    })

  /** Opens accounts and then moves money. The id of each operation is its account's name. */
  const moveAfter = (references: NonNullable<References>, names: string, selectors: readonly number[]) => {
    const scenario = scenarioOf(bank(references))
    const move = { _tag: "move", from: "", to: "", amount: "7", "~earlier": selectors }
    const operations = [
      ...[...names].map((name) => ({ id: name, client: "c1", at: 0, call: { _tag: "open", name } })),
      { id: "move", client: "c2", at: 500_000, call: move },
    ]
    return callsOf(run(scenario, { ...scenario.script(1), operations })).at(-1) as { from?: string }
  }

  it("keeps its value once it is pinned, whatever is emitted later, and can pass it to another call", () => {
    const scenario = scenarioOf(bank({ move: opened.map((from) => ({ from })) }))
    const open = (name: string, at: number) => ({ id: name, client: "c1", at, call: { _tag: "open", name } })
    const move = (selector: number) => ({ _tag: "move", from: "", to: "", amount: "7", "~earlier": [selector] })
    const operations = [open("a", 0), open("b", 0), ...[..."cdefg"].map((name) => open(name, 300_000))]
    const sources = (selector: number, other: number) => {
      const started = new Run(scenario, { ...scenario.script(1), operations }, {})
      started.advance(200_000)
      const pinned = started.pinReferences(move(selector))
      started.call({ id: "now", client: "c2", at: 210_000, call: move(selector) })
      started.advance(400_000)
      started.call({ id: "later", client: "c2", at: 410_000, call: pinned })
      started.advance(500_000)
      started.call({ id: "other", client: "c2", at: 510_000, call: started.pinReferences(move(other), pinned) })
      return callsOf(started.runToEnd()).flatMap((call) => (call as { from?: string }).from ?? [])
    }
    return fc.assert(
      fc.property(fc.nat(9), fc.nat(9), (selector, other) => /^(aaa|bbb)$/.test(sources(selector, other).join(""))),
      { numRuns: 20 },
    )
  })

  it("takes one value from each stream, and can compute from the decoded payload", () => {
    const move = [
      opened.filter((name) => name < "c").map((from) => ({ from })),
      opened.map((to) => (generated: { from: string; amount: bigint }) => ({
        ...generated,
        to,
        amount: generated.amount * 2n,
      })),
    ]
    expect(moveAfter({ move }, "abc", [0, 0])).toEqual({ _tag: "move", from: "b", to: "c", amount: "14" })
  })

  it("keeps its value when other operations are removed", () => {
    const references = { move: opened.map((from) => ({ from })) }
    const selected = [0, 5, 6, 7, 8, 9].map((selector) => {
      const { from = "" } = moveAfter(references, "abcd", [selector])
      for (const other of "abcd".replace(from, ""))
        expect(moveAfter(references, "abcd".replace(other, ""), [selector]).from).toBe(from)
      return from
    })
    expect(new Set(selected).size).toBeGreaterThan(2)
  })

  it("reports a mistake in one line", () => {
    // @ts-expect-error There is no such call.
    expect(() => bank({ mvoe: opened })).toThrow('bank: references refers to the unknown name "mvoe"')
    // @ts-expect-error The field is a string.
    expect(() => moveAfter({ move: opened.map(() => ({ from: 1 })) }, "a", [0])).toThrow(
      /^bank: references.move fails: .*from.*$/,
    )
    expect(() => moveAfter({ move: opened.map((name) => JSON.parse(name)) }, "a", [0])).toThrow(
      /^bank: references.move fails: SyntaxError/,
    )
  })
})

it("a plain Node client receives earlier responses as fields or as its whole input", async () => {
  const system = defineNodeSystem({
    name: "orders",
    description: "A test.",
    nodes: { server: () => {} },
    calls: { create: fc.constant(null), pay: fc.record({ order: fc.string(), amount: fc.nat() }), show: fc.nat() },
    references: ({ successes }) => ({
      pay: successes("create").map(({ response }) => ({ order: String(response) })),
      show: successes("create").map(() => -1),
    }),
    client: () => ({ create: (_, id) => `order of ${id}`, pay: ({ order }) => order, show: (input) => input }),
    invariants: ({ successes }) => ({
      paid: always("A payment has an order and an amount.", ({ on, check }) =>
        on(successes("pay"), ({ input, response }) =>
          check(input.order.startsWith("order of") && response === input.order && input.amount >= 0, () => input.order),
        ),
      ),
      shown: always("The input is replaced.", ({ on, check }) =>
        on(successes("show"), ({ response }) => check(response === -1, () => `${response}`)),
      ),
    }),
  })
  const { verdict, violation } = await outsidePromises(() => shake(scenarioOf(system), { seed: 1, numRuns: 25 }))
  expect([verdict, violation?.result.invariants.find((each) => each.violation)]).toEqual(["holds", undefined])
})
