/** For each model and each ready-made invariant, a tiny system that is correct or has one flaw. They use only the public API, in the obvious way. */
import { Effect, Schedule, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Events, facts, Invariant, Model, Refused, record, Storage, serve } from "snowglobe"
import type { AnySystem } from "#simulator/run"

/** Defines the correct system, or the flawed one. Its only invariant is `rule`. */
type Pair = (isFlawed: boolean) => AnySystem

type Rule = Invariant.InvariantSpec
type Steps<State> = Readonly<Record<string, (state: State, payload: never) => readonly [State, Schema.Json]>>

const about = { name: "tiny", description: "A tiny system." }
const text = "The rule holds."

/** A server that applies each call once to a state on its disk. If it `forgets`, it ignores that state when it starts. */
const machine = <State extends Schema.Json>(
  calls: RpcGroup.Any,
  initial: State,
  steps: Steps<State>,
  rule: Rule,
  forgets = false,
) => {
  const group = calls as RpcGroup.RpcGroup<
    Rpc.Rpc<string, Schema.Struct<Record<never, never>>, Schema.Codec<Schema.Json>>
  >
  const Stored = Schema.Struct({ state: Schema.Json, done: Schema.Record(Schema.String, Schema.Json) })
  const handlers = Effect.gen(function* () {
    const disk = yield* Storage.durable("/state", Stored, { state: initial, done: {} })
    if (forgets) yield* disk.set({ state: initial, done: {} })
    const handlerOf =
      (step: Steps<State>[string]) =>
      (payload: unknown, { id }: { readonly id: string }) =>
        Effect.suspend(() => {
          const { state, done } = disk.value
          if (Object.hasOwn(done, id)) return Effect.succeed(done[id] as Schema.Json)
          const [next, response] = step(state as State, payload as never)
          return Effect.as(disk.set({ state: next, done: { ...done, [id]: response } }), response)
        })
    return Object.fromEntries(Object.entries(steps).map(([tag, step]) => [tag, handlerOf(step)]))
  })
  const nodes = { server: serve(group, handlers, { concurrency: 1 }) }
  return defineSystem({ ...about, nodes, calls: group, client: client(group, "server"), invariants: { rule } })
}

const [value, digit, key] = [Schema.Int, Schema.Literals([0, 1, 2]), Schema.Literals(["a", "b"])]
type Value = { readonly value: number }

const Cell = RpcGroup.make(
  Rpc.make("read", { success: Schema.Int }),
  Rpc.make("write", { payload: { value: digit }, success: Schema.Null }),
)
const CasCell = Cell.add(Rpc.make("cas", { payload: { expected: digit, value: digit }, success: Schema.Boolean }))
const cell: Steps<number> = { read: (held) => [held, held], write: (_, { value }: Value) => [value, null] }

const Store = RpcGroup.make(
  Rpc.make("get", { payload: { key }, success: Schema.Union([Schema.Int, Schema.String]) }),
  Rpc.make("put", { payload: { key, value: Schema.Union([Schema.Int, Schema.String]) }, success: Schema.Null }),
)

/** `append` returns the length of the list, which is also its version. */
const Log = RpcGroup.make(
  Rpc.make("append", { payload: { value }, success: Schema.Int }),
  Rpc.make("read", { success: Schema.Array(value) }),
)
const log: Steps<readonly number[]> = {
  append: (all, { value }: Value) => [[...all, value], all.length + 1],
  read: (all) => [all, all],
}

const Queue = RpcGroup.make(
  Rpc.make("enqueue", { payload: { value }, success: Schema.Null }),
  Rpc.make("dequeue", { success: Schema.Union([value, Schema.TaggedStruct("empty", {})]) }),
)

const register: Pair = (isFlawed) => machine(Cell, 0, cell, Invariant.linearizable(Model.register(0), Cell), isFlawed)

export const models: Readonly<Record<string, Pair>> = {
  register,
  casRegister: (isFlawed) => {
    const cas: Steps<number>[string] = (held, { expected, value }: Value & { readonly expected: number }) =>
      held === expected || (isFlawed && held > expected) ? [value, true] : [held, false]
    return machine(CasCell, 0, { ...cell, cas }, Invariant.linearizable(Model.casRegister(0), CasCell))
  },
  keyValue: (isFlawed) => {
    const steps: Steps<Readonly<Record<string, string | number>>> = {
      get: (all, { key }: { readonly key: string }) => [all, all[key] ?? ""],
      put: (all, { key, value }: Value & { readonly key: string }) => [{ ...all, [key]: value }, null],
    }
    return machine(Store, {}, steps, Invariant.linearizable(Model.keyValue(), Store), isFlawed)
  },
  listAppend: (isFlawed) => machine(Log, [], log, Invariant.linearizable(Model.listAppend(), Log), isFlawed),
  queue: (isFlawed) => {
    const steps: Steps<readonly number[]> = {
      // The flawed queue overwrites its oldest value when it has 4.
      enqueue: (all, { value }: Value) => [[...all, value].slice(isFlawed ? -4 : 0), null],
      dequeue: (all) => [all.slice(1), all[0] ?? Model.empty],
    }
    return machine(Queue, [], steps, Invariant.linearizable(Model.queue(), Queue))
  },
}

/** The flawed log loses its entries in a restart. */
const logWith =
  (rule: Rule): Pair =>
  (isFlawed) =>
    machine(Log, [], log, rule, isFlawed)
const appends = Events.successes(Log, "append")
const accesses = Events.successes(Log).map(({ response }) =>
  typeof response === "number" ? { key: "log", wrote: response } : { key: "log", read: response.length },
)

/** Both calls return the number of free seats and of sold ones. */
const seats = Schema.Struct({ free: Schema.Int, sold: Schema.Int })
const Seats = RpcGroup.make(Rpc.make("buy", { success: seats }), Rpc.make("refund", { success: seats }))
const counts = Events.successes(Seats).map(({ response }) => response)

/** The flawed shop counts a sale although none of its 2 seats is free. */
const shopWith =
  (rule: Rule): Pair =>
  (isFlawed) => {
    const sell =
      (seats: number): Steps<number>[string] =>
      (before) => {
        const sold = Math.min(Math.max(before + seats, 0), isFlawed ? 3 : 2)
        return [sold, { sold, free: Math.max(2 - sold, 0) }]
      }
    return machine(Seats, 0, { buy: sell(1), refund: sell(-1) }, rule)
  }

const Ping = RpcGroup.make(Rpc.make("ping", { error: Refused }))
const Probed = Schema.TaggedStruct("Probed", { isOk: Schema.Boolean })
const prober = client(Ping, "server")
  .ping()
  .pipe(
    Effect.isSuccess,
    Effect.flatMap((isOk) => record(Probed, { isOk })),
    Effect.repeat(Schedule.spaced(500)),
  )

/** The flawed server takes its own lock file for that of another process, and refuses all calls after a restart. */
const pingsWith =
  (rule: Rule): Pair =>
  (isFlawed) => {
    const handlers = Effect.gen(function* () {
      const lock = yield* Storage.durable("/lock", Schema.Boolean, false)
      const isLockedOut = isFlawed && lock.value
      yield* lock.set(true)
      return { ping: () => (isLockedOut ? Effect.fail(new Refused({ reason: "locked" })) : Effect.void) }
    })
    const nodes = { server: serve(Ping, handlers), prober }
    return defineSystem({ ...about, nodes, calls: Ping, client: client(Ping, "server"), invariants: { rule } })
  }

const Applied = Schema.TaggedStruct("Applied", { version: Schema.Int })

/** A follower polls the log of a server, and applies each new entry. The flawed one stops at its first failed request. */
const followerWith =
  (rule: Rule): Pair =>
  (isFlawed) => {
    const server = Effect.gen(function* () {
      const disk = yield* Storage.durable("/log", Schema.Array(value), [])
      const show = Effect.suspend(() => record(Applied, { version: disk.value.length }))
      yield* show
      return {
        append: ({ value }: Value) =>
          Effect.andThen(
            disk.update((all) => [...all, value]),
            Effect.map(show, () => disk.value.length),
          ),
        read: () => Effect.sync(() => disk.value),
      }
    })
    const follower = Effect.gen(function* () {
      let version = 0
      yield* record(Applied, { version })
      const poll = Effect.gen(function* () {
        const { length } = yield* client(Log, "server").read()
        while (version < length) yield* record(Applied, { version: ++version })
      })
      yield* Effect.ignore(Effect.repeat(isFlawed ? poll : Effect.ignore(poll), Schedule.spaced(500)))
      return yield* Effect.never
    })
    const nodes = { server: serve(Log, server, { concurrency: 1 }), follower }
    return defineSystem({ ...about, nodes, calls: Log, client: client(Log, "server"), invariants: { rule } })
  }
const versions = facts(Applied).map(({ version }) => version)

export const invariants: Readonly<Record<string, Pair>> = {
  agreement: logWith(
    Invariant.agreement(
      text,
      appends.map(({ call, response }) => ({ key: response, value: call.value })),
    ),
  ),
  atMostOnce: logWith(
    Invariant.atMostOnce(
      text,
      appends.map(({ response }) => response),
    ),
  ),
  available: pingsWith(Invariant.available(text, Ping, { recovers: true })),
  bounded: shopWith(
    Invariant.bounded(
      text,
      counts.map(({ sold }) => sold),
      () => 2,
    ),
  ),
  boundedStaleness: logWith(Invariant.boundedStaleness(Log, accesses, () => 100)),
  conserved: shopWith(
    Invariant.conserved(
      text,
      counts.map(({ free, sold }) => free + sold),
    ),
  ),
  converges: followerWith(Invariant.converges(text, versions, ({ client }) => !client)),
  leadsTo: followerWith(
    Invariant.leadsTo(
      text,
      appends.map(({ response }) => response),
      versions.filter((_, { node }) => node === "follower"),
    ),
  ),
  linearizable: register,
  monotonicReads: logWith(Invariant.monotonicReads(accesses)),
  never: shopWith(Invariant.never(text, counts, ({ sold }) => sold > 2 && `${sold} seats are sold`)),
  noLostWrites: logWith(
    Invariant.noLostWrites(
      text,
      appends.map(({ call }) => call.value),
      client(Log, "server").read(),
    ),
  ),
  progresses: pingsWith(Invariant.progresses(text, Events.successes(Ping))),
  readYourWrites: logWith(Invariant.readYourWrites(accesses)),
  recovers: pingsWith(
    Invariant.recovers(
      text,
      facts(Probed).map(({ isOk }) => !isOk && "a ping fails"),
    ),
  ),
}
