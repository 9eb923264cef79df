/** The explanation cards of the `cache-load` scenarios. */
import { sumAll } from "effect/Number"
import { exits, facts, sliceResults } from "#simulator/kit"
import { type CardSpec, chart, logs, mark, prose, type Recording, requestLayers } from "#simulator/run"
import { clientTimeoutMillis, databaseCapacity, Lookups, Placement, QueueDelay } from "./cache-tier.ts"

/** The requests by where they end: at the database, at a query that is already in flight, or at the cache. */
const lookupLayers = (run: Recording) => {
  const rate = (count: (batch: typeof Lookups.Type) => number) => run.events(facts(Lookups).map(count))
  return [
    { label: "query the database", tone: "bad", rate: rate(({ queries }) => queries) },
    { label: "share a query", tone: "info", rate: rate(({ requests, hits, queries }) => requests - hits - queries) },
    { label: "hit the cache", tone: "ok", rate: rate(({ hits }) => hits) },
  ] as const
}

const requests = { title: "requests per second", limit: { value: databaseCapacity, label: "database capacity" } }
const queueSeconds = facts(QueueDelay).map(({ millis }) => millis / 1000)
const timeoutSeconds = clientTimeoutMillis / 1000

export const coldRestart: CardSpec = {
  concept: "Cold cache",
  hook: "a restart becomes a metastable failure",
  headings: ["Queries wait without a limit", "The database sheds load"],
  prefer: "overload=shed",
  views: (run, { problem }) => {
    const frame = { from: 1, to: 60, every: 1 }
    const late = problem.first(queueSeconds.filter((seconds) => seconds > timeoutSeconds)).at
    return [
      chart(
        { ...frame, title: "requests per second, by outcome", pins: { 1: problem.first(exits).at, 2: late, 3: 45 } },
        ...requestLayers(run, run.uses("overload=shed") ? "are rejected" : "time out"),
      ),
      chart({ ...requests, ...frame }, ...lookupLayers(run)),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`No. Its hit rate falls from ${problem.metric("hits before 10 s")} % to ${problem.metric("hits from 75 s on")} %.`,
    steps: [
      "The empty cache sends its load to the database.",
      prose`Queries wait longer than the ${timeoutSeconds} s timeout.`,
      "Late results are discarded, and entries expire.",
    ],
    why: "Only a timely result fills the cache, and only a full cache lets results arrive in time.",
    fix: prose`Reject queries that have waited ${clientTimeoutMillis / 2} ms. The rest finish in time, and the hit rate returns to ${fix.metric("hits from 75 s on")} %.`,
    price: prose`${sumAll(fix.events(sliceResults).map(({ value }) => value.first - value.inTime))} requests fail while the cache warms up.`,
  }),
  read: "Bronson et al., Metastable Failures in Distributed Systems (2021)",
}

/** The owners of the sampled keys before and after the crash, and the percentage of keys that move. */
const movesOf = (run: Recording) => {
  const crash = run.first(exits)
  const [before, after] = [run.first(facts(Placement)).value, run.first(facts(Placement), crash.at).value]
  const moved = after.owners.filter((owner, key) => owner !== before.owners[key])
  return { crash, before, after, percent: (100 * moved.length) / after.owners.length }
}

export const lostNode: CardSpec = {
  concept: "Consistent hashing",
  hook: "one node fails, and most keys move",
  headings: ["Node = hash modulo node count", "Rendezvous hashing"],
  views: (run) => {
    const { crash, before, after } = movesOf(run)
    const entry = (owner: string, key: number) => {
      const previous = before.owners[key]
      const toneOfMove = previous === crash.node ? "warn" : "bad"
      const tone = owner === previous ? "plain" : toneOfMove
      return { label: owner.replace("cache", ""), tone, isCommitted: true } as const
    }
    return [
      logs({ title: "the node that owns each of 5 keys", columns: 5 }, [
        { name: "before", role: "all are up", entries: before.owners.map(entry) },
        { name: "after", role: mark("one is down", "plain", 1), entries: after.owners.map(entry) },
      ]),
      chart(
        { ...requests, from: 5, to: 25, every: 0.5, bands: run.bands("node 1 is down"), pins: { 2: crash.at + 1 } },
        ...lookupLayers(run),
      ),
    ]
  },
  text: (problem, fix) => {
    const { before, after, percent } = movesOf(problem)
    return {
      answer: prose`No: ${percent} % of sampled keys move.`,
      steps: [
        prose`Node 1 fails, so modulo ${before.alive.length} becomes modulo ${after.alive.length}.`,
        prose`Moved keys miss. Hits fall from ${problem.metric("hits before 10 s")} % to ${problem.metric("hits until 12 s")} %.`,
      ],
      times: { 1: movesOf(problem).crash.at },
      why: "The node of every key depends on the number of nodes, so keys also move between healthy nodes.",
      fix: prose`Each key picks the node with the highest hash of key and node. Only node 1's keys move (${movesOf(fix).percent} %), and ${fix.metric("hits until 12 s")} % of requests hit.`,
      price: prose`A lookup computes ${before.alive.length} hashes instead of 1.`,
    }
  },
  read: "Thaler and Ravishankar, Using Name-Based Mappings to Increase Hit Rates (1998)",
}

/** The requests that miss until the new key is cached, and their queries. */
const stampedeOf = (run: Recording) => {
  const batches = run.events(facts(Lookups).filter(({ hits }) => hits === 0))
  const total = (field: "requests" | "queries") => sumAll(batches.map(({ value }) => value[field]))
  return {
    from: batches[0]?.at ?? 0,
    to: batches.at(-1)?.at ?? 0,
    misses: total("requests"),
    queries: total("queries"),
  }
}

export const stampede: CardSpec = {
  concept: "Cache stampede",
  hook: "many misses, one query",
  headings: ["Misses share a query", "Each miss sends a query"],
  change: "miss=each",
  views: (run, { problem }) => {
    const { from, to } = stampedeOf(problem)
    return [
      chart(
        { ...requests, from: 9.8, to: 10.5, every: 0.05, pins: { 1: from, 2: to, 3: to + 0.1 } },
        ...lookupLayers(run),
      ),
    ]
  },
  text: (shared, each) => {
    const longestWait = (run: Recording) => 1000 * Math.max(...run.events(queueSeconds).map(({ value }) => value))
    return {
      answer: prose`${stampedeOf(shared).queries}, for ${stampedeOf(shared).misses} misses.`,
      steps: [
        "The first miss starts a database query.",
        "The other misses wait for the same query.",
        "Its result is cached, and all requests hit.",
      ],
      why: "The server tracks its queries in flight by key, and starts no second one (single flight).",
      fix: prose`Without single flight, the database gets the same query ${stampedeOf(each).queries} times before the first result is cached.`,
      price: prose`Queries wait up to ${longestWait(each)} ms for the database, instead of ${longestWait(shared)} ms.`,
    }
  },
  read: "Nishtala et al., Scaling Memcache at Facebook (2013)",
}
