/** The definition of the `list` system: its parameters, designs, nodes, client and metrics. See README.md. */
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { client, defineSystem, formatPlainData, itemSet, labels } from "#simulator/kit"
import { counterexamples } from "./counterexamples.ts"
import { type EventState, eventsIn, invariants, transitions } from "./invariants.ts"
import { RedisApi, redis } from "./redis.ts"
import {
  BufferApi,
  database,
  eventsKey,
  eventsOf,
  flushJob,
  processingKey,
  rpcOptions,
  TableApi,
} from "./reliable-queue.ts"

const count = (...states: readonly EventState[]) => eventsIn(...states).map(() => 1)

export const list = defineSystem({
  name: "list",
  description: "A Redis-style list buffers events, and periodic jobs flush them to a database table.",
  parameters: {
    clients: { description: "Number of clients that push events", min: 1, max: 4, default: 2 },
    flushers: { description: "Number of jobs that flush the list", min: 1, max: 2 },
    batch: { description: "Number of events in a batch", min: 1, max: 1000, default: 3 },
    flush: { description: "Interval between flushes, in ms", min: 50, max: 10_000, default: 250 },
    insert: { description: "Time to store a batch, in ms", min: 0, max: 10_000, default: 50 },
  },
  clients: "clients",
  designs: {
    flush: {
      description: "How does a job take events from the list?",
      values: {
        "processing-list": "The job moves each event to a processing list, stores it by id, and only then removes it.",
        "no-recovery": {
          description: "The job never recovers events that a failure leaves in its processing list.",
          breaks: ["the-list-drains"],
        },
        "lrange-ltrim": {
          description:
            "The job reads a batch without claiming it (LRANGE), and then removes one event fewer, by position (LTRIM).",
          breaks: ["pushed-is-stored-or-queued"],
        },
      },
    },
  },
  counterexamples,
  nodes: {
    db: ({ design }) => database(design.flush !== "lrange-ltrim"),
    list: redis,
    f: {
      count: "flushers",
      region: () => "east",
      program: ({ id, design, parameters: { batch, flush, insert } }) =>
        flushJob(id, { batchSize: batch, interval: flush, insertDuration: insert, design }),
    },
  },
  calls: BufferApi,
  arbitraries: { push: () => fc.constant({ count: 1 }) },
  weights: { push: 9, read: 1 },
  client: ({ nodes }) => {
    const { run } = client(RedisApi, "list", rpcOptions)
    const { select } = client(TableApi, "db", rpcOptions)
    return {
      push: ({ count }, id) => run({ _tag: "LPUSH", key: eventsKey, values: eventsOf(id, count) }),
      // Read the main list, then the processing lists, then the table. Events move in that order, so the read cannot
      // miss a moving event.
      read: Effect.fnUntraced(function* () {
        const keys = [eventsKey, ...nodes.f.map(processingKey)]
        const lists = yield* Effect.forEach(keys, (key) => run({ _tag: "LRANGE", key, start: 0, stop: -1 }))
        return { queued: lists.flat(), stored: yield* select() }
      }),
    }
  },
  invariants,
  metrics: {
    pushed: count("pushed"),
    stored: count("stored", "stored again"),
    "stored again": count("stored again"),
    lost: count("lost"),
  },
  state: {
    events: itemSet(
      transitions.map(({ event, state }) => {
        if (state === "gone") return { [event]: null }
        return { [event]: state === "lost" || state === "stored again" ? "wrong" : "here" }
      }),
    ),
  },
  labels: [
    labels(BufferApi, {}, { read: ({ queued, stored }) => `${queued.length} queued, ${stored.length} stored` }),
    labels(RedisApi, { run: formatPlainData }),
  ],
  // One node may be down at a time. No data is replicated, so disk damage is not tolerated.
  tolerates: { absent: 1, drift: 200_000, jump: 10_000 },
})
