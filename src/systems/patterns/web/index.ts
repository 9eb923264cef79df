/** The definition of the `web` system: its designs, parameters, nodes and metrics. */
import { client, defineSystem, facts, labelFor, labels, loadMetrics, maximum, plural } from "#simulator/kit"
import { counterexamples } from "./counterexamples.ts"
import { invariants } from "./invariants.ts"
import {
  Arrived,
  backgroundLoad,
  clientTimeoutMillis,
  Database,
  Dequeued,
  database,
  PoolUsage,
  Server,
  Site,
  Speed,
  WorkerWait,
  webServer,
} from "./web-server.ts"

/** How long a request has waited for a worker, in whole milliseconds. It is 0 unless the request is for a static page. */
const pageWaits = facts(WorkerWait).map(({ request, millis }) => (request === "page" ? Math.round(millis) : 0))

export const web = defineSystem({
  name: "web",
  description: "A web server with a worker pool and a connection pool queries a database under heavy load.",
  parameters: {
    load: { description: "Request rate, in percent of the database's capacity", min: 10, max: 90, default: 60 },
    analytics: {
      description: "Extra database work for live analytics, in percent of a request's work",
      min: 0,
      max: 100,
      default: 0,
    },
  },
  designs: {
    pool: {
      description: "How does a request get a database connection?",
      values: {
        bounded: "A request waits at most 250 ms for one of 20 pooled connections, then fails.",
        "no-timeout": {
          description: "A request waits for one of 20 pooled connections, with no timeout.",
          breaks: ["checkouts-meet-their-deadline", "static-pages-stay-fast"],
        },
        "per-request": {
          description: "Each request opens its own connection, up to 500 in total.",
          breaks: ["connections-stay-within-the-pool", "static-pages-stay-fast", "recovers-after-faults"],
        },
        leaky: {
          description: "The pool of 20 leaks: a request returns its connection only if the query succeeds.",
          breaks: ["connections-are-returned"],
        },
      },
    },
    reports: {
      description: "Which workers run reports?",
      values: {
        bulkhead: "Reports run on a separate pool of workers (a bulkhead).",
        shared: {
          description: "Reports run on the same workers as customer requests.",
          breaks: ["customers-never-wait-for-reports", "static-pages-stay-fast"],
        },
      },
    },
    retry: {
      description: "What does a client do when a request fails?",
      values: {
        budget: "Clients retry within a retry budget of 10 % of first attempts.",
        "circuit-breaker":
          "Clients retry, but after 20 failures in a row a circuit breaker opens for 1 s and then allows one trial request.",
        immediate: {
          description: "Clients retry immediately, up to 3 times.",
          breaks: ["retries-stay-within-budget"],
        },
        backoff: {
          description: "Clients retry up to 3 times, with exponential backoff and jitter.",
          breaks: ["retries-stay-within-budget"],
        },
      },
    },
    analytics: {
      description: "What happens to live analytics under overload?",
      values: {
        degrade: {
          description: "The server skips analytics while all connections are busy (graceful degradation).",
        },
        always: {
          description: "The server always computes analytics, even while requests wait.",
          breaks: ["recovers-after-faults"],
        },
      },
    },
    database: {
      description: "How large is the database's machine?",
      values: {
        "8-cores": "The database has 8 cores (vertical scaling).",
        "4-cores": { description: "The database has only 4 cores.", breaks: ["recovers-after-faults"] },
      },
    },
    overload: {
      description: "How long may a request wait for a worker?",
      values: {
        shed: "The server sheds load: it rejects a request that has waited half the client's timeout.",
        queue: {
          description: "Requests wait for a worker in an unbounded queue.",
          breaks: ["no-work-after-client-timeout"],
        },
      },
    },
  },
  // Retries fill an unbounded queue, and then every request in it times out.
  pairs: [
    { values: { retry: "immediate", overload: "queue" }, breaks: ["recovers-after-faults"] },
    { values: { retry: "backoff", overload: "queue" }, breaks: ["recovers-after-faults"] },
  ],
  counterexamples,
  nodes: {
    server: webServer,
    db: database,
    users: backgroundLoad,
  },
  clients: 4,
  calls: Site,
  client: () => {
    const { page, buy, report } = client(Server, "server", { timeout: clientTimeoutMillis })
    return { page: (_, path) => page({ path }), buy: (_, order) => buy({ order }), report }
  },
  invariants,
  labels: [
    labels(
      Site,
      { report: ({ parts }) => `run a report in ${plural(parts, "part")}` },
      {
        buy: ({ number }) => `order number ${number}`,
        report: ({ jobs }) => `${plural(jobs, "job")} to run`,
      },
    ),
    labels(Server, { cohort: ({ size }) => plural(size, "request") }),
    labels(Database, { speed: ({ connections }) => plural(connections, "busy connection") }),
    labelFor(Speed, ({ speed }) => `${Math.round(100 * speed)} % of full speed`),
    labelFor(Arrived, ({ requests }) => `receives ${plural(requests, "request")}`),
    labelFor(Dequeued, ({ waited }) => `requests wait up to ${Math.round(waited)} ms for a worker`),
    labelFor(WorkerWait, ({ request, millis }) => `${request} waits ${Math.round(millis)} ms for a worker`),
    labelFor(
      PoolUsage,
      ({ busy, waited }) => `requests wait up to ${Math.round(waited)} ms for a connection, ${busy} busy`,
    ),
  ],
  metrics: {
    ...loadMetrics,
    "a page waited for": maximum(pageWaits, (millis) => millis, "ms"),
  },
  hasWork: true,
  tolerates: { drift: 100_000, jump: 10_000 },
})
