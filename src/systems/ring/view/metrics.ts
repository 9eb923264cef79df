/** The metrics of a run: the load on each shard, and the cost of each resharding. */

import { type ComputedMetrics, deliveries, facts, hundredths, isFailed, type Metric } from "#simulator/kit"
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

export const metrics: ComputedMetrics = (on) => {
  /** The number of requests that reached each shard. */
  const requests = new Map<string, number>()
  let [misrouted, shed] = [0, 0]
  on(deliveries, ({ message }, { node }) => {
    if (isFailed(message) && (message.error as { readonly _tag?: string })._tag === "WrongShard") misrouted++
    if (keyOf(message) !== undefined) requests.set(shardOf(node), (requests.get(shardOf(node)) ?? 0) + 1)
  })
  on(facts(Shed), () => void shed++)

  const keysStored = new Set<string>()
  /** The value of each counter of likes. */
  const counts = new Map<string, number>()
  let inboxWrites = 0
  /** For each inbox, the sum of its sequence numbers, which every new post raises. */
  const inboxes = new Map<string, number>()
  on(facts(Stored), ({ key, content }) => {
    keysStored.add(key)
    if (content._tag === "count") counts.set(key, Math.max(counts.get(key) ?? 0, content.count))
    if (content._tag !== "inbox") return
    const progress = content.entries.reduce((sum, { seq }) => sum + seq, 0)
    if (progress <= (inboxes.get(key) ?? 0)) return
    inboxWrites++
    inboxes.set(key, progress)
  })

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

  return () => {
    const all = reshards.flatMap(metricsOf)
    const add = (name: string, value: number, unit: string) => all.push({ name, value: hundredths(value), unit })
    if (ratio !== undefined) add("largest share over the mean", ratio, "×")
    const served = [...requests.values()]
    const sum = served.reduce((total, each) => total + each, 0)
    if (sum > 0) {
      add("requests to the busiest shard", (Math.max(...served) * 100) / sum, "%")
      add("requests to shards", sum, "messages")
    }
    add("requests with a stale map", misrouted, "messages")
    if (shed > 0) add("requests shed", shed, "messages")
    const likes = [...counts.values()]
    const liked = likes.reduce((total, each) => total + each, 0)
    if (liked > 0) add("likes on the busiest counter", (Math.max(...likes) * 100) / liked, "%")
    if (inboxWrites > 0) add("writes to inboxes", inboxWrites, "writes")
    return all
  }
}
