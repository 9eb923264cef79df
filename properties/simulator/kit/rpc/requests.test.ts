/** Tests RPC: encoding, routing, retries, and the outcomes of operations. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, expectTypeOf, it } from "vitest"
import {
  calls,
  client,
  defineSystem,
  facts,
  NotLeader,
  never,
  notify,
  record,
  requests,
  serve,
  serveOthers,
  sometimes,
  successes,
} from "#simulator/kit"
import { Network } from "#simulator/world"
import { defectOf, outcomes, runScript, verdictOf } from "../helpers.ts"

const nothing = { asked: sometimes("A client sends a request.", () => {}) }

class Money extends Schema.Class<Money>("Money")({ cents: Schema.BigInt, since: Schema.Date }) {}

describe("a request", () => {
  it("round-trips classes, dates, bigints and plain data", () => {
    const Bank = RpcGroup.make(
      Rpc.make("double", { payload: { money: Money, note: Schema.String }, success: Money }),
      Rpc.make("ping"),
    )
    const seen: unknown[] = []
    const bank = defineSystem({
      name: "bank",
      description: "Doubles money.",
      nodes: {
        bank: serve(Bank, {
          double: ({ money, note }) => {
            seen.push(money, note)
            return Effect.succeed(new Money({ cents: money.cents * 2n, since: money.since }))
          },
          ping: () => Effect.void,
        }),
      },
      calls: Bank,
      client: client(Bank, "bank"),
      invariants: {
        ...nothing,
        doubled: never("Money stays as it is.", successes(Bank, "double"), () => false),
        read: sometimes("An answer is money.", ({ on, check }) =>
          on(successes(Bank, "double"), ({ response: answer, call }) =>
            check(answer instanceof Money && call.money instanceof Money && answer.cents === 2n * call.money.cents),
          ),
        ),
      },
    })
    const money = { cents: "21", since: "2026-01-01T00:00:00.000Z" }
    const result = runScript(bank, {
      calls: [
        [10, { _tag: "double", money, note: "x" }],
        [20, { _tag: "ping" }],
      ],
    })
    expect(seen).toEqual([new Money({ cents: 21n, since: new Date("2026-01-01") }), "x"])
    expect(outcomes(result)).toMatchObject({ o1: { _tag: "ok", value: { cents: "42" } }, o2: { _tag: "ok" } })
    expect(verdictOf(result, "read")).toBe("holds")
  })

  const Store = RpcGroup.make(Rpc.make("put", { payload: { by: Schema.String }, error: Schema.Literal("full") }))
  const Front = RpcGroup.make(Rpc.make("put", { success: Schema.String, error: Schema.Literal("full") }))
  const Put = Schema.TaggedStruct("Put", { by: Schema.String })

  /** A front end that forwards each request to a store. */
  const store = (isFull: boolean) =>
    defineSystem({
      name: "store",
      description: "Three stores behind a front.",
      nodes: {
        front: serve(Front, {
          put: (_, { id, from }) => Effect.as(client(Store, "store").put({ by: id }), `${from} ${id}`),
        }),
        store: serve(
          Store,
          { put: ({ by }) => (isFull ? Effect.fail("full" as const) : record(Put, { by })) },
          { concurrency: 1 },
        ),
      },
      calls: Front,
      client: client(Front, "front", { timeout: "500 millis" }),
      invariants: {
        known: never("A fact records the operation that caused it.", facts(Put), () => false),
        itself: sometimes("It was done for the operation that it names.", ({ on, check }) =>
          on(facts(Put), ({ by }, { operation }) => check(by === operation && by !== "")),
        ),
      },
    })

  it("carries its sender, and propagates the operation id", () => {
    const result = runScript(store(false), { calls: [[10, { _tag: "put" }]] })
    expect(outcomes(result)).toEqual({ o1: { _tag: "ok", value: "c1 o1" } })
    expect(verdictOf(result, "itself")).toBe("holds")
  })

  it("is refused after a typed error, and unknown without a response", () => {
    expect(outcomes(runScript(store(true), { calls: [[10, { _tag: "put" }]] }))).toEqual({
      o1: { _tag: "refused", reason: "full" },
    })
    const silent = runScript(store(false), { calls: [[10, { _tag: "put" }]], faults: "cut:front->store@0+1s" })
    expect(outcomes(silent)).toEqual({ o1: { _tag: "unknown", reason: "no answer in time" } })
  })

  it("finds the leader and retries until its deadline", () => {
    const Log = RpcGroup.make(Rpc.make("append", { success: Schema.String, error: NotLeader }))
    const log = defineSystem({
      name: "log",
      description: "One of three leads.",
      nodes: {
        n: {
          count: 3,
          program: ({ id, nodes: { n } }) =>
            serve(Log, {
              append: () =>
                id === n[2] ? Effect.succeed(id) : Effect.fail(new NotLeader({ leader: id === n[0] ? null : "n3" })),
            }),
        },
      },
      calls: Log,
      client: ({ nodes }) => client(Log, nodes.n, { deadline: "1 second" }),
      invariants: nothing,
    })
    const requested = { calls: [[10, { _tag: "append" }]] } as const
    expect(outcomes(runScript(log, requested))).toEqual({ o1: { _tag: "ok", value: "n3" } })
    // The attempt on n1 times out, but the operation is ok because the leader then executes it.
    expect(outcomes(runScript(log, { ...requested, faults: "crash:n1@5+1s" }))).toEqual({
      o1: { _tag: "ok", value: "n3" },
    })
    expect(outcomes(runScript(log, { ...requested, faults: "crash:n3@5+3s", calmAt: 4000 }))).toMatchObject({
      o1: { _tag: "unknown" },
    })
  })

  it("fails over only once when concurrent requests to a node time out", () => {
    const Log = RpcGroup.make(Rpc.make("append", { success: Schema.String }))
    const log = defineSystem({
      name: "log",
      description: "A front end calls two nodes, and the first of them is down.",
      nodes: {
        n: { count: 2, program: ({ id }) => serve(Log, { append: () => Effect.succeed(id) }) },
        front: ({ nodes }) => {
          const { append } = client(Log, nodes.n, { timeout: 50, deadline: 400 })
          return serve(Log, { append: () => append() })
        },
      },
      calls: Log,
      client: client(Log, "front", { timeout: 1000 }),
      invariants: nothing,
    })
    const calls = ["c1", "c2"].map((client) => [10, { _tag: "append" }, client] as const)
    const answer = { _tag: "ok", value: "n2" }
    expect(outcomes(runScript(log, { calls, faults: "crash:n1@5+1s" }))).toEqual({ o1: answer, o2: answer })
  })

  it("is unaffected by mutation after sending", () => {
    const List = RpcGroup.make(Rpc.make("list", { success: Schema.Array(Schema.Struct({ n: Schema.Int })) }))
    const list = defineSystem({
      name: "list",
      description: "Mutates a value after it has responded with it.",
      nodes: {
        server: serve(List, {
          list: () =>
            Effect.sync(() => {
              const rows = [{ n: 1 }]
              setTimeout(() => {
                rows[0] = { n: 2 }
                rows.push({ n: 3 })
              })
              return rows
            }),
        }),
      },
      calls: List,
      client: client(List, "server"),
      invariants: nothing,
    })
    expect(outcomes(runScript(list, { calls: [[10, { _tag: "list" }]] }))).toEqual({
      o1: { _tag: "ok", value: [{ n: 1 }] },
    })
  })

  it("is deterministic when runs share a client object", () => {
    const Log = RpcGroup.make(Rpc.make("append", { success: Schema.String, error: NotLeader }))
    const log = defineSystem({
      name: "log",
      description: "The last of three leads.",
      nodes: {
        n: {
          count: 3,
          program: ({ id, index }) =>
            serve(Log, {
              append: () => (index === 2 ? Effect.succeed(id) : Effect.fail(new NotLeader({ leader: "n3" }))),
            }),
        },
      },
      calls: Log,
      client: client(Log, ["n1", "n2", "n3"]),
      invariants: nothing,
    })
    const requested = {
      calls: [
        [10, { _tag: "append" }],
        [20, { _tag: "append" }, "c2"],
      ],
    } as const
    const first = runScript(log, requested)
    expect(outcomes(first)).toMatchObject({ o1: { value: "n3" }, o2: { value: "n3" } })
    expect(runScript(log, requested).digest).toBe(first.digest)
  })

  it("to an unknown node is a defect that lists the valid nodes", () => {
    const lost = defineSystem({
      name: "lost",
      description: "Calls no other node.",
      nodes: { front: serve(Front, { put: () => Effect.succeed("") }) },
      calls: Front,
      client: client(Front, "frnt"),
      invariants: nothing,
    })
    expect(defectOf(runScript(lost, { calls: [[10, { _tag: "put" }]] }))).toMatch(/no node "frnt", only front/)
  })
})

describe("a node", () => {
  const A = RpcGroup.make(Rpc.make("a", { success: Schema.Int }))
  const B = RpcGroup.make(Rpc.make("b", { success: Schema.Int }))

  it("responds to every group that it serves", () => {
    const both = defineSystem({
      name: "both",
      description: "Two groups on one node.",
      nodes: {
        server: Effect.all([serve(A, { a: () => Effect.succeed(1) }), serve(B, { b: () => Effect.succeed(2) })], {
          concurrency: "unbounded",
        }),
      },
      calls: A.merge(B),
      client: client(A.merge(B), "server"),
      invariants: nothing,
    })
    expect(
      outcomes(
        runScript(both, {
          calls: [
            [10, { _tag: "a" }],
            [20, { _tag: "b" }],
          ],
        }),
      ),
    ).toMatchObject({
      o1: { value: 1 },
      o2: { value: 2 },
    })
  })

  it("limits concurrency and handles requests in FIFO order", async () => {
    const busy = (concurrency: number) => {
      let [now, peak] = [0, 0]
      const order: string[] = []
      const system = defineSystem({
        name: "busy",
        description: "Takes its time.",
        clients: 6,
        nodes: {
          server: serve(
            A,
            {
              a: (_, { id }) =>
                Effect.gen(function* () {
                  order.push(id)
                  peak = Math.max(peak, ++now)
                  yield* Effect.sleep(20)
                  now--
                  return peak
                }),
            },
            { concurrency },
          ),
        },
        calls: A,
        client: client(A, "server", { timeout: "1 second" }),
        invariants: nothing,
      })
      const calls = Array.from({ length: 6 }, (_, nth) => [10 + 2 * nth, { _tag: "a" }, `c${nth + 1}`] as const)
      expect(Object.keys(outcomes(runScript(system, { calls })))).toHaveLength(6)
      expect(order).toEqual(["o1", "o2", "o3", "o4", "o5", "o6"])
      return peak
    }
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 6 }), (permits) => {
        expect(busy(permits)).toBe(permits)
      }),
      { numRuns: 6 },
    )
  })

  it("can use Network.serve directly, and keeps serving after its program returns", () => {
    const plain = defineSystem({
      name: "plain",
      description: "Uses the network as it is.",
      nodes: { server: Effect.flatMap(Network, ({ serve }) => serve(() => Effect.succeed(1))) },
      calls: A,
      client: client(A, "server"),
      invariants: nothing,
    })
    expect(outcomes(runScript(plain, { calls: [[10, { _tag: "a" }]] }))).toEqual({ o1: { _tag: "ok", value: 1 } })
  })

  it("delays clients until it is serving", () => {
    const late = defineSystem({
      name: "late",
      description: "Takes a while to start.",
      nodes: { server: Effect.andThen(Effect.sleep(50), serve(A, { a: () => Effect.succeed(1) })) },
      calls: A,
      client: client(A, "server"),
      invariants: { prompt: never("No call is early.", calls(A), () => false), ...nothing },
    })
    const result = runScript(late, { calls: [[0, { _tag: "a" }]] })
    expect(outcomes(result)).toEqual({ o1: { _tag: "ok", value: 1 } })
  })
})

describe("a node that receives one-way messages", () => {
  const Bell = RpcGroup.make(Rpc.make("ring", { payload: { times: Schema.Int } }))
  const Ask = RpcGroup.make(
    Rpc.make("ring", { payload: { times: Schema.Int } }),
    Rpc.make("count", { success: Schema.Int }),
  )

  it("sends no response, passes other messages to a raw handler, and has a name that depends on the parameters", () => {
    const house = defineSystem({
      name: "house",
      description: "Bells that ring.",
      parameters: { floors: { min: 1, max: 3, default: 2 } },
      nodes: {
        bell: {
          names: ({ floors }) => ["low", "middle", "high"].slice(0, floors),
          program: Effect.suspend(() => {
            let rung = 0
            const ring = ({ times }: { readonly times: number }) => {
              rung += times
              return Effect.void
            }
            const byHand = serveOthers((message) => Effect.succeed(message === "by hand" ? rung : undefined))
            return Effect.andThen(byHand, serve(Bell, { ring }))
          }),
        },
      },
      calls: Ask,
      client: ({ nodes }) => ({
        ring: (bells) => Effect.forEach(nodes.bell, (node) => notify(Bell, node).ring(bells), { discard: true }),
        count: () =>
          Effect.flatMap(Network, (network) =>
            Effect.map(
              Effect.forEach(nodes.bell, (node) => network.call(node, "by hand", { timeout: 100 })),
              (all) => all.reduce<number>((sum, each) => sum + Number(each), 0),
            ),
          ),
      }),
      invariants: {
        rung: sometimes("A request specifies how often the bell rings.", ({ on, check }) =>
          on(requests(Bell, "ring"), ({ from, request }) => check(from === "c1" && request.times === 3)),
        ),
      },
    })
    const result = runScript(house, {
      calls: [
        [10, { _tag: "ring", times: 3 }],
        [100, { _tag: "count" }],
      ],
    })
    expect(outcomes(result)).toMatchObject({ o1: { _tag: "ok" }, o2: { _tag: "ok", value: 6 } })
    expect(verdictOf(result, "rung")).toBe("holds")
  })
})

it("serve types the handlers of a group that is merged or made in its call", () => {
  const Write = Rpc.make("write", { payload: { value: Schema.Int } })
  const Ping = Rpc.make("ping")
  serve(
    RpcGroup.make(Write).merge(RpcGroup.make(Ping)),
    Effect.gen(function* () {
      yield* Effect.void
      return {
        write: Effect.fn(function* ({ value }) {
          expectTypeOf(value).toEqualTypeOf<number>()
          yield* Effect.void
        }),
        ping: () => Effect.void,
      }
    }),
  ).pipe(Effect.isEffect)
  // @ts-expect-error: the handler of `ping` is missing.
  serve(RpcGroup.make(Write, Ping), Effect.succeed({ write: () => Effect.void })).pipe(Effect.isEffect)
})
