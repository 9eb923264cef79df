/** The `row-locks` system: its designs, parameters and workload. README.md explains it. */
import * as fc from "fast-check"
import { defineSystem, facts, waitsFor } from "#simulator/kit"
import { counterexamples } from "./counterexamples.ts"
import { invariants } from "./invariants.ts"
import { Aborted, application, Blocked, Calls, Granted, Recovered, store } from "./row-locks.ts"
import { messageLabels, metrics } from "./view.ts"

export const rowLocks = defineSystem({
  name: "row-locks",
  description: "Transactions lock rows to increment hot counters, which causes contention and deadlocks.",
  parameters: {
    clients: { description: "Number of application instances", min: 1, max: 4, default: 2 },
    counters: { description: "Number of counters that an action increments", min: 1, max: 8, default: 3 },
    hold: { description: "Time that a transaction works on its locked rows, in ms", min: 0, max: 1000, default: 2 },
    slots: { description: "Number of rows in a sharded counter", min: 1, max: 64, default: 2 },
  },
  designs: {
    count: {
      description: "How is a hot counter stored?",
      values: {
        slots: "The counter is sharded over several rows, and each increment locks one of them.",
        "one-row": "The counter is one row, which each increment locks until it is on disk.",
        append: {
          description: "Each action appends a row, and a read counts the rows.",
          unspecified: { "transactions-end": "This design takes no locks." },
        },
        buffered: {
          description: "The counter is kept in memory and flushed to disk periodically.",
          breaks: ["acknowledged-actions-are-counted"],
          unspecified: { "transactions-end": "This design takes no locks." },
        },
        unlocked: {
          description: "Increments read and write one row without a lock.",
          breaks: ["counts-add-up"],
          unspecified: { "transactions-end": "This design takes no locks." },
        },
      },
    },
    locks: {
      description: "How do transactions handle deadlocks?",
      values: {
        ordered: "All transactions lock rows in the same order.",
        detect: "Deadlock detection aborts and retries the youngest transaction of a cycle.",
        wait: {
          description: "Transactions wait for locks forever, with no lock order and no deadlock detection.",
          breaks: ["transactions-end"],
        },
      },
    },
  },
  counterexamples,
  nodes: { store },
  clients: "clients",
  calls: Calls,
  client: application,
  arbitraries: { act: () => fc.record({ users: fc.integer({ min: 1, max: 6 }) }) },
  invariants,
  leads: facts(Recovered).map(() => ""),
  state: {
    locks: waitsFor(
      facts(Blocked).map(({ id, row, holder }) => ({ [id]: { for: row, holder } })),
      facts(Granted, Aborted).map(({ id }) => ({ [id]: null })),
    ),
  },
  labels: messageLabels,
  metrics,
  turningPoints: facts(Aborted),
  tolerates: { drift: 200_000, jump: 10_000 },
})
