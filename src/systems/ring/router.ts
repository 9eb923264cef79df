/**
 * Finds the shard of a key by a map of its own, which may be old, and asks again until somebody who owns the key has answered.
 *
 * Nobody tells a router of a new map; it hears of one when it is refused, or asks a coordinator when it gets no answer. Every
 * attempt of an update carries the same source and number, so it is carried out once, whichever shards it reaches.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { type Client, client, monotonicClock, type NotLeader, type Refused } from "#kit"
import { CallTimeout, type Network } from "#world"
import { type Place, type RingDesign, timing } from "./design.ts"
import { firstMap, isNewer, ownerIn, ownersIn, type ShardMap, shardApart, shardOf, wayOf } from "./map.ts"
import {
  Coordinator,
  type Found,
  type Read,
  type Reconfiguration,
  type RetryLater,
  Shard,
  type ShardClient,
  type WrongShard,
} from "./protocol.ts"
import type { Change, Version } from "./row.ts"

/** One attempt. It may find out by itself which of several nodes leads. */
const once = { timeout: timing.attempt, deadline: timing.attempt }

const known = new Map<string, ReadonlyMap<string, ShardClient>>()

/** Every shard by its name, through whichever of its nodes leads. The same for everybody, so it is made once. */
export const shardsOf = (nodes: readonly string[]): ReadonlyMap<string, ShardClient> => {
  const names = nodes.join()
  const shards =
    known.get(names) ??
    new Map([...Map.groupBy(nodes, shardOf)].map(([shard, members]) => [shard, client(Shard, members, once)]))
  known.set(names, shards)
  return shards
}

/** Why an attempt did not succeed. A format that a router cannot read is a reason to look for a newer map. */
type Failure = WrongShard | RetryLater | Refused | NotLeader | CallTimeout | { readonly _tag: "UnknownFormat" }
const unknownFormat = Effect.fail({ _tag: "UnknownFormat" } as const)

type Answer<A> = Effect.Effect<A, Refused | CallTimeout, Network>

/** A read under way, and those who came too late for it. */
interface Flight {
  next: Deferred.Deferred<Found, Refused | CallTimeout> | undefined
}

export class Router {
  readonly design: RingDesign
  readonly #shards: ReadonlyMap<string, ShardClient>
  readonly #coordinator: Client<RpcGroup.Rpcs<typeof Coordinator>, NotLeader>
  readonly #apart: string
  readonly #cache = new Map<string, { readonly found: Found; readonly until: number }>()
  readonly #flights = new Map<string, Flight>()
  /** A list of celebrities of its own, for a design that has them. */
  readonly #celebrities = new Set<string>()
  map: ShardMap

  constructor({ nodes, design, parameters }: Pick<Place, "nodes" | "design" | "parameters">) {
    this.design = design
    this.map = firstMap(parameters)
    this.#apart = shardApart(parameters)
    this.#shards = shardsOf(nodes.shard)
    this.#coordinator = client(Coordinator, nodes.coordinator, once)
  }

  /** Takes up a map if it is newer, and says whether it is of a later epoch. */
  learn(map: ShardMap): boolean {
    const { epoch } = this.map
    if (isNewer(map, this.map)) this.map = map
    return this.map.epoch > epoch
  }

  owner(key: string): string {
    return this.#celebrities.has(key) ? this.#apart : ownerIn(wayOf(this.design), this.map.now, key)
  }

  /** Puts a key on its list, or takes it off; nobody else hears of it. */
  list(key: string, apart: boolean): void {
    if (apart) this.#celebrities.add(key)
    else this.#celebrities.delete(key)
  }

  shard(name: string): ShardClient {
    return this.#shards.get(name) as ShardClient
  }

  /** Asks a coordinator for its map. A design that trusts old maps never does. */
  readonly refresh: Effect.Effect<void, never, Network> = Effect.suspend(() => {
    if (this.design.check === "cached") return Effect.void
    return Effect.ignore(Effect.map(this.#coordinator.map(), (map) => this.learn(map)))
  })

  /** Asks whoever owns the key, by map after map, until there is an answer that is one or the time is over. */
  #request<A>(
    key: string,
    ask: (shard: ShardClient, epoch: number) => Effect.Effect<A, Failure, Network>,
    millis: number,
  ): Answer<A> {
    return Effect.gen({ self: this }, function* () {
      const now = yield* monotonicClock
      const deadline = now() + millis
      let pause: number = timing.backoff
      while (now() < deadline) {
        const result = yield* Effect.result(ask(this.shard(this.owner(key)), this.map.epoch))
        if (Result.isSuccess(result)) return result.success
        const { failure } = result
        if (failure._tag === "Refused") return yield* failure
        if (failure._tag === "WrongShard") {
          if (this.learn(failure.map)) continue
        } else if (failure._tag !== "RetryLater") yield* this.refresh
        yield* Effect.sleep(pause)
        // A shard that cannot serve yet is not helped by being asked more often.
        pause = Math.min(2 * pause, timing.longestBackoff)
      }
      return yield* new CallTimeout({ to: this.owner(key), millis })
    })
  }

  update(
    key: string,
    source: string,
    nth: number,
    change: Change,
    millis: number = timing.writeDeadline,
  ): Answer<Version> {
    return this.#request(key, ({ update }, epoch) => update({ key, epoch, source, nth, change }), millis)
  }

  /** Reads a key, or shares what was read of it, as the design has it. */
  get(key: string): Answer<Found> {
    if (this.design.hot === "cache") return this.#cached(key)
    return this.design.hot === "single-flight" ? this.#together(key) : this.read(key)
  }

  #cached(key: string): Answer<Found> {
    return Effect.gen({ self: this }, function* () {
      const now = yield* monotonicClock
      const known = this.#cache.get(key)
      if (known !== undefined && now() < known.until) return known.found
      const found = yield* this.read(key)
      this.#cache.set(key, { found, until: now() + timing.cache })
      return found
    })
  }

  /**
   * Reads for all who want the same key at once. Who comes while it is being read waits for the next time: what is on its way
   * may be older than a write that he knows of.
   */
  #together(key: string): Answer<Found> {
    return Effect.suspend(() => {
      const flight = this.#flights.get(key)
      if (flight === undefined) return this.#fly(key)
      flight.next ??= Deferred.makeUnsafe()
      return Deferred.await(flight.next)
    })
  }

  #fly(key: string): Answer<Found> {
    const flight: Flight = { next: undefined }
    this.#flights.set(key, flight)
    return Effect.onExit(this.read(key), () => {
      this.#flights.delete(key)
      const { next } = flight
      return next === undefined ? Effect.void : Effect.forkDetach(Deferred.into(this.#fly(key), next))
    })
  }

  /** Reads a key from its owner, in a format that readers know: the one that every row has reached, or the next. */
  read(key: string): Answer<Found> {
    const isKnown = ({ format }: Found) => format === this.map.format || format === this.map.format + 1
    return this.#request(
      key,
      ({ read }, epoch) => Effect.filterOrElse(read({ key, epoch }), isKnown, () => unknownFormat),
      timing.readDeadline,
    )
  }

  /**
   * Asks every shard of the map for its keys behind one, all at once, and again those that are late; from the beginning where
   * the map changed meanwhile. After `millis` it has what it has, and says who is missing.
   */
  gather(question: { readonly after: string; readonly skip: number; readonly limit: number }, millis: number) {
    return Effect.gen({ self: this }, function* () {
      const now = yield* monotonicClock
      const deadline = now() + millis
      const found = new Map<string, readonly Read[]>()
      let { epoch } = this.map
      for (;;) {
        const missing = ownersIn(this.map.now).filter((shard) => !found.has(shard))
        if (missing.length === 0 || now() >= deadline) {
          return { rows: [...found.values()].flat().sort((a, b) => (a.key < b.key ? -1 : 1)), missing }
        }
        const ask = (name: string) => Effect.result(this.shard(name).range({ epoch, ...question }))
        const results = yield* Effect.forEach(missing, ask, { concurrency: "unbounded" })
        let isSilent = false
        for (const [nth, result] of results.entries()) {
          if (Result.isSuccess(result)) found.set(missing[nth] as string, result.success)
          else if (result.failure._tag === "WrongShard") this.learn(result.failure.map)
          else if (result.failure._tag !== "RetryLater") isSilent = true
        }
        if (isSilent) yield* this.refresh
        if (this.map.epoch !== epoch) {
          epoch = this.map.epoch
          found.clear()
        } else if (found.size < ownersIn(this.map.now).length) yield* Effect.sleep(timing.backoff)
      }
    })
  }

  /** Asks the coordinators for a change; the answer is the epoch in which that is announced. */
  reconfigure(request: string, change: Reconfiguration): Answer<number> {
    return Effect.gen({ self: this }, function* () {
      const now = yield* monotonicClock
      const deadline = now() + timing.writeDeadline
      while (now() < deadline) {
        const result = yield* Effect.result(this.#coordinator.reconfigure({ request, change }))
        if (Result.isSuccess(result)) return result.success
        if (result.failure._tag === "Refused") return yield* result.failure
        yield* Effect.sleep(timing.backoff)
      }
      return yield* new CallTimeout({ to: "the coordinators", millis: timing.writeDeadline })
    })
  }
}
