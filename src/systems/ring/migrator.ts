/**
 * How a shard gives keys away to the one that will own them.
 *
 * While a reshard is announced, nothing about a key that moves is told to anybody before its new owner has it on disk: not that a
 * write is saved, and not what a reader would see. So whatever was answered is with the new owner when the map flips, and what is
 * not there was never answered. The copy brings over what was there before; the verification, what it may have left.
 */
import * as Effect from "effect/Effect"
import { isBefore } from "#consistency"
import type { recorder } from "#kit"
import type { Network } from "#world"
import { type Place, timing } from "./design.ts"
import { Moved } from "./facts.ts"
import { type RetryLater, retryLater, type ShardClient } from "./protocol.ts"
import { shardsOf } from "./router.ts"
import type { Row, Version } from "./row.ts"
import type { ShardState } from "./state.ts"

const same = (a: Version | undefined, b: Version | undefined): boolean => a?.epoch === b?.epoch && a?.lsn === b?.lsn

type NamedRows = readonly { readonly key: string; readonly row: Row }[]
type Done = Effect.Effect<void, RetryLater, Network>

export class KeyMigrator {
  readonly #state: ShardState
  readonly #design: Place["design"]
  readonly #pace: number
  readonly #record: Effect.Success<typeof recorder>
  readonly #shards: ReadonlyMap<string, ShardClient>
  /** What the new owners are known to hold, in this epoch. */
  readonly #mirrored = new Map<string, Version>()
  /** The epoch whose copy is under way, or done. */
  #copying = 0
  #copied = 0

  constructor(
    { nodes, design, parameters }: Pick<Place, "nodes" | "design" | "parameters">,
    state: ShardState,
    record: Effect.Success<typeof recorder>,
  ) {
    this.#shards = shardsOf(nodes.shard)
    this.#design = design
    this.#pace = parameters.pace
    this.#state = state
    this.#record = record
  }

  /** Another map: what new owners hold has to be found out anew. */
  begin(): void {
    this.#mirrored.clear()
  }

  /** Whether what is written now must also be with the new owner. */
  get #isDoubling(): boolean {
    return this.#state.map.phase === "announced" && this.#design.reshard !== "no-double-write"
  }

  /** Whether the new owner of a key, if it has one, is known to hold the row as it is now. */
  #isMirrored(key: string): boolean {
    const row = this.#state.rows.get(key)
    return this.#state.newOwner(key) === undefined || row === undefined || same(this.#mirrored.get(key), row.version)
  }

  /** Sees to it that the new owner of a key holds the row as it is now; the epoch must last until then. */
  mirror(key: string, epoch: number): Done {
    return Effect.suspend(() => {
      if (this.#state.map.epoch !== epoch) return retryLater
      return this.#isDoubling && !this.#isMirrored(key) ? this.#hand(key, epoch) : Effect.void
    })
  }

  #hand(key: string, epoch: number): Done {
    return Effect.gen({ self: this }, function* () {
      for (let tries = 0; tries < timing.mirrorTries; tries++) {
        if (this.#state.map.epoch !== epoch || !this.#isDoubling) return yield* this.mirror(key, epoch)
        const row = this.#state.rows.get(key)
        const newOwner = this.#state.newOwner(key)
        if (row === undefined || newOwner === undefined || this.#isMirrored(key)) return
        if (yield* this.#give(newOwner, [{ key, row }], "mirror")) return
        yield* Effect.sleep(timing.backoff)
      }
      return yield* retryLater
    })
  }

  /** Gives rows to the shard that will own them; true once they are on its disk. */
  #give(to: string, rows: NamedRows, by: "copy" | "mirror"): Effect.Effect<boolean, never, Network> {
    const { epoch } = this.#state.map
    const { take } = this.#shards.get(to) as ShardClient
    return Effect.map(Effect.isSuccess(take({ epoch, rows })), (isTaken) => {
      if (!isTaken) return false
      if (this.#state.map.epoch === epoch) for (const { key, row } of rows) this.#given(key, row.version)
      this.#record(Moved, { epoch, to, keys: rows.map(({ key }) => key), by })
      return true
    })
  }

  #given(key: string, version: Version): void {
    const known = this.#mirrored.get(key)
    if (known === undefined || isBefore(known, version)) this.#mirrored.set(key, version)
  }

  /** What this shard holds and another will own, by new owner, in the order of the keys. */
  #leaving(): ReadonlyMap<string, NamedRows> {
    const leaving = new Map<string, { readonly key: string; readonly row: Row }[]>()
    for (const [key, row] of [...this.#state.rows].sort(([one], [other]) => (one < other ? -1 : 1))) {
      const to = this.#state.newOwner(key)
      if (to === undefined) continue
      const rows = leaving.get(to)
      if (rows === undefined) leaving.set(to, [{ key, row }])
      else rows.push({ key, row })
    }
    return leaving
  }

  /** Gives rows as they are now, batch by batch, for as long as the epoch lasts. What is written meanwhile is newer. */
  #giveAll(to: string, rows: NamedRows, epoch: number): Effect.Effect<boolean, never, Network> {
    return Effect.gen({ self: this }, function* () {
      for (let at = 0; at < rows.length; at += timing.batch) {
        while (!(yield* this.#give(to, rows.slice(at, at + timing.batch), "copy"))) {
          if (this.#state.map.epoch !== epoch) return false
          yield* Effect.sleep(timing.backoff)
        }
        if (this.#pace > 0) yield* Effect.sleep(this.#pace)
      }
      return true
    })
  }

  /** Begins to copy; asked again, it says whether that is done. A copy that began again after a crash does no harm: versions see to that. */
  copy(epoch: number): Done {
    return Effect.suspend(() => {
      if (epoch === this.#state.map.epoch && this.#copied === epoch) return Effect.void
      if (epoch !== this.#state.map.epoch || this.#copying === epoch) return retryLater
      this.#copying = epoch
      const copying = Effect.gen({ self: this }, function* () {
        for (const [to, rows] of this.#leaving()) if (!(yield* this.#giveAll(to, rows, epoch))) return
        this.#copied = epoch
      })
      return Effect.andThen(Effect.forkDetach(copying), retryLater)
    })
  }

  /** Asks every new owner what it lacks, and gives it that; done once nobody lacks anything. */
  verify(epoch: number): Done {
    return Effect.gen({ self: this }, function* () {
      for (const [to, rows] of this.#leaving()) {
        const held = rows.map(({ key, row }) => ({ key, version: row.version }))
        const { compare } = this.#shards.get(to) as ShardClient
        const lacks = yield* Effect.catch(compare({ epoch, held }), () => retryLater)
        if (this.#state.map.epoch !== epoch) return yield* retryLater
        if (lacks.length === 0) continue
        const missing = rows.filter(({ key }) => lacks.includes(key))
        yield* this.#giveAll(to, missing, epoch)
        return yield* retryLater
      }
    })
  }
}
