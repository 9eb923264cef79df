/** A session guarantee never skips a read that finds nothing, if that read had to reflect a version. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { defineSystem, Events, Invariant, Refused, Unknown } from "snowglobe"
import { describe, expect, it } from "vitest"
import { runScript } from "../helpers.ts"

const version = Schema.NullOr(Schema.Union([Schema.Int, Schema.Array(Schema.Int)]))
const Rows = RpcGroup.make(Rpc.make("read", { payload: { version } }), Rpc.make("write", { payload: { version } }))
type Call = readonly ["read" | "write", typeof version.Type]

const calls = Events.successes(Rows).map(({ call }) => ({
  isRead: call._tag === "read",
  version: call.version ?? undefined,
}))
const accesses = calls.map(({ isRead, version }) =>
  isRead ? { key: "k", read: version } : { key: "k", wrote: version },
)

/** One client makes the calls 100 ms apart. Each names the version that it reads or writes. */
const verdictOf = (rule: Invariant.InvariantSpec, ...script: readonly Call[]) => {
  const system = defineSystem({
    name: "rows",
    description: "Each call succeeds.",
    nodes: { server: Effect.void },
    calls: Rows,
    client: { read: () => Effect.void, write: () => Effect.void },
    invariants: { rule },
  })
  const calls = script.map(([_tag, version], nth) => [200 + 100 * nth, { _tag, version }] as const)
  return runScript(system, { calls }).invariants[0]?.verdict
}

describe.each([
  ["readYourWrites", Invariant.readYourWrites(accesses), "write"],
  ["monotonicReads", Invariant.monotonicReads(accesses), "read"],
  ["boundedStaleness", Invariant.boundedStaleness(Rows, accesses, () => 0), "write"],
] as const)("%s", (_, rule, first) => {
  it("refuses a read without a version that follows a version", () =>
    expect(() => verdictOf(rule, [first, 1], ["read", null], ["read", 1])).toThrow(
      "c1 reads k after version 1, but the read version is undefined; use 0 for a missing key, or the version of its deletion, or omit the field read to skip the access",
    ))

  it("accepts one that precedes all versions, and a write without an effect", () =>
    expect(verdictOf(rule, ["read", null], [first, 1], ["write", null], ["read", 1])).toBe("holds"))

  it.each([[[]], [[1]], [0]])("takes %j to be older than [1, 2]", (older) => {
    expect(verdictOf(rule, [first, [1, 2]], ["read", older])).toBe("violated")
    expect(verdictOf(rule, [first, older], ["read", [1, 2]])).toBe("holds")
  })
})

it("boundedStaleness accepts a read without a version within its bound", () => {
  const rule = Invariant.boundedStaleness(Rows, accesses, () => 150)
  expect(verdictOf(rule, ["write", 1], ["read", null], ["read", 1])).toBe("holds")
})

it("monotonicReads accepts a stream in which a write is a read without a version", () => {
  const rule = Invariant.monotonicReads(
    calls.map(({ isRead, version }) => ({ key: "k", read: isRead ? version : undefined })),
  )
  expect(verdictOf(rule, ["read", 1], ["write", 2], ["read", 2])).toBe("holds")
})

it.each([new Refused({ reason: "busy" }), new Unknown({ reason: "lost" })])(
  "a read that fails with $_tag is skipped",
  (error) => {
    const Api = RpcGroup.make(
      Rpc.make("write"),
      Rpc.make("read", { payload: { fails: Schema.Boolean }, error: Schema.Union([Refused, Unknown]) }),
    )
    const returned = Events.returns(Api).map(({ call, outcome }) => {
      const version = outcome._tag === "ok" ? 1 : undefined
      return call._tag === "read" ? { key: "k", read: version } : { key: "k", wrote: version }
    })
    const system = defineSystem({
      name: "rows",
      description: "Some reads fail.",
      nodes: { server: Effect.void },
      calls: Api,
      client: { write: () => Effect.void, read: ({ fails }) => (fails ? Effect.fail(error) : Effect.void) },
      invariants: {
        own: Invariant.readYourWrites(returned),
        monotonic: Invariant.monotonicReads(returned),
        fresh: Invariant.boundedStaleness(Api, returned, () => 0),
      },
    })
    const { invariants } = runScript(system, {
      calls: [
        [200, { _tag: "write" }],
        [300, { _tag: "read", fails: false }],
        [400, { _tag: "read", fails: true }],
        [500, { _tag: "read", fails: false }],
      ],
    })
    expect(invariants.map(({ verdict }) => verdict)).toEqual(["holds", "holds", "holds"])
  },
)
