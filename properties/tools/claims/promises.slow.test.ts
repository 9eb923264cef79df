/**
 * The articles' promises of the form "when X happens, the system does Y", run on correct designs. A row asserts what clients saw while
 * its faults lasted, because a design that only waits for the faults to end can keep all its invariants.
 *
 * Two promises have no row, and their READMEs name them under "What is left out": `replication` starts no new replica after a
 * promotion, and the standby of `backup` never takes over.
 */
import { sumAll } from "effect/Number"
import { isTagged } from "effect/Predicate"
import { expect, it } from "vitest"
import { LessonRunner, readMetric } from "#lessons"
import { Kind } from "#simulator/kernel"
import { type Events, facts, responses, sliceResults, traceEntries } from "#simulator/kit"
import { collect, type Operation, type RunResult, run } from "#simulator/run"
import { scenarios } from "#systems"
import type { LessonMeasure } from "../../../src/lessons/lesson.ts"
import { Machine, Stopped } from "../../../src/systems/patterns/fleet/messages.ts"
import { Alerted } from "../../../src/systems/patterns/monitoring/collector.ts"
import { withoutStacks } from "../../systems/play.ts"
import { about, atLeast, atMost, type Expected, type Experiment, exactly } from "./claim.ts"

withoutStacks()

type Observation = readonly [LessonMeasure, Expected]

interface Setup extends Omit<Experiment, "measure"> {
  /** Calls at 10 s, which replace those of the script. */
  readonly calls?: readonly Operation["call"][]
}

/** The fault phase is extended by this many microseconds, so that a fault without a duration outlasts the last call. */
const extension = 5_000_000

const runOf = ({ calls, ...spec }: Setup): RunResult => {
  const { scenario, input } = new LessonRunner(scenarios).input({ title: "a promise", scenario: spec.scenario }, spec)
  const operations =
    calls?.map((call, nth) => ({ id: `o${nth + 1}`, client: "c1", at: 10_000_000, call })) ?? input.operations
  const [calmAt, until] = [input.calmAt + extension, input.until + extension]
  return run(scenario, { ...input, operations, calmAt, until }, { digest: false })
}

// Measures. Their times are in seconds.

/** The events between `from` and the end of the faults. */
const during = <A>(result: RunResult, stream: Events<A>, from = 0): readonly A[] =>
  collect(
    stream.filter((_, { time }) => time >= from * 1000 && time < result.input.calmAt / 1000),
    result,
  )

/** An empty sample gives NaN, which meets no expectation. */
const percentage = (part: number, all: number, what: string) => ({
  value: (100 * part) / all,
  text: `${part} of ${all} ${what}`,
})

/** Every call after `from` succeeds before the faults end. With `tag`, only calls of that kind count. */
const callsSucceed = ({ tag, from = 0 }: { readonly tag?: string; readonly from?: number } = {}): Observation => [
  (result) => {
    const succeeded = traceEntries(Kind.return).map(({ value }) => (value.outcome._tag === "ok" ? value.id : undefined))
    const ids = new Set(during(result, succeeded))
    // A slow client falls behind its script, and a call that it starts during the extension may have no time to finish.
    const started = traceEntries(Kind.call).map(({ value }, { time }) =>
      time * 1000 < result.input.calmAt - extension ? value : undefined,
    )
    const calls = during(result, started, from).filter(({ call }) => tag === undefined || isTagged(call, tag))
    return percentage(calls.filter(({ id }) => ids.has(id)).length, calls.length, "calls succeed")
  },
  exactly(100),
]

/** The percentage of a load generator's requests after `from` that succeed in time. */
const servedFrom = (from: number, expected = exactly(100)): Observation => [
  (result) => {
    const slices = during(result, sliceResults, from)
    return percentage(
      sumAll(slices.map(({ inTime }) => inTime)),
      sumAll(slices.map(({ first }) => first)),
      "requests succeed",
    )
  },
  expected,
]

const metric = (name: string, expected: Expected): Observation => [
  readMetric(name, (value) => `${name}: ${value}`),
  expected,
]

/** The number of events during the faults. */
const count = <A>(stream: Events<A>, what: string, expected: Expected): Observation => [
  (result) => {
    const { length } = during(result, stream)
    return { value: length, text: `${length} ${what}` }
  },
  expected,
]

const oneAlert = (server: string, health: string): Observation => {
  const alerts = facts(Alerted).filter((alert) => alert.server === server && alert.health === health)
  return count(alerts, `alerts call ${server} ${health}`, exactly(1))
}

const serversStop = (servers: number): Observation => count(facts(Stopped), "servers stop", exactly(servers))

/** After 2 minutes, every response of the fleet comes from this release. */
const usersGetRelease = (number: number): Observation => [
  (result) => {
    const releases = during(result, responses(Machine, "handle"), 120).flatMap((each) =>
      each.isOk ? each.response.release : [],
    )
    return percentage(
      releases.filter((each) => each === number).length,
      releases.length,
      `responses have release ${number}`,
    )
  },
  exactly(100),
]

// The promises

const balancer = { scenario: "balancer/dead-server", design: { health: "passive" } }
const replicas = { scenario: "replication/staleness", design: { read: "session", ack: "quorum" } }
const caches = { scenario: "cache-load/lost-node", design: { placement: "rendezvous" } }
const cdn = { scenario: "cdn/outage", design: { fallback: "cached" } }
const queue = { scenario: "queue/direct-call", design: { handoff: "queue" } }
const ring = { scenario: "ring/join-under-load" }

/** A fleet of 6 machines. A demand of 10 % needs 1 server, 30 % needs 2, and 60 % needs 4. */
const fleet = (demand: number, faults: string, ...calls: readonly Operation["call"][]): Setup => ({
  scenario: "fleet/storm",
  parameters: { demand },
  faults,
  calls,
})
const release = (failsPercent: number) => ({ _tag: "release", failsPercent })
const demand = (percent: number) => ({ _tag: "demand", percent })

type Row = readonly [promise: string, Setup, Observation, ...Observation[]]

const promises: readonly Row[] = [
  // Load balancing
  ["A server crashes, and the balancer reroutes", { ...balancer, faults: "crash:server1@5s" }, callsSucceed()],
  [
    "A server returns, and gets requests again",
    { ...balancer, parameters: { servers: 2 }, faults: "crash:server1@5s+5s,crash:server2@22s" },
    callsSucceed(),
  ],
  ["A balancer crashes, and the other takes over", { ...balancer, faults: "crash:balancer1@5s" }, callsSucceed()],
  [
    "Sessions survive a crash",
    { scenario: "balancer/lost-session", design: { cart: "versioned" }, faults: "crash:server1@2s" },
    callsSucceed(),
    metric("carts that lack an item", exactly(0)),
  ],

  // Replication and backups
  ["The primary crashes, and a replica is promoted", { ...replicas, faults: "crash:n1@2s" }, callsSucceed()],
  [
    "A replica crashes, and others serve its reads",
    { ...replicas, faults: "crash:n2@2s" },
    callsSucceed({ tag: "read" }),
  ],
  [
    "All replicas crash, and the primary serves reads",
    { ...replicas, faults: "crash:n2@2s,crash:n3@2s" },
    callsSucceed({ tag: "read" }),
  ],
  [
    "A lost disk is restored",
    { scenario: "backup/storm", faults: "wipe:primary@20s+500ms" },
    callsSucceed({ from: 22 }),
    metric("transactions before the last restart", exactly(10)),
    metric("transactions after the last restart", exactly(10)),
  ],

  // Caches
  [
    "All caches crash, and the database serves",
    { scenario: "cache/storm", faults: "crash:cache1@500ms,crash:cache2@500ms" },
    callsSucceed(),
  ],
  ["One of many caches crashes, and the others take its keys", caches, servedFrom(10, atLeast(99.9))],
  [
    "The only cache crashes, and the database is overloaded",
    { ...caches, parameters: { caches: 1 } },
    servedFrom(10, atMost(60)),
  ],
  [
    "A cache is warm after a restart",
    { scenario: "cache-load/cold-restart", design: { overload: "shed", late: "store", restart: "warm" } },
    servedFrom(10, atLeast(99.9)),
  ],
  [
    "The second request hits the edge",
    { scenario: "cdn/cold-edge" },
    metric("image from a cold edge", atLeast(150)),
    metric("image from a warm edge", atMost(30)),
  ],
  [
    "The CDN is down, and the origin serves",
    { ...cdn, faults: "crash:edge1@5s,crash:edge2@5s,crash:edge3@5s,crash:edge4@5s" },
    callsSucceed(),
  ],
  ...["origin1", "origin2"].map(
    (origin): Row => [
      `A second origin takes over from ${origin}`,
      { ...cdn, parameters: { ttl: 1000 }, faults: `crash:${origin}@5s` },
      callsSucceed(),
    ],
  ),

  // Regions
  [
    "A region is down, and its users move",
    { scenario: "geodns/drill", faults: "power:us-east@20s" },
    callsSucceed({ from: 40 }),
    metric("users who reached another region", exactly(8)),
    metric("outage, longest", atMost(20)),
  ],
  [
    "A user's profile is in the next region",
    { scenario: "geodns/stale-profile", design: { session: "token" }, faults: "power:us-east@6s" },
    callsSucceed({ from: 7 }),
    metric("changes lost", exactly(0)),
  ],
  [
    "The whole architecture survives the loss of a region",
    { scenario: "cluster/region-lost", faults: "power:us-east@3s" },
    callsSucceed(),
  ],
  ...["g1", "p1", "s1a", "b1", "m1", "ns1"].map(
    (node): Row => [
      `The whole architecture survives the loss of a node of each tier: ${node}`,
      { scenario: "cluster/region-lost", faults: `crash:${node}@3s` },
      callsSucceed(),
    ],
  ),

  // Queues
  [
    "A worker crashes, and its message is retried",
    { scenario: "queue/uploads", faults: "crash:w1@10s" },
    callsSucceed(),
    metric("tries", exactly(1001)),
  ],
  [
    "All workers are down, and the backlog waits",
    { ...queue, faults: "crash:w1@500ms+5s,crash:w2@500ms+5s" },
    callsSucceed(),
    metric("publish p99", atMost(500)),
    metric("drained after", about(6000, 2000)),
  ],
  [
    "A broker crashes, and the queue continues",
    { ...queue, faults: "crash:b1@1s" },
    callsSucceed(),
    metric("end-to-end latency p99", atMost(2000)),
  ],
  [
    "Every service gets each order",
    { scenario: "queue/competing-consumers", design: { fanout: "queue-per-group" } },
    callsSucceed(),
    metric("tries", exactly(4 * 80)),
  ],
  [
    "The buffer takes writes while the database is down",
    { scenario: "list/storm", faults: "crash:db@500ms" },
    callsSucceed({ tag: "push" }),
    metric("stored", exactly(30)),
  ],

  // Shards
  ["A shard is added under load", ring, callsSucceed(), metric("4 to 5: keys moved", about(20, 5))],
  [
    "A shard's primary crashes, and a replica takes over",
    { ...ring, parameters: { replicas: 3 }, faults: "crash:s1a@300ms" },
    callsSucceed(),
  ],
  ["The directory is not a single point of failure", { ...ring, faults: "crash:m1@300ms" }, callsSucceed()],
  [
    "A cache protects a hot shard",
    { scenario: "ring/hot-key", design: { hot: "cache" } },
    callsSucceed(),
    metric("crowd p99", atMost(150)),
  ],

  // Isolation of workloads
  [
    "Analytics do not slow payments",
    { scenario: "projection/report-on-oltp", design: { report: "sink" } },
    callsSucceed(),
    metric("add p99", atMost(25)),
  ],
  [
    "A report does not block pages",
    { scenario: "web/heavy-report", design: { reports: "bulkhead" } },
    callsSucceed(),
    metric("page p99", atMost(10)),
  ],
  [
    "A full pool does not block static pages",
    { scenario: "web/slow-query", design: { pool: "bounded", overload: "shed" }, faults: "crash:db@2s" },
    callsSucceed(),
    metric("page p99", atMost(10)),
  ],
  [
    "A migration runs online",
    { scenario: "schema-migration/storm", faults: "none" },
    callsSucceed(),
    metric("backfilled", atLeast(1)),
  ],

  // Alerts
  [
    "A crashed server fires an alert",
    { scenario: "monitoring/storm", faults: "crash:server2@1m" },
    oneAlert("server2", "unreachable"),
  ],
  [
    "High latency fires an alert",
    { scenario: "monitoring/storm", faults: "slow:server1=30x@1m" },
    oneAlert("server1", "slow"),
  ],
  [
    "A high error rate fires an alert",
    { scenario: "monitoring/storm", faults: "cut:server1->server2@1m" },
    oneAlert("server1", "failing"),
  ],

  // Self-healing, deploys and autoscaling
  ["A crashed server is replaced", fleet(10, "crash:machine1@10s"), servedFrom(45)],
  [
    "An unreachable server is replaced, and stops when it returns",
    fleet(10, "isolate:machine1@10s+2m"),
    servedFrom(45),
    serversStop(1),
  ],
  [
    "A server that fails its health check is replaced by a healthy one",
    fleet(10, "cut:machine1->database@10s"),
    servedFrom(45),
  ],
  ["A machine that is down gets no requests", fleet(10, "crash:machine6@10s"), servedFrom(0)],
  ["A deploy has no downtime", fleet(10, "none", release(0)), servedFrom(0), usersGetRelease(2)],
  [
    "A deploy finishes while a machine is down",
    fleet(30, "crash:machine6@5s", release(0)),
    servedFrom(0),
    usersGetRelease(2),
  ],
  ["A bad release is rolled back", fleet(60, "none", release(50)), servedFrom(0, atLeast(99)), usersGetRelease(1)],
  [
    "A bad release is rolled back after the last good server crashes",
    fleet(10, "crash:machine1@20s", release(50)),
    servedFrom(60),
    usersGetRelease(1),
  ],
  ["Load rises, and new servers take it", fleet(10, "none", demand(80)), servedFrom(45)],
  ["Load falls, and servers stop", fleet(60, "none", demand(10)), servedFrom(0), serversStop(3)],
  [
    "Load falls, and servers stop while a machine is down",
    fleet(60, "crash:machine6@5s", demand(10)),
    servedFrom(0),
    serversStop(3),
  ],
  // One server would need 260 s for these images.
  [
    "A backlog adds workers, which stop afterwards",
    fleet(10, "none", { _tag: "upload", images: 65 }),
    metric("last image converted", atMost(170)),
    serversStop(1),
  ],
]

for (const [promise, setup, ...observations] of promises)
  it(promise, () => {
    const result = runOf(setup)
    for (const [measure, expected] of observations) {
      const { value, text } = measure(result)
      expect.soft(expected.isMet(value), `${text}, but the promise needs ${expected.text}`).toBe(true)
    }
  })
