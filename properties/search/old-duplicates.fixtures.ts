/** Small systems for the tests of old duplicates. */
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, facts, Invariant, Model, record, serve } from "snowglobe"
import { type FaultOptions, notify } from "#simulator/kit"

const Register = RpcGroup.make(
  Rpc.make("write", { payload: { value: Schema.Int } }),
  Rpc.make("read", { success: Schema.NullOr(Schema.Int) }),
)

/** Without deduplication, an old duplicate of a write overwrites a newer write. */
export const register = (deduplicates: boolean) =>
  defineSystem({
    name: "register",
    description: "One server has one register.",
    nodes: {
      server: {
        count: 1,
        crashes: false,
        program: serve(
          Register,
          Effect.sync(() => {
            const seen = new Set<string>()
            let cell: number | null = null
            return {
              write: Effect.fn(function* ({ value }, { id }) {
                if (!seen.has(id)) cell = value
                if (deduplicates) seen.add(id)
                // A prompt copy is queued before the original returns, and so cannot undo a later write.
                yield* Effect.sleep(20)
              }),
              read: () => Effect.sync(() => cell),
            }
          }),
          { concurrency: 1 },
        ),
      },
    },
    calls: Register,
    client: client(Register, "server"),
    invariants: { linearizable: Invariant.linearizable(Model.register(), Register) },
  })

const Payments = RpcGroup.make(Rpc.make("pay"))
const Charged = Schema.TaggedStruct("Charged", { id: Schema.String })

/** The server remembers an idempotency key for `keepMillis`. */
export const payments = (keepMillis: number, faults: FaultOptions = {}) =>
  defineSystem({
    name: "payments",
    description: "A server charges each payment once.",
    nodes: {
      server: {
        count: 1,
        crashes: false,
        program: serve(
          Payments,
          Effect.sync(() => {
            const keptUntil = new Map<string, number>()
            return {
              pay: Effect.fn(function* (_, { id }) {
                const now = yield* Clock.currentTimeMillis
                if (now < (keptUntil.get(id) ?? 0)) return
                keptUntil.set(id, now + keepMillis)
                yield* record(Charged, { id })
              }),
            }
          }),
        ),
      },
    },
    calls: Payments,
    client: client(Payments, "server"),
    faults,
    invariants: {
      once: always("No payment is charged twice.", ({ on, check }) => {
        const charged = new Set<string>()
        on(facts(Charged), ({ id }) => {
          check(!charged.has(id), () => `payment ${id} was charged twice`)
          charged.add(id)
        })
      }),
    },
  })

const Token = RpcGroup.make(Rpc.make("grant", { payload: { round: Schema.Int } }))
const Inside = Schema.TaggedStruct("Inside", { is: Schema.Boolean })

/** Two workers pass a lock back and forth. Unless they check its round, an old grant creates a second lock. */
export const mutex = (checksRound: boolean) =>
  defineSystem({
    name: "mutex",
    description: "Two workers take turns with a lock.",
    nodes: {
      worker: {
        count: 2,
        crashes: false,
        program: ({ index }) =>
          serve(
            Token,
            Effect.gen(function* () {
              let [lastRound, isInside] = [0, false]
              const grant = Effect.fn(function* ({ round }: { readonly round: number }) {
                if (isInside || (checksRound && round <= lastRound)) return
                ;[lastRound, isInside] = [round, true]
                yield* record(Inside, { is: true })
                yield* Effect.sleep(400)
                isInside = false
                yield* record(Inside, { is: false })
                yield* notify(Token, index === 0 ? "worker2" : "worker1").grant({ round: round + 1 })
              })
              if (index === 0) yield* Effect.forkScoped(grant({ round: 1 }))
              return { grant }
            }),
          ),
      },
    },
    faults: { include: ["duplicate", "late"] },
    invariants: {
      exclusive: always("At most one worker holds the lock.", ({ on, check }) => {
        const inside = new Set<string>()
        on(facts(Inside), ({ is }, { node }) => {
          inside[is ? "add" : "delete"](node)
          check(inside.size <= 1, () => "both workers hold the lock")
        })
      }),
    },
  })

const Frames = RpcGroup.make(Rpc.make("frame", { payload: { bit: Schema.Boolean, nth: Schema.Int } }))
const Delivered = Schema.TaggedStruct("Delivered", { nth: Schema.Int })

/** The alternating bit protocol is correct on links that lose and duplicate messages, but keep their order. */
export const alternatingBit = (faults: FaultOptions) =>
  defineSystem({
    name: "alternating-bit",
    description: "A sender numbers its frames with one bit.",
    nodes: {
      sender: {
        count: 1,
        program: () =>
          Effect.gen(function* () {
            const receiver = client(Frames, "receiver", { timeout: 500 })
            for (let nth = 0; nth < 8; nth++) {
              yield* Effect.eventually(receiver.frame({ bit: nth % 2 === 1, nth }))
              // The next frame waits until the link is empty, because latencies vary.
              yield* Effect.sleep(400)
            }
            return yield* Effect.never
          }),
      },
      receiver: {
        count: 1,
        program: serve(
          Frames,
          Effect.sync(() => {
            let expected = false
            return {
              frame: Effect.fn(function* ({ bit, nth }) {
                if (bit !== expected) return
                expected = !expected
                yield* record(Delivered, { nth })
              }),
            }
          }),
        ),
      },
    },
    faults,
    invariants: {
      ordered: always("The receiver delivers each frame once, and in order.", ({ on, check }) => {
        let next = 0
        on(facts(Delivered), ({ nth }) => check(nth === next++, () => `frame ${nth} is delivered out of turn`))
      }),
    },
  })

class Busy extends Schema.TaggedError<Busy>()("Busy", {}) {}
const Jobs = RpcGroup.make(Rpc.make("work", { error: Busy }))

/** It does one job of 100 ms at a time, and rejects the others. */
export const singleWorker = defineSystem({
  name: "single-worker",
  description: "A server rejects requests while it works.",
  nodes: {
    server: {
      count: 1,
      program: serve(
        Jobs,
        Effect.sync(() => {
          let isBusy = false
          return {
            work: Effect.fn(function* () {
              if (isBusy) return yield* new Busy()
              isBusy = true
              yield* Effect.sleep(100)
              isBusy = false
            }),
          }
        }),
      ),
    },
  },
  calls: Jobs,
  client: client(Jobs, "server"),
  invariants: { available: Invariant.available("Without faults, every call succeeds.", Jobs, { recovery: 200 }) },
})
