/** The state of every key at one moment. The tally, the shards' boxes and the dial all count the same keys. */
import { isBefore } from "#simulator/consistency"
import { namesIn } from "../algorithm/config.ts"
import { unwritten } from "../algorithm/messages.ts"
import type { StoredRow } from "../invariants/observations.ts"
import type { ObservedRing, PlacedKey } from "./observed.ts"

export type KeyState = "placed" | "moving" | "stalled" | "offline" | "misplaced" | "lost"

export interface CountedKey extends PlacedKey {
  readonly state: KeyState
  /** Whether a request for it fails, or returns a wrong value. */
  readonly isFailing: boolean
  /** Whether the change in progress gives it another owner, and whether that owner has its copy. */
  readonly moves: boolean
  readonly isCopied: boolean
  /** Whether the latest change has sent it to its new owner. */
  readonly hasMoved: boolean
}

export class KeyCensus {
  /** In hash order. */
  readonly all: readonly CountedKey[]
  readonly moving: readonly CountedKey[]
  readonly offline: readonly CountedKey[]
  readonly #ring: ObservedRing
  /** By shard: the node that serves it, if any does. */
  readonly #servers: ReadonlyMap<string, string | undefined>
  /** Whether the coordinator and all shards of the change are available. */
  readonly #canAdvance: boolean

  constructor(ring: ObservedRing) {
    const { before, after } = ring.shardMap.latest.map
    this.#ring = ring
    this.#servers = new Map([...ring.shards.keys()].map((shard) => [shard, ring.serverOf(shard)]))
    this.#canAdvance =
      ring.cluster.nodes("coordinator").some((node) => ring.isLeader(node) && ring.cluster.isUp(node)) &&
      [before, after].flatMap(namesIn).every((shard) => this.#isServed(shard))
    this.all = ring.keys.map((key) => this.#counted(key))
    this.moving = this.all.filter(({ moves }) => moves)
    this.offline = this.all.filter(({ state }) => state === "offline")
  }

  /** The shards that own an offline key. */
  offlineShards(): readonly string[] {
    return [...this.#ring.shards.keys()].filter((shard) => this.offline.some(({ owner }) => owner === shard))
  }

  /** The row of a key that a shard serves, if that is older than the acknowledged one. */
  staleRowOn(shard: string, key: string): StoredRow | undefined {
    const server = this.#servers.get(shard)
    if (server === undefined || this.#has(shard, key)) return undefined
    return this.#ring.rows.get(server)?.get(key)
  }

  #counted(placed: PlacedKey): CountedKey {
    const { key, from, to } = placed
    const state = this.#stateOf(placed)
    const moves = this.#ring.isResharding && from !== to
    return {
      ...placed,
      state,
      isFailing: state === "offline" || state === "misplaced" || state === "lost",
      moves,
      isCopied: moves && this.#has(to, key),
      hasMoved: from !== to && this.#ring.shardMap.movedKeys.has(key),
    }
  }

  #stateOf(placed: PlacedKey): KeyState {
    const { key, owner, from, to } = placed
    const { shards, wiped, isResharding, shardMap } = this.#ring
    const isOnOwner = this.#has(owner, key)
    const exists = isOnOwner || [...shards.keys()].some((shard) => this.#has(shard, key))
    if (!exists && shards.get(owner)?.every((node) => wiped.has(node))) return "lost"
    if (!this.#isServed(owner)) return "offline"
    // A shard that restarts has not reported its rows yet.
    if (!exists) return isResharding && !this.#isServed(from) ? "offline" : "lost"
    const awaitsCutover = isResharding && from !== to && shardMap.latest.map.phase !== "open"
    if (awaitsCutover) return this.#canMove(placed) ? "moving" : "stalled"
    return isOnOwner ? "placed" : "misplaced"
  }

  #canMove({ key, from, to }: PlacedKey): boolean {
    const [donor, recipient] = [this.#servers.get(from), this.#servers.get(to)]
    if (donor === undefined || recipient === undefined || !this.#ring.areConnected(donor, recipient)) return false
    // A donor finishes its copy on its own. Every other step waits for the coordinator and for all shards.
    return this.#canAdvance || (this.#ring.shardMap.latest.step === "copying" && !this.#has(to, key))
  }

  #isServed(shard: string): boolean {
    return this.#servers.get(shard) !== undefined
  }

  /** Whether a shard has the newest acknowledged version of a key. */
  #has(shard: string, key: string): boolean {
    const { rows, versions, wiped } = this.#ring
    const server = this.#servers.get(shard)
    // The rows of the other replicas do not help if the primary lacks them.
    const nodes = server === undefined ? this.#ring.nodesOf(shard) : [server]
    return nodes.some((node) => {
      const row = rows.get(node)?.get(key)
      return row !== undefined && !wiped.has(node) && !isBefore(row.version, versions.get(key) ?? unwritten)
    })
  }
}
