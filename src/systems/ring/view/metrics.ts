/** The metrics of a run: the load on each shard, and the cost of each resharding. */

import { sumAll } from "effect/Number"
import { type ComputedMetrics, deliveries, facts, hundredths, isFailed, type Metric, type Watch } from "#simulator/kit"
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

const metricsOf = ({ from, to, keys, moved, donors, duration }: Reshard): readonly Metric[] => {
  const name = `${from} to ${to}`
  return [
    { name: `${name}: keys moved`, value: hundredths((moved.size * 100) / Math.max(1, keys)), unit: "%" },
    { name: `${name}: donors`, value: donors.size, unit: "shards" },
    ...(duration === undefined ? [] : [{ name: `${name}: took`, value: hundredths(duration), unit: "ms" }]),
  ]
}

const metric = (name: string, value: number, unit: string): Metric => ({ name, value: hundredths(value), unit })

/** The share of the largest of some counts, in percent. */
const largestShare = (counts: readonly number[]): number => (Math.max(...counts) * 100) / sumAll(counts)

/** The cost of each reshard, and the balance of the latest layout. */
const reshardMetrics = (on: Watch["on"]): ReturnType<ComputedMetrics> => {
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
    ...(ratio === undefined ? [] : [metric("largest share over the mean", ratio, "×")]),
  ]
}

/** How the requests are spread over the shards, and how many were misrouted or shed. */
const requestMetrics = (on: Watch["on"]): ReturnType<ComputedMetrics> => {
  /** The number of requests that reached each shard. */
  const requests = new Map<string, number>()
  let [misrouted, shed] = [0, 0]
  on(deliveries, ({ message }, { node }) => {
    if (isFailed(message) && (message.error as { readonly _tag?: string })._tag === "WrongShard") misrouted++
    if (keyOf(message) !== undefined) requests.set(shardOf(node), (requests.get(shardOf(node)) ?? 0) + 1)
  })
  on(facts(Shed), () => void shed++)
  return () => {
    const all: Metric[] = []
    const served = [...requests.values()]
    if (served.length > 0) {
      all.push(metric("requests to the busiest shard", largestShare(served), "%"))
      all.push(metric("requests to shards", sumAll(served), "messages"))
    }
    all.push(metric("requests with a stale map", misrouted, "messages"))
    if (shed > 0) all.push(metric("requests shed", shed, "messages"))
    return all
  }
}

/** The writes that a popular key causes: likes on one counter, and posts to many inboxes. */
const contentMetrics = (on: Watch["on"]): ReturnType<ComputedMetrics> => {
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
      ...(sumAll(likes) > 0 ? [metric("likes on the busiest counter", largestShare(likes), "%")] : []),
      ...(inboxWrites > 0 ? [metric("writes to inboxes", inboxWrites, "writes")] : []),
    ]
  }
}

export const metrics: ComputedMetrics = (on) => {
  const groups = [reshardMetrics(on), requestMetrics(on), contentMetrics(on)]
  return () => groups.flatMap((read) => read())
}
