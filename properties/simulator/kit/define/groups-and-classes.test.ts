/** Definitions that compile either work, or are refused in one line. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { atEnd, client, defineSystem, Events, facts, record, serve, simulate } from "snowglobe"
import { describe, expect, it } from "vitest"

const Shop = RpcGroup.make(Rpc.make("pay"))
const Admin = RpcGroup.make(Rpc.make("dump"))
const Both = Shop.merge(Admin)
const server = serve(Both, { pay: () => Effect.void, dump: () => Effect.void })
const shop = { name: "shop", description: "A shop.", nodes: { server }, calls: Shop, client: client(Shop, "server") }
const pay = { at: 100, client: 1, call: { _tag: "pay" } } as const

describe("a fact that is a class", () => {
  class Paid extends Schema.TaggedClass<Paid>()("Paid", { cents: Schema.Int }) {}

  it("reaches its stream as an instance", () => {
    const nodes = { server: serve(Shop, { pay: () => record(Paid, { cents: 7 }) }) }
    const result = simulate(defineSystem({ ...shop, nodes, invariants: {} }), { calls: [pay] })
    expect(Events.collect(facts(Paid), result)).toStrictEqual([new Paid({ cents: 7 })])
  })

  it("is checked against its Schema", () => expect(() => record(Paid, { cents: 0.5 })).toThrow(/cents/))
})

describe("the group of atEnd", () => {
  const resultOf = (last: ReturnType<typeof atEnd>) =>
    simulate(defineSystem({ ...shop, invariants: { last } }), { calls: [pay] }).invariants[0]

  it("may have further requests, as long as the check uses none of them", () => {
    expect(resultOf(atEnd(Both, "It pays.", (both) => both.pay()))?.verdict).toBe("holds")
  })

  it.for([Admin, Both])("is explained in one line if the check makes a call that the clients lack", (group) =>
    expect(resultOf(atEnd(group as typeof Admin, "It dumps.", (admin) => admin.dump()))).toMatchObject({
      verdict: "unknown",
      undecided: expect.stringMatching(/^its group has dump, but the clients make no such call; [^\n]*$/),
    }),
  )

  it.for([Admin, RpcGroup.make()])("leaves the history whole if it has no call of the clients", (group) => {
    const last = atEnd(group as typeof Admin, "No client pays.", (_, all) =>
      all.length > 0 ? Effect.fail("c1 pays") : Effect.void,
    )
    expect(resultOf(last)?.verdict).toBe("violated")
  })

  it("does not matter to a check that has its own client", () =>
    expect(resultOf(atEnd(Admin, "It dumps.", (_) => client(Admin, "server").dump()))?.verdict).toBe("holds"))

  it("selects the operations of the history", () => {
    const tags: string[] = []
    const last = atEnd(Admin, "It reads.", (_, all) =>
      Effect.sync(() => void tags.push(...all.map(({ call }) => call._tag))),
    )
    const system = defineSystem({ ...shop, calls: Both, client: client(Both, "server"), invariants: { last } })
    simulate(system, { calls: [pay, { at: 200, client: 1, call: { _tag: "dump" } }] })
    expect(tags).toEqual(["dump"])
  })
})
