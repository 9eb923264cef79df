/**
 * A web server and its database, and more requests than they can answer (001:57–73, 003:92, 000:79–87).
 *
 * Guarantees: a page that needs no database is fast, whatever the database does; once the faults are over, requests are answered in
 * time again.
 * Does not guarantee: that a request is answered. Whoever could not be answered in time is refused at once.
 * Breaks when: anybody waits without a limit, for a worker (`overload=queue`) or a connection (`pool=patient`); everybody
 * who fails asks again (`retry=…`); those who take long use what others need (`reports=shared`); or nothing is given up for what
 * matters more (`analytics=always`).
 */
import {
  type At,
  always,
  bounded,
  Course,
  client,
  defineSystem,
  ends,
  eventually,
  everything,
  facts,
  latest,
  loadFigures,
  recoversUnderLoad,
  retriesStayWithinBudget,
  users,
} from "#kit"
import { Kind } from "#world"
import { capacity, checkoutTimeout, clientTimeout, database, poolSize, server, workers } from "./nodes.ts"
import { Begun, Came, CheckedOut, Connected, Returned, Server, Site, Waited } from "./protocol.ts"

/** How long a page that needs no database may wait for a worker, in milliseconds. */
const fast = 200

/** The longest that somebody has waited for a worker who asked for a page that needs no database. */
const longest = facts(Waited).mapAccum(
  () => 0,
  (most, { for: what, millis }) => {
    const now = what === "page" ? Math.max(most, millis) : most
    return [now, [now]]
  },
)

export const web = defineSystem({
  name: "web",
  description: "A web server and its database, and more requests than they can answer.",
  parameters: {
    load: { description: "requests, in per cent of what the database can answer", min: 10, max: 90, default: 60 },
    analytics: {
      description: "work of the database for live analytics, in per cent of what a request takes",
      min: 0,
      max: 100,
      default: 0,
    },
  },
  designs: {
    pool: {
      description: "How does a request get a connection to the database?",
      values: {
        bounded: "one of 20, within 250 ms or not at all",
        patient: {
          description: "one of 20, however long it takes",
          breaks: ["checkouts-meet-their-deadline", "static-pages-stay-fast"],
          // Where the database has little to spare, it goes on working for clients who have left while they waited for it.
          unspecified: ["recovers-after-faults"],
        },
        "per-request": {
          description: "one of its own, up to 500",
          breaks: ["connections-stay-within-the-pool", "static-pages-stay-fast", "recovers-after-faults"],
        },
        leaky: {
          description: "one of 20, returned only if the query succeeded",
          breaks: ["connections-are-returned"],
        },
      },
    },
    reports: {
      description: "Who runs reports?",
      values: {
        bulkhead: "workers of their own",
        shared: {
          description: "any free worker",
          breaks: ["customers-never-wait-for-reports", "static-pages-stay-fast"],
        },
      },
    },
    retry: {
      description: "What does a client do when a request fails?",
      values: {
        budget: "it tries again, while retries are at most a tenth of the first attempts",
        "circuit-breaker": {
          description:
            "it tries again; after 20 failures in a row it sends nothing for a second, and then one request ahead",
          unspecified: ["retries-stay-within-budget"],
        },
        immediate: {
          description: "it tries again, three times at once",
          breaks: ["retries-stay-within-budget"],
          // Where the database has little to spare, retries alone keep it too busy (Bronson et al., 2021).
          unspecified: ["recovers-after-faults"],
        },
        backoff: {
          description: "it tries again three times, ever later and at random",
          breaks: ["retries-stay-within-budget"],
          unspecified: ["recovers-after-faults"],
        },
      },
    },
    analytics: {
      description: "What becomes of live analytics when there is too much to do?",
      values: {
        "first-to-go": "they are left out while every connection is in use",
        always: { description: "they are made, whoever waits", breaks: ["recovers-after-faults"] },
      },
    },
    overload: {
      description: "How long may a request wait for a worker?",
      values: {
        shed: "half as long as its client waits for an answer",
        queue: { description: "without a limit", breaks: ["no-work-after-client-timeout"] },
      },
    },
  },
  // Retries fill a queue without a limit, and then every request in it is late.
  pairs: [
    { values: { retry: "immediate", overload: "queue" }, breaks: ["recovers-after-faults"] },
    { values: { retry: "backoff", overload: "queue" }, breaks: ["recovers-after-faults"] },
  ],
  nodes: {
    server: ({ design, parameters }) => server(design, parameters.analytics / 100),
    db: database,
    users: ({ design, parameters }) => {
      const { cohort } = client(Server, "server", { timeout: clientTimeout + 200 })
      return users({
        rate: (capacity * parameters.load) / 100,
        retry: design.retry,
        ask: cohort,
        timeout: clientTimeout,
      })
    },
  },
  clients: 4,
  calls: Site,
  client: () => {
    const { page, buy, report } = client(Server, "server", { timeout: clientTimeout })
    return { page: () => page(), buy: (_, order) => buy({ order }), report }
  },
  invariants: {
    "static-pages-stay-fast": always(
      "A page that needs no database waits at most 200 ms, unless requests come faster than workers can take them, or the server freezes.",
      ({ on, check }) => {
        // A worker is back after little more than a checkout timeout, whatever the database does.
        const taken = (millis: number) => (workers * millis) / (1.2 * checkoutTimeout)
        let [ahead, before] = [0, 0]
        on(facts(Came), ({ requests }, { time }) => {
          ahead = Math.max(0, ahead - taken(time - before)) + requests
          before = time
        })
        let resumedAt = Number.NEGATIVE_INFINITY
        on(everything(Kind.resume), (_, { node, time }) => {
          if (node.endsWith("server")) resumedAt = time
        })
        const course = new Course<number>((millis) => `a page waits for ${Math.round(millis)} ms`)
        on(facts(Waited), ({ for: what, millis }, at) => {
          if (what !== "page" || ahead > taken(50) || at.time - millis < resumedAt) return
          course.add(millis, at)
          check(millis <= fast, () => ({
            because: `a page that needs no database waits for ${Math.round(millis)} ms`,
            steps: course.steps,
          }))
        })
      },
    ),
    "customers-never-wait-for-reports": always("No customer waits for a worker that runs a report.", (watch) => {
      const course = new Course<typeof Waited.Type>(({ for: what, millis, reports }) =>
        millis < 1
          ? `a ${what} does not wait`
          : `a ${what} waits ${Math.round(millis)} ms, and ${reports} run a report`,
      )
      watch.on(facts(Waited), (waited, at) => {
        const { for: what, millis, reports } = waited
        course.add(waited, at)
        watch.check(millis < 1 || reports === 0, () => ({
          because: `the ${what} waits for a worker, and ${reports} run a report`,
          steps: course.steps,
        }))
      })
    }),
    "connections-stay-within-the-pool": bounded(
      "At most 20 connections are in use.",
      facts(CheckedOut).map(({ busy }) => busy),
      () => poolSize,
    ),
    "checkouts-meet-their-deadline": always(
      "Nobody gets a connection after waiting for more than 250 ms.",
      ({ on, check }) => {
        const course = new Course<number>((waited) => `somebody gets a connection after ${Math.round(waited)} ms`)
        on(facts(CheckedOut), ({ waited }, at) => {
          course.add(waited, at)
          check(waited <= checkoutTimeout, () => ({
            because: `somebody has waited for a connection for ${Math.round(waited)} ms`,
            steps: course.steps,
          }))
        })
      },
    ),
    "connections-are-returned": eventually(
      "Whoever takes a connection returns it, or the server restarts.",
      facts(Connected),
      ({ on }) => {
        const taken = new Map<string, At>()
        on(facts(Connected), ({ order }, at) => void taken.set(order, at))
        on(facts(Returned), ({ order }) => void taken.delete(order))
        on(ends, (_, { node }) => void (node === "server" && taken.clear()))
        return () => {
          if (taken.size === 0) return undefined
          return {
            because: `${[...taken.keys()].join(", ")} never returned a connection`,
            steps: Array.from(taken, ([order, at]) => [at, `${order} takes a connection for good`] as const).slice(
              0,
              3,
            ),
          }
        }
      },
    ),
    "retries-stay-within-budget": retriesStayWithinBudget,
    "no-work-after-client-timeout": always(
      "No worker begins with a request that has waited longer than its client does.",
      ({ on, check }) =>
        on(facts(Begun), ({ waited }) =>
          check(waited <= clientTimeout, () => `a worker takes a request that has waited for ${Math.round(waited)} ms`),
        ),
    ),
    "recovers-after-faults": recoversUnderLoad,
  },
  figures: {
    ...loadFigures,
    "a page waited for": latest(longest, Math.round, "ms"),
  },
  hasWork: true,
  tolerates: { drift: 100_000, jump: 10_000_000 },
})
