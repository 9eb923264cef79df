/** The metrics of a run: the load on each shard, and the cost of each resharding. */
import { sumAll } from "effect/Number"
import { combineMetrics, deliveries, facts, isFailed, type MetricGroup, rounded } from "#simulator/kit"
import { everyKey, shardOf } from "../algorithm/config.ts"
import { Moved, Published, Shed, Stored } from "../algorithm/facts.ts"
import { placementOf } from "../algorithm/host.ts"
import { keyOf } from "../algorithm/messages.ts"
import { hasSameShards } from "../algorithm/router.ts"
import { skew } from "../invariants/layouts.ts"

/** A reshard from its announcement to its end. */
interface Reshard {
  readonly from: number
  readonly to: number
  readonly since: number
  /** The number of keys in the store when it began. */
  readonly keys: number
  readonly moved: Set<string>
  readonly donors: Set<string>
  duration: number | undefined
}

const metricsOf = ({ from, to, keys, moved, donors, duration }: Reshard) => [
  rounded(`${from} to ${to}: keys moved`, (moved.size * 100) / Math.max(1, keys), "%"),
  rounded(`${from} to ${to}: donors`, donors.size, "shards"),
  duration !== undefined && rounded(`${from} to ${to}: took`, duration, "ms"),
]

/** The share of the largest of some counts, in percent. */
const largestShare = (counts: readonly number[]): number => (Math.max(...counts) * 100) / sumAll(counts)

/** The cost of each reshard, and the balance of the latest layout. */
const reshardMetrics: MetricGroup = (on) => {
  const keysStored = new Set<string>()
  on(facts(Stored), ({ key }) => void keysStored.add(key))
  const reshards: Reshard[] = []
  let epoch = 0
  let ratio: number | undefined
  on(facts(Published), ({ map, step, placement }, { time }) => {
    const current = reshards.at(-1)
    if (current !== undefined && step === "settled" && map.epoch >= epoch) current.duration ??= time - current.since
    if (map.epoch <= epoch || hasSameShards(map.before, map.after)) return
    const { before, after } = map
    // With `reshard=flip-first`, a resharding has no announcement.
    if (map.phase === "announced" || current === undefined || current.duration !== undefined) {
      const more = { since: time, keys: keysStored.size, moved: new Set<string>(), donors: new Set<string>() }
      reshards.push({ from: before.shards, to: after.shards, ...more, duration: undefined })
    }
    epoch = map.epoch
    ratio = skew(placementOf(placement, after.shards, after.without), everyKey).ratio
  })
  on(facts(Moved), ({ by, keys }, { node }) => {
    const current = reshards.at(-1)
    if (by !== "copy" || current === undefined || current.duration !== undefined) return
    for (const key of keys) {
      if (!current.moved.has(key)) current.donors.add(shardOf(node))
      current.moved.add(key)
    }
  })
  return () => [
    ...reshards.flatMap(metricsOf),
    ratio !== undefined && rounded("largest share over the mean", ratio, "×"),
  ]
}

/** How the requests are spread over the shards, and how many were misrouted or shed. */
const requestMetrics: MetricGroup = (on) => {
  /** The number of requests that reached each shard. */
  const requests = new Map<string, number>()
  let [misrouted, shed] = [0, 0]
  on(deliveries, ({ message }, { node }) => {
    if (isFailed(message) && (message.error as { readonly _tag?: string })._tag === "WrongShard") misrouted++
    if (keyOf(message) !== undefined) requests.set(shardOf(node), (requests.get(shardOf(node)) ?? 0) + 1)
  })
  on(facts(Shed), () => void shed++)
  return () => {
    const served = [...requests.values()]
    return [
      served.length > 0 && rounded("requests to the busiest shard", largestShare(served), "%"),
      served.length > 0 && rounded("requests to shards", sumAll(served), "messages"),
      rounded("requests with a stale map", misrouted, "messages"),
      shed > 0 && rounded("requests shed", shed, "messages"),
    ]
  }
}

/** The writes that a popular key causes: likes on one counter, and posts to many inboxes. */
const contentMetrics: MetricGroup = (on) => {
  /** The value of each counter of likes. */
  const counts = new Map<string, number>()
  let inboxWrites = 0
  /** For each inbox, the sum of its sequence numbers, which every new post raises. */
  const inboxes = new Map<string, number>()
  on(facts(Stored), ({ key, content }) => {
    if (content._tag === "count") counts.set(key, Math.max(counts.get(key) ?? 0, content.count))
    if (content._tag !== "inbox") return
    const progress = content.entries.reduce((sum, { seq }) => sum + seq, 0)
    if (progress <= (inboxes.get(key) ?? 0)) return
    inboxWrites++
    inboxes.set(key, progress)
  })
  return () => {
    const likes = [...counts.values()]
    return [
      sumAll(likes) > 0 && rounded("likes on the busiest counter", largestShare(likes), "%"),
      inboxWrites > 0 && rounded("writes to inboxes", inboxWrites, "writes"),
    ]
  }
}

export const metrics = combineMetrics(reshardMetrics, requestMetrics, contentMetrics)
