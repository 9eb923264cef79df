/** The explanation cards of the `cache-eviction` scenarios. */
import { calls, requests, successes } from "#simulator/kit"
import { type CardSpec, chart, logs, mark, prose, type Recording, type Sample } from "#simulator/run"
import { BoundedCache } from "./eviction.ts"
import { Cache, originValue, Site } from "./nodes.ts"

/** The trace does not hold the cache's contents, so a card replays the requests. Neither policy uses random numbers. */
const replayOf = (run: Recording, isFix: boolean) => {
  const cache = new BoundedCache({ evict: isFix ? "tinylfu" : "lru" }, run.parameter("room"), () => 0)
  const read = (key: number): boolean => {
    const isHit = cache.get(key) !== undefined
    if (!isHit) cache.fill(key, originValue(key))
    return isHit
  }
  const cachedBelow = (length: number) => Array.from({ length }, (_, key) => key).filter((key) => cache.has(key))
  return { cache, read, cachedBelow, batches: run.events(requests(Cache, "get").map(({ request }) => request.keys)) }
}

const hitRates = (tag: "browse" | "scan") =>
  successes(Site, tag).map(({ response }) => (100 * response.hits) / response.requests)
const mean = (samples: readonly Sample[]) => samples.reduce((sum, { value }) => sum + value, 0) / (samples.length || 1)
/** A scan starts at this interval, in seconds. An average over it hides which keys the scan is reading. */
const scanInterval = 0.06
const smoothed = (samples: readonly Sample[]) => (time: number) =>
  mean(samples.filter(({ at }) => Math.abs(at - time) <= scanInterval / 2))

const headings = ["Evict the least recently used", "Admit by frequency (TinyLFU)"] as const

export const scanPollution: CardSpec = {
  concept: "Cache pollution",
  hook: "a scan evicts the popular keys",
  headings,
  prefer: "evict=tinylfu",
  views: (run, { isFix }) => {
    const [to, scan] = [1, run.first(calls(Site, "scan")).at]
    const { cache, read, cachedBelow, batches } = replayOf(run, isFix)
    const popular: Sample[] = []
    const rare: Sample[] = []
    for (const { at, value: keys } of batches.filter(({ at }) => at <= to)) {
      keys.forEach(read)
      // Lower keys are more popular.
      const { length } = cachedBelow(run.parameter("room"))
      popular.push({ at, value: length })
      rare.push({ at, value: cache.size - length })
    }
    const frame = { from: 0.1, to: 0.9, bands: [{ from: scan, to, label: "scans" }] }
    return [
      chart(
        { ...frame, title: "entries in the cache", pins: { 1: scan, 2: scan + 0.2 } },
        { label: prose`top ${run.parameter("room")} keys`, tone: "ok", level: smoothed(popular) },
        { label: "rarely read keys", tone: "bad", level: smoothed(rare) },
      ),
      chart(
        { ...frame, title: "hit rate of the users, in %", pins: { 3: scan + 0.3 } },
        { label: "hits", tone: "info", level: smoothed(run.events(hitRates("browse"))) },
      ),
    ]
  },
  text: (problem, fix) => {
    const scan = problem.first(calls(Site, "scan")).at
    const before = problem.last(hitRates("browse"), scan).value
    const during = (run: Recording) => mean(run.events(hitRates("browse")).filter(({ at }) => at > scan))
    return {
      answer: prose`Fewer do. Hits fall from ${before} % to ${during(problem)} %.`,
      steps: [
        prose`A job reads all ${problem.parameter("keys")} keys, over and over.`,
        "Each miss is cached, and evicts another entry.",
        "Users miss on keys that were cached before.",
      ],
      why: "LRU (least recently used) values a key that was just read once above a popular one read earlier.",
      fix: prose`Admit a key only if it is read more often than the one it would evict. Users get ${during(fix)} % hits.`,
      price: "The cache counts all reads, and a newly popular key misses until its count catches up.",
    }
  },
  read: "Einziger, Friedman and Manes, TinyLFU: A Highly Efficient Cache Admission Policy (2017)",
}

export const lruThrashing: CardSpec = {
  concept: "LRU thrashing",
  hook: "a loop just larger than the cache",
  headings,
  change: "evict=tinylfu",
  views: (run, { isFix }) => {
    const [keys, room] = [run.parameter("keys"), run.parameter("room")]
    const { cache, read, cachedBelow, batches } = replayOf(run, isFix)
    const reads = batches
      .flatMap(({ value }) => value)
      .slice(0, 2 * keys)
      .map((key) => {
        const [before, isHit] = [cachedBelow(keys), read(key)]
        return { key, isHit, evicted: before.find((each) => !cache.has(each)) }
      })
    const cell = (label: string, tone: "plain" | "ok" | "bad" | "warn") => ({ label, tone, isCommitted: true })
    const readsFrom = (first: number, title: string, steps: { readonly result?: number; readonly evicts?: number }) =>
      logs({ title, first, columns: 4 }, [
        { name: "reads key", role: "", entries: reads.map(({ key }) => `${key}`) },
        {
          name: "result",
          role: mark("", "plain", steps.result),
          entries: reads.map(({ isHit }) => (isHit ? cell("hit", "ok") : cell("miss", "bad"))),
        },
        {
          name: "evicts key",
          role: mark("", "plain", steps.evicts),
          entries: reads.map(({ evicted }) => (evicted === undefined ? null : cell(`${evicted}`, "warn"))),
        },
      ])
    return [
      readsFrom(room + 1, "the first pass has filled the cache", { evicts: 1 }),
      readsFrom(keys + 1, "the second pass begins", { result: 2, evicts: 3 }),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`With LRU, ${problem.metric("hit rate of scans")} %.`,
    steps: [
      "The end of the loop evicts its first keys.",
      "The next pass needs those keys, and misses.",
      "Each miss evicts a key that is needed soon.",
    ],
    times: Object.fromEntries([1, 2, 3].map((step) => [step, problem.operations(Site, "scan")[step - 1]?.to ?? 0])),
    why: "In a loop, the least recently used (LRU) key is the cached key that will be needed first.",
    fix: prose`A key replaces another only if it is read more often. The cached keys stay, and ${fix.metric("hit rate of scans")} % of reads hit.`,
    price: prose`The cache counts all reads, and the ${fix.parameter("keys") - fix.parameter("room")} keys that do not fit still miss.`,
  }),
  read: "Jiang and Zhang, LIRS: An Efficient Low Inter-reference Recency Set Replacement Policy (2002)",
}
