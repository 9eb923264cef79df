/** The 5 source articles, and those of their claims that a run can test. */

import { readMetric } from "#lessons"
import { formatInteger } from "#simulator/text"
import { type Article, about, atLeast, atMost, type Claim, exactly } from "./claim.ts"

/** Measures a metric, and puts its value in front of a text. */
const counted = (name: string, text: string) => readMetric(name, (value) => `${formatInteger(value)} ${text}`)
/** Measures a metric that is a percentage. */
const percent = (name: string, text: string) => readMetric(name, (value) => `${Math.round(value)} % ${text}`)

const ownStaleReads = percent("stale reads of one's own write", "of the writer's reads are stale")
const pageWait = counted("a page waited for", "ms is the longest that a page waits for a worker")
const paymentLatency = readMetric("add p99", (millis) => `a payment takes ${Math.round(millis)} ms (p99)`)
const emptyCarts = counted("carts that lack an item", "of 100 reads find the cart empty")
const keysMoved = (metric: string) => percent(metric, "of the keys move")

const firstArchitecture: readonly Claim[] = [
  {
    section: "Symptom 3: deploys cause outages",
    claims: "If 2 instances are deployed one at a time, only the few requests in flight are affected.",
    measure: counted("errors", "requests fail"),
    expects: atMost(10),
    asStated: { scenario: "fleet/no-headroom", parameters: { demand: 40, least: 2 } },
    variation: { when: "each instance is 60 % busy", scenario: "fleet/no-headroom" },
    verdict: "imprecise",
    because: "While one instance restarts, the other must have the capacity for the whole load.",
  },
  {
    section: "Symptom 5: one slow endpoint blocks the rest",
    claims: "Customer requests queue behind a heavy report that uses the same process and pools.",
    measure: pageWait,
    expects: atLeast(100),
    asStated: { scenario: "web/heavy-report" },
    verdict: "right",
    because: "The report occupies every worker, so a page waits until the server rejects it.",
  },
]

const postMortem: readonly Claim[] = [
  {
    section: "Lock Contention",
    claims: "Processes that update the same row of statistics block each other.",
    measure: counted("longest queue for a row", "updates wait for one row at the peak"),
    expects: atLeast(1),
    asStated: { scenario: "row-locks/hot-counter" },
    verdict: "right",
    because: "Each update holds the row's lock until it commits, so the others queue.",
  },
  {
    section: "The Weekend From Hell",
    claims: "While the replicas lag behind the primary, a failover would lose data.",
    measure: counted("RPO", "acknowledged writes are lost"),
    expects: atLeast(1),
    asStated: { scenario: "replication/lost-write", faults: "crash:n1@3s" },
    verdict: "right",
    because: "The promoted replica has not received the primary's last writes.",
  },
]

const scalingData: readonly Claim[] = [
  {
    section: "Stage 1: Single Primary Database",
    claims: "A report that runs on the production database slows down the application.",
    measure: paymentLatency,
    expects: atLeast(50),
    asStated: { scenario: "projection/report-on-oltp" },
    verdict: "right",
    because: "Payments queue behind the report for the CPU.",
  },
  {
    section: "Stage 2: Read Replicas",
    claims: "Users see their own recent writes if those reads are routed to the primary.",
    measure: ownStaleReads,
    expects: exactly(0),
    asStated: { scenario: "replication/staleness", design: { read: "primary" } },
    verdict: "right",
    because: "The replicas lag by 40 ms, but the primary has every write that it has acknowledged.",
  },
  {
    section: "Stage 3: Caching Layers",
    claims:
      "If a write goes to the database and invalidates or updates the cache simultaneously, the next read is fresh.",
    measure: counted("stale entries", "of 6 cache entries stay stale"),
    expects: exactly(0),
    asStated: { scenario: "cache/dual-write", faults: "none" },
    variation: {
      when: "2 writes of one row overlap, and the 2 steps of one are 40 to 80 ms apart",
      scenario: "cache/dual-write",
    },
    verdict: "imprecise",
    because: "Two stores cannot be written simultaneously, so concurrent writes can reach them in opposite orders.",
  },
]

const scalingTheDatabase: readonly Claim[] = [
  {
    section: "Read replicas",
    claims: "With asynchronous replicas, a user who reloads right after a write can see the old data.",
    measure: ownStaleReads,
    expects: atLeast(1),
    asStated: { scenario: "replication/staleness" },
    verdict: "right",
    because: "Each reload comes 20 ms after the write, and the replicas lag by 40 ms.",
  },
  {
    section: "How to debug & inspect it",
    claims: "Synchronous replication fixes stale reads right after a write.",
    measure: ownStaleReads,
    expects: exactly(0),
    asStated: { scenario: "replication/staleness", design: { ack: "applied" } },
    variation: {
      when: "the primary waits only until replicas have stored the write",
      scenario: "replication/staleness",
      design: { ack: "all" },
    },
    verdict: "imprecise",
    because: "A replica serves a write once it has applied it, which is later than storing it.",
  },
  {
    section: "How to debug & inspect it",
    claims:
      "In a healthy cluster, reading from the primary for 2 s after a write almost always shows users their own writes.",
    measure: ownStaleReads,
    expects: exactly(0),
    asStated: { scenario: "replication/read-your-writes", faults: "none" },
    verdict: "right",
    because: "The client reads from a replica after the 2 s, and a healthy replica has the write long before that.",
  },
  {
    section: "Quick check",
    claims: "A node that joins a consistent-hash ring of N nodes takes about 1/(N+1) of the keys, on average.",
    measure: keysMoved("keys moved"),
    expects: about(20, 3),
    asStated: { scenario: "ring/join-under-load" },
    verdict: "right",
    because: "A fifth shard joins 4 others, and only the keys that it now owns move.",
  },
  {
    section: "Quick check",
    claims: "When slow queries exhaust the connection pool, even requests that need no database have to wait.",
    measure: pageWait,
    expects: atLeast(1000),
    asStated: { scenario: "web/slow-query" },
    verdict: "right",
    because: "Requests that wait for a connection hold all workers, so static pages find none.",
  },
  {
    section: "Quick check",
    claims: "A short checkout timeout, with load shedding, stops pool exhaustion from cascading.",
    measure: pageWait,
    expects: atMost(200),
    asStated: { scenario: "web/slow-query", design: { pool: "bounded", overload: "shed" } },
    verdict: "right",
    because: "The queries are just as slow, but a request frees its worker after 250 ms.",
  },
]

/** One outage of us-east. Probes come every 2 s and the TTL is 10 s, which favours the article. */
const powerOutage = { scenario: "geodns/drill", faults: "power:us-east@20s+60s" }
const serverCrash = { scenario: "balancer/lost-session", faults: "crash:server1@2s+1s" }

const manyDataCenters: readonly Claim[] = [
  {
    section: "Stateful Architecture",
    claims: "A session that is stored on one web server is missing when the next request goes to another.",
    measure: emptyCarts,
    expects: atLeast(1),
    asStated: { scenario: "balancer/lost-session" },
    verdict: "right",
    because: "The load balancer alternates between 2 servers, and only one has the session.",
  },
  {
    section: "Stateful Architecture",
    claims: "With sticky sessions, the users of a server that crashes lose their sessions.",
    measure: emptyCarts,
    expects: atLeast(1),
    asStated: { ...serverCrash, design: { cart: "sticky" } },
    verdict: "right",
    because: "The only copy of the session was in the memory of the crashed server.",
  },
  {
    section: "Benefits of Stateless Architecture",
    claims: "If sessions are in a shared store, the crash of a web server loses none.",
    measure: emptyCarts,
    expects: exactly(0),
    asStated: { ...serverCrash, design: { cart: "versioned" } },
    verdict: "right",
    because: "The other server reads the same session from the store.",
  },
  {
    section: "GeoDNS",
    claims: "GeoDNS detects where a user is, and returns the address of the nearest data center.",
    measure: percent("traffic to us-east", "of the traffic goes to us-east, which is nearest for 40 %"),
    expects: about(40, 1),
    asStated: { scenario: "geodns/flapping", faults: "none" },
    variation: {
      when: "resolvers do not pass on the user's subnet",
      scenario: "geodns/flapping",
      faults: "none",
      design: { locate: "resolver" },
      measure: percent("traffic to us-east", "goes there"),
    },
    verdict: "imprecise",
    because: "A name server sees the user's resolver, which can be far from the user.",
  },
  {
    section: "Disaster Recovery and Failover",
    claims: "When US-East loses power and GeoDNS fails over, its users experience no downtime.",
    measure: readMetric(
      "outage, mean",
      (seconds) => `its users get no response for ${Math.round(seconds)} s on average`,
    ),
    expects: exactly(0),
    asStated: powerOutage,
    verdict: "wrong",
    because: "Users keep the old address until health checks fail and their cached record expires.",
  },
  {
    section: "Resharding Data",
    claims: "Going from 4 shards to 8 moves about 75 % of the data with modulo hashing.",
    measure: keysMoved("4 to 8: keys moved"),
    expects: about(75, 10),
    asStated: { scenario: "ring/four-to-eight" },
    verdict: "wrong",
    because: "Doubling splits each shard in 2, so half of the keys stay where they are.",
  },
  {
    section: "Resharding Data",
    claims: "Going from 4 shards to 8 moves only about 25 % of the data with consistent hashing.",
    measure: keysMoved("4 to 8: keys moved"),
    expects: about(25, 10),
    asStated: { scenario: "ring/four-to-eight", design: { placement: "ring" } },
    verdict: "wrong",
    because: "The 4 new shards start empty, and must get half of the keys for an even distribution.",
  },
]

export const articles: readonly Article[] = [
  { title: "When the first architecture stops being enough", claims: firstArchitecture },
  { title: "Why Architecture Matters", claims: postMortem },
  { title: "Scaling Data", claims: scalingData },
  { title: "Scaling the database", claims: scalingTheDatabase },
  { title: "Scaling from Single Server to Multi-Data Center Architecture", claims: manyDataCenters },
]
