/** The explanation cards of the `cache-eviction` scenarios. */
import { calls, facts, merge, starts, successes } from "#simulator/kit"
import { type CardSpec, chart, logs, mark, prose, type Recording, required, type Sample } from "#simulator/run"
import { Lookups, Site } from "./nodes.ts"

/** The number of popular and of other entries after each request. The popular keys are the lowest ones that would fit. */
const entriesOf = (run: Recording) => {
  const room = run.parameter("room")
  const empty = { popular: 0, rare: 0 }
  const changes = merge(
    facts(Lookups),
    starts.map((_, { node }) => (node === "cache" ? null : undefined)),
  )
  return run.events(
    changes.scan(empty, (before, lookups) => {
      if (lookups === null) return empty
      const counts = { ...before }
      const kindOf = (key: number) => (key < room ? "popular" : "rare")
      for (const [nth, result] of lookups.results.entries()) {
        if (typeof result === "number") counts[kindOf(result)]--
        if (typeof result === "number" || result === "added") counts[kindOf(lookups.keys[nth] as number)]++
      }
      return counts
    }),
  )
}

const hitRates = (tag: "browse" | "scan") =>
  successes(Site, tag).map(({ response }) => (100 * response.hits) / response.requests)
const mean = (samples: readonly Sample[]) => samples.reduce((sum, { value }) => sum + value, 0) / (samples.length || 1)
/** A scan starts at this interval, in seconds. An average over it hides which keys the scan is reading. */
const scanInterval = 0.06
const smoothed = (samples: readonly Sample[]) => (time: number) =>
  mean(samples.filter(({ at }) => time - scanInterval < at && at <= time))

const headings = ["Evict the least recently used", "Admit by frequency (TinyLFU)"] as const

export const scanPollution: CardSpec = {
  concept: "Cache pollution",
  hook: "a scan evicts the popular keys",
  headings,
  prefer: "evict=tinylfu",
  views: (run) => {
    const [to, scan] = [1, run.first(calls(Site, "scan")).at]
    const entries = entriesOf(run).filter(({ at }) => at <= to)
    const levelOf = (kind: "popular" | "rare") => smoothed(entries.map(({ at, value }) => ({ at, value: value[kind] })))
    const frame = { from: 0.1, to: 0.9, bands: [{ from: scan, to, label: "scans" }] }
    return [
      chart(
        { ...frame, title: "entries in the cache", pins: { 1: scan, 2: scan + 0.2 } },
        { label: prose`top ${run.parameter("room")} keys`, tone: "ok", level: levelOf("popular") },
        { label: "rarely read keys", tone: "bad", level: levelOf("rare") },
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
  views: (run) => {
    const [keys, room] = [run.parameter("keys"), run.parameter("room")]
    const reads = run
      .events(facts(Lookups))
      .flatMap(({ value }) => value.results.map((result, nth) => ({ key: value.keys[nth], result })))
      .slice(0, 2 * keys)
    const cell = (label: string, tone: "plain" | "ok" | "bad" | "warn") => ({ label, tone, isCommitted: true })
    const readsFrom = (first: number, title: string, steps: { readonly result?: number; readonly evicts?: number }) =>
      logs({ title, first, columns: 4 }, [
        { name: "reads key", role: "", entries: reads.map(({ key }) => `${key}`) },
        {
          name: "result",
          role: mark("", "plain", steps.result),
          entries: reads.map(({ result }) => (result === "hit" ? cell("hit", "ok") : cell("miss", "bad"))),
        },
        {
          name: "evicts key",
          role: mark("", "plain", steps.evicts),
          entries: reads.map(({ result }) => (typeof result === "number" ? cell(`${result}`, "warn") : null)),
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
    times: Object.fromEntries(
      [1, 2, 3].map((step) => [step, required(problem.operations(Site, "scan")[step - 1], `scan ${step}`).to]),
    ),
    why: "In a loop, the least recently used (LRU) key is the cached key that will be needed first.",
    fix: prose`A key replaces another only if it is read more often. The cached keys stay, and ${fix.metric("hit rate of scans")} % of reads hit.`,
    price: prose`The cache counts all reads, and the ${fix.parameter("keys") - fix.parameter("room")} keys that do not fit still miss.`,
  }),
  read: "Jiang and Zhang, LIRS: An Efficient Low Inter-reference Recency Set Replacement Policy (2002)",
}
