/** The invariants of the `cache-eviction` system. */
import {
  always,
  available,
  bounded,
  calls,
  type EventOrigin,
  facts,
  faults,
  latest,
  responses,
  returns,
  starts,
  successes,
  type Watch,
} from "#simulator/kit"
import { Cache, Lookups, originValue, Site } from "./nodes.ts"

const percent = (share: number): string => `${Math.round(100 * share)} %`

/** The share of all requests that are for the first `count` of `keys` keys, which are the most popular. */
const popularity = (count: number, keys: number): number => Math.min(1, count / keys) ** 0.25

/** A scan may cost the other clients this share of their hits. */
const allowedLoss = 0.1

/** Chance alone changes the share of n hits by up to this number, divided by √n. With the default capacity, that is below `allowedLoss`. */
const samplingError = 3.5

/** Returns a test of whether the cache's expected hit rate has fallen by more than `allowedLoss` since the last scan began. */
const flushedByScan = ({ on, parameters: { keys = 1 } }: Pick<Watch, "on" | "parameters">): (() => boolean) => {
  const shareOf = (key: number) => popularity(key + 1, keys) - popularity(key, keys)
  let [expected, beforeScan, isFlushed] = [0, 0, false]
  on(starts, (_, { node }) => {
    if (node === "cache") [expected, beforeScan, isFlushed] = [0, 0, false]
  })
  on(calls(Site, "scan"), () => {
    beforeScan = expected
  })
  on(facts(Lookups), ({ keys: requested, results }) => {
    for (const [nth, key] of requested.entries()) {
      const result = results[nth]
      if (typeof result === "number") expected += shareOf(key) - shareOf(result)
      if (result === "added") expected += shareOf(key)
    }
    isFlushed ||= expected < (1 - allowedLoss) * beforeScan
  })
  return () => isFlushed
}

export const invariants = {
  "size-stays-within-capacity": bounded(
    "The cache never holds more entries than its capacity.",
    facts(Lookups).map(({ entries }) => entries),
    ({ parameters: { room: capacity = 0 } }) => capacity,
    "the number of entries",
  ),
  "scans-do-not-flush-the-cache": always(
    "A single scan of all keys reduces the other clients' hits by at most 10 %, relative to an ideal cache.",
    ({ on, check, parameters }) => {
      const isFlushed = flushedByScan({ on, parameters })
      /**
       * The last `browse` before any scan. Only the first scan is checked, because repeated scans make every key
       * popular.
       */
      let before: { readonly share: number; readonly at: EventOrigin } | undefined
      let scans = 0
      let scanned: EventOrigin | undefined
      /** For each `browse` call since the last restart: the value of `before` when the call began. */
      const baselines = new Map<string, typeof before>()
      on(starts, () => {
        before = undefined
        baselines.clear()
      })
      on(starts, () => {
        scans = 0
      })
      on(calls(Site, "scan"), (_, at) => {
        scanned = at
        scans++
      })
      // A duplicate or a retry of a batch scans its keys a second time.
      const servedBatches = new Set<string>()
      on(responses(Cache, "get"), ({ from, request: { keys } }) => {
        const isOfScan = from === scanned?.node && keys.every((key, nth) => key === (keys[0] ?? 0) + nth)
        if (!isOfScan) return
        const batch = `${scanned?.operation} ${keys[0]}`
        if (servedBatches.has(batch)) scans++
        servedBatches.add(batch)
      })
      on(calls(Site, "browse"), ({ id }) => void baselines.set(id, before))
      on(successes(Site, "browse"), ({ id, response: { hits, idealHits } }, at) => {
        // Each call draws its own keys. One that draws fewer popular keys gets fewer hits from any cache.
        const share = hits / idealHits
        const baseline = baselines.get(id)
        if (scans === 0 && baselines.has(id)) before = { share, at }
        if (scans !== 1 || baseline === undefined) return
        const loss = 1 - share / baseline.share
        // A small cache gets few requests. A loss that chance can explain counts only if the cache has really lost popular keys.
        const isChance = loss < samplingError / Math.sqrt(idealHits) && !isFlushed()
        check(loss <= allowedLoss || isChance, () => ({
          because: `users get ${percent(share)} of an ideal cache's hits after a scan, and ${percent(baseline.share)} before`,
          steps: [
            [baseline.at, `users get ${percent(baseline.share)} of an ideal cache's hits`],
            [scanned, `${scanned?.node} scans all keys`],
            [at, `users get ${percent(share)} of an ideal cache's hits`],
          ],
        }))
      })
    },
  ),
  "reads-return-origin-values": always(
    "A read returns the origin's value of its key, whether it hits or misses.",
    ({ on, check }) =>
      on(successes(Site, "browse", "scan"), ({ call, response: { samples } }, { node }) => {
        const [key, value] = samples.find(([key, value]) => value !== originValue(key)) ?? []
        check(samples.length > 0 && key === undefined, () =>
          key === undefined
            ? `the ${call._tag} call of ${node} returns no value`
            : `${node} reads ${value} for key ${key}, but the origin has ${originValue(key)}`,
        )
      }),
  ),
  "hit-counts-are-plausible": always(
    "Popular keys get at least 25 % of an ideal cache's hits. An empty cache misses, and a scan hits at most the capacity.",
    ({ on, check, parameters: { keys = 1, room: capacity = 0 } }) => {
      const ideal = popularity(capacity, keys)
      let [started, ended] = [0, 0]
      /**
       * The id of the running call, if no other call overlaps it. Other calls, and late or duplicated messages, could
       * load its keys.
       */
      let soleCall: string | undefined
      const lastFault = latest(on, faults)
      on(calls(Site), ({ id }) => {
        soleCall = started++ === ended ? id : undefined
      })
      on(returns(Site), () => void ended++)
      on(successes(Site, "browse", "scan"), ({ id, call: { _tag: tag }, response: { hits, requests } }, { node }) => {
        const summary = `the ${tag} call of ${node} has ${hits} hits in ${requests} requests`
        if (tag === "browse") check(hits >= 0.25 * ideal * requests, () => `${summary}, although its keys are popular`)
        if (hits > requests) check(false, () => summary)
        if (lastFault() !== undefined || soleCall !== id) return
        if (started === 1)
          check(tag === "browse" ? hits < requests : hits === 0, () => `${summary}, although the cache was empty`)
        if (tag === "scan") check(hits <= capacity, () => `${summary}, although the capacity is ${capacity}`)
      })
    },
  ),
  available: available("Without faults, every call succeeds.", Site, {
    recovery: "500 millis",
  }),
}
