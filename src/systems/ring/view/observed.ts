/** Observes the trace for the board: the shard map, the keys, and the leaders and the load of the shards. It also writes the captions. */
import { isBefore, isManual, type LogPosition } from "#simulator/consistency"
import {
  BoardObserver,
  type BoardWatch,
  calls,
  type Events,
  entryOf,
  exits,
  facts,
  keepByNode,
  observeBetween,
  observeRecent,
  requests,
  responses,
  returns,
  sentRequests,
  wipes,
} from "#simulator/kit"
import { Applied, Elected, observeRoles } from "#systems/replication"
import { keyName, shardOf } from "../algorithm/config.ts"
import { Moved, Published, Served, Shed } from "../algorithm/facts.ts"
import type { PlacementName } from "../algorithm/host.ts"
import { type KeyVersion, ShardRpcs, type Step, unwritten } from "../algorithm/messages.ts"
import { ownerIn, routingLayout } from "../algorithm/router.ts"
import { Store } from "../calls.ts"
import { placementIn } from "../designs/variants.ts"
import { storedRows } from "../invariants/observations.ts"
import { turnOf } from "./hash-space.ts"

type Publication = typeof Published.Type

/** A key with its place on the ring, its owner, and the shards between which the latest change moves it. */
export interface PlacedKey {
  readonly key: string
  readonly at: number
  readonly owner: string
  readonly from: string
  readonly to: string
}

const place = (key: string, { map, placement }: Publication): PlacedKey => ({
  key,
  at: turnOf(key),
  owner: ownerIn(placement, routingLayout(map), key),
  from: ownerIn(placement, map.before, key),
  to: ownerIn(placement, map.after, key),
})

/** The captions of a change of the shard map, in order. Each says what the coordinator requests, because a shard may not comply. */
const steps: Readonly<Record<string, string>> = {
  announcing: "The coordinator announces the next shard map.",
  copying: "The coordinator starts the copy of the moving keys.",
  verifying: "The coordinator starts to verify the copies.",
  sealing: "The coordinator seals the map, to freeze the moving keys.",
  opening: "Cutover: the coordinator opens the new map.",
  dropping: "The coordinator lets the old owners delete their copies.",
  migrating: "The coordinator starts the conversion of rows to the next format.",
  settled: "The change is complete.",
} satisfies Record<Step, string>

/** The map that follows from the parameters and the design, before a coordinator has published one. */
const initialPublication = ({ parameters: { shards = 1 }, design }: BoardWatch): Publication => {
  const { placement = "ring", hot = "" } = design
  const layout = { shards, routes: {} }
  return {
    _tag: "Published",
    map: { epoch: 0, phase: "open", before: layout, after: layout, format: 1 },
    placement: placementIn({ placement: placement as PlacementName, hot }),
    step: "settled",
  }
}

const observeShardMap = (watch: BoardWatch) => {
  const { on, keep, say } = watch
  const shardMap = keep({
    latest: initialPublication(watch),
    /** By coordinator: the epoch of its map. */
    epochs: new Map<string, number>(),
    /** The keys that the latest change has sent to another shard. */
    movedKeys: new Set<string>(),
  })
  /** The steps that were published, as `epoch step`. Every coordinator reports each of them, and does so again after a restart. */
  const seen = keep(new Set<string>())
  on(facts(Published), (published, { node }) => {
    const { map, step } = published
    shardMap.epochs.set(node, map.epoch)
    if (seen.has(`${map.epoch} ${step}`)) return
    seen.add(`${map.epoch} ${step}`)
    if (shardMap.latest.step === "settled") shardMap.movedKeys.clear()
    if (step !== shardMap.latest.step) say(steps[step] ?? step)
    shardMap.latest = published
  })
  on(facts(Moved), ({ keys }) => {
    for (const key of keys) shardMap.movedKeys.add(key)
  })
  return shardMap
}

/** The newest acknowledged version of every key that a shard has stored. */
const observeVersions = ({ on, keep }: BoardWatch, written: Events<KeyVersion>): ReadonlyMap<string, LogPosition> => {
  const versions = keep(new Map<string, LogPosition>())
  on(written, ({ key, version }) => {
    if (isBefore(entryOf(versions, key, unwritten), version)) versions.set(key, version)
  })
  return versions
}

/** Returns a test for a node that has applied its whole log since it last won an election. */
const observeElections = ({ on, keep, say }: BoardWatch, shards: ReadonlyMap<string, readonly string[]>) => {
  const elections = keep(new Map<string, { readonly epoch: number; isReady: boolean }>())
  on(facts(Elected), ({ epoch }, { node }) => {
    elections.set(node, { epoch, isReady: false })
    if (epoch > 1 && shards.get(shardOf(node))?.length !== 1) say(`${node} becomes the leader.`, "ok")
  })
  on(facts(Applied), ({ epoch }, { node }) => {
    const election = elections.get(node)
    if (election?.epoch === epoch) election.isReady = true
  })
  return (node: string): boolean => elections.get(node)?.isReady === true
}

/** A shard's load is measured over this many milliseconds. */
const loadWindow = 250

/** Emits the name of a shard when it serves or sheds a request. */
const handledRequests = facts(Served, Shed).map((_, { node }) => shardOf(node))

/** Counts the requests that some nodes have received, and have not responded to. */
const observeWaiting = (watch: BoardWatch) => {
  const counts = keepByNode<number>(watch, exits)
  const countAt = (node: string) => counts.get(node) ?? 0
  watch.on(requests(ShardRpcs, "read", "update"), (_, { node }) => void counts.set(node, countAt(node) + 1))
  watch.on(responses(ShardRpcs, "read", "update"), (_, { node }) => void counts.set(node, countAt(node) - 1))
  return (nodes: readonly string[]) => nodes.reduce((sum, node) => sum + countAt(node), 0)
}

/** The key of a request by hand stays marked for this many milliseconds after the request. */
const markMillis = 750

/** Returns a function that gives the key of the user's own request, while that key is marked. */
const observeRequestsByHand = ({ on, keep, cluster, parameters: { keys = 1 } }: BoardWatch) => {
  const latest = keep<{ id?: string; key?: string; until: number }>({ until: 0 })
  on(calls(Store, "put", "get"), ({ id, call }) => {
    if (isManual(id)) Object.assign(latest, { id, key: keyName(call.key, keys), until: Number.POSITIVE_INFINITY })
  })
  on(returns(Store, "put", "get"), ({ id }, { time }) => {
    if (id === latest.id) latest.until = time + markMillis
  })
  // In the cluster, the id of an order is its key.
  on(sentRequests(ShardRpcs, "update"), ({ request: { key } }, { time }) => {
    if (isManual(key)) Object.assign(latest, { key, until: time + markMillis })
  })
  return (): string | undefined => (cluster.now <= latest.until ? latest.key : undefined)
}

/** The ring at the latest entry of the trace. key-census.ts derives the state of each key from it. */
export class ObservedRing extends BoardObserver<Events<KeyVersion>> {
  /** By shard, including the spare ones: its nodes. */
  readonly shards = Map.groupBy(this.cluster.nodes("shard"), shardOf)
  /** The microseconds that a shard needs for a request. With 0, its capacity has no limit. */
  readonly effort = this.watch.parameters.effort ?? 0
  readonly locksMovingKeys = this.watch.design.reshard === "offline"

  readonly shardMap = observeShardMap(this.watch)
  readonly rows = storedRows(this.watch)
  readonly versions = observeVersions(this.watch, this.application)
  /** The nodes that have lost their disks, and have applied nothing since. */
  readonly wiped = observeBetween(this.watch, wipes, facts(Applied))
  readonly waitingAt = observeWaiting(this.watch)
  readonly #recentRequests = observeRecent(this.watch, handledRequests, loadWindow)
  readonly #roleOf = observeRoles(this.watch, [this.cluster.nodes("coordinator"), ...this.shards.values()])
  readonly #isReady = observeElections(this.watch, this.shards)
  readonly #keyByHand = observeRequestsByHand(this.watch)
  /** Placing the keys is most of the cost of a frame, and changes rarely. */
  #placed: { readonly under: Publication; readonly keys: readonly PlacedKey[] } | undefined

  /** Whether the latest map is a step of a change that moves keys. */
  get isResharding(): boolean {
    const { step } = this.shardMap.latest
    return step !== "settled" && step !== "migrating"
  }

  /** All keys, in hash order. */
  get keys(): readonly PlacedKey[] {
    const { latest } = this.shardMap
    if (this.#placed?.under !== latest || this.#placed.keys.length !== this.versions.size) {
      const keys = [...this.versions.keys()].map((key) => place(key, latest))
      this.#placed = { under: latest, keys: keys.sort((a, b) => a.at - b.at) }
    }
    return this.#placed.keys
  }

  /** The key that the user has just requested. */
  get markedKey(): PlacedKey | undefined {
    const key = this.#keyByHand()
    return key === undefined ? undefined : place(key, this.shardMap.latest)
  }

  nodesOf(shard: string): readonly string[] {
    return this.shards.get(shard) ?? []
  }

  isLeader(node: string): boolean {
    return this.#roleOf(node) === "leader"
  }

  /** The node that can serve the keys of a shard: a ready leader that reaches a majority of its replicas, and a client. */
  serverOf(shard: string): string | undefined {
    const { isUp, nodes } = this.cluster
    const replicas = this.nodesOf(shard)
    const hasMajority = (node: string) =>
      replicas.filter((peer) => isUp(peer) && this.areConnected(node, peer)).length > replicas.length / 2
    const hasClient = (node: string) => nodes("client").some((client) => this.areConnected(client, node))
    return replicas.find(
      (node) => this.isLeader(node) && this.#isReady(node) && isUp(node) && hasMajority(node) && hasClient(node),
    )
  }

  /** The requests per second that a shard has recently handled. A shard that is down has none. */
  rateOf(shard: string): number {
    return this.nodesOf(shard).some(this.cluster.isUp) ? (1000 * this.#recentRequests(shard)) / loadWindow : 0
  }
}
