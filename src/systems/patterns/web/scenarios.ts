/** The scenarios of the `web` system. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import * as cards from "./cards.ts"
import { web } from "./index.ts"

/** A request for a static page every 500 ms. */
const pages = (times: number) => every(500, times, (at, nth) => ({ at, client: 1 + (nth % 4), call: { _tag: "page" } }))

/** Random runs keep the scenario's load. */
const common = { system: web, storm: { parameters: [] } } as const

/**
 * Queries that take 100 ms instead of 5 ms exhaust the connection pool and then the worker pool, which also blocks
 * static pages.
 */
const slowQuery = defineScenario({
  ...common,
  name: "web/slow-query",
  summary: "Pool exhaustion: queries take 100 ms instead of 5 ms, and even static pages wait for seconds.",
  design: { pool: "no-timeout", overload: "queue" },
  parameters: { load: 63 },
  expects: "violated",
  about: ["checkouts-meet-their-deadline", "static-pages-stay-fast"],
  opening: {
    at: 1900,
    question: "db gets slower. Do static pages, which never query it, stay fast?",
    selects: "db",
  },
  card: cards.slowQuery,
  script: { calls: [pages(44)], faults: "slow-cpu:db=8x@2s+20s", calmAt: 22_000, until: 50_000 },
})

/**
 * Each request opens its own connection. After a pause, all of them contend for 8 cores, and throughput never
 * recovers.
 */
const tooManyConnections = defineScenario({
  ...common,
  name: "web/too-many-connections",
  summary: "No connection pool: the database pauses for 1 s, and 500 connections keep it from catching up.",
  design: { pool: "per-request" },
  parameters: { load: 63 },
  expects: "violated",
  about: ["connections-stay-within-the-pool", "recovers-after-faults"],
  opening: { at: 4900, question: "db pauses for 1 s. Does it catch up afterwards?", selects: "db" },
  card: cards.tooManyConnections,
  script: { calls: [pages(12)], faults: "pause:db@5s+1s", calmAt: 6000, until: 40_000 },
})

/** A failed query never returns its connection. After 20 failures the pool is empty, and only a restart helps. */
const leakedConnections = defineScenario({
  ...common,
  name: "web/leaked-connections",
  summary: "Connection leak: the network drops responses for 5 s, and each failed query keeps its connection.",
  design: { pool: "leaky" },
  expects: "violated",
  about: ["connections-are-returned"],
  opening: {
    at: 1900,
    question: "Responses from db will be lost. Does server get its connections back?",
    selects: "db",
  },
  card: cards.leakedConnections,
  script: {
    calls: [every(100, 100, (at, nth) => ({ at, client: 1 + (nth % 4), call: { _tag: "buy" } }))],
    faults: "loss:db->server=50%@2s+5s",
    calmAt: 10_000,
    until: 40_000,
  },
})

/**
 * A metastable failure: clients retry after a timeout, and the retries alone exceed the capacity, so the site stays
 * down after the fault has ended.
 */
const retryStorm = defineScenario({
  ...common,
  name: "web/retry-storm",
  summary: "Retry storm: the database is 3× slower for 10 s, and retries keep the site down afterwards.",
  design: { retry: "immediate", overload: "queue" },
  parameters: { load: 70 },
  expects: "violated",
  about: ["recovers-after-faults"],
  opening: { at: 9900, question: "db will be slow for 10 s. Does the site recover afterwards?", selects: "db" },
  card: cards.retryStorm,
  script: { calls: [pages(40)], faults: "slow-cpu:db=3x@10s+10s", calmAt: 20_000, until: 60_000 },
})

/** A report occupies the workers that all other requests need. */
const heavyReport = defineScenario({
  ...common,
  name: "web/heavy-report",
  summary: "Missing bulkhead: a report occupies every worker for 10 s, and customers wait.",
  design: { reports: "shared" },
  expects: "violated",
  about: ["customers-never-wait-for-reports"],
  opening: {
    at: 4900,
    question: "A big report runs on the shop's server. Can customers still buy?",
    selects: "server",
  },
  card: cards.heavyReport,
  script: {
    calls: [pages(40), { at: 5000, client: 1, call: { _tag: "report", parts: 500, millis: 10_000 } }],
    calmAt: 20_000,
    until: 50_000,
  },
})

/**
 * Graceful degradation decides in advance which work to drop, such as live analytics. Without it, overload fails
 * arbitrary requests.
 */
const liveAnalytics = defineScenario({
  ...common,
  name: "web/live-analytics",
  summary: "Overload: every request also feeds live analytics, and the total exceeds the database's capacity.",
  design: { analytics: "always" },
  parameters: { load: 80, analytics: 80 },
  expects: "violated",
  about: ["recovers-after-faults"],
  opening: { at: 100, question: "Live analytics raise db's load to 144 %. Do customers notice?", selects: "db" },
  card: cards.liveAnalytics,
  script: { calls: [pages(16)], calmAt: 8000, until: 32_000 },
})

/** Vertical scaling needs no change to the code, but leaves one machine. */
const biggerServer = defineScenario({
  ...common,
  name: "web/bigger-server",
  summary: "Vertical scaling: the load has outgrown a database with 4 cores.",
  design: { database: "4-cores" },
  parameters: { load: 80 },
  expects: "violated",
  about: ["recovers-after-faults"],
  opening: { at: 100, question: "db has 4 cores. Can it serve the load?", selects: "db" },
  card: cards.biggerServer,
  script: { calls: [pages(16)], calmAt: 8000, until: 32_000 },
})

/** Random faults against the correct web server. The matrix uses this scenario. */
const webStorm = defineScenario({
  system: web,
  summary: "A busy web server runs under random faults.",
  script: {
    calls: [
      pages(16),
      { at: 500, client: 1, call: { _tag: "buy" } },
      { at: 1000, client: 2, call: { _tag: "report", parts: 400, millis: 2000 } },
      { at: 3000, client: 3, call: { _tag: "buy" } },
    ],
    faults: "slow-cpu:db=10x@1s+2s,pause:server@4s+300ms,loss:*->*=10%@5s+1s",
    calmAt: 8000,
    until: 30_000,
  },
  storm: { operations: 200, settleMillis: 21_000 },
})

export const scenarios: readonly Scenario[] = [
  slowQuery,
  tooManyConnections,
  leakedConnections,
  retryStorm,
  heavyReport,
  liveAnalytics,
  biggerServer,
  webStorm,
]
