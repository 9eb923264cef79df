/** The choices of a store whose reads and writes are apart, each with the way the articles make it and the way that keeps the invariants. */
import type { NodeContext } from "#kit"

export const designs = {
  commit: {
    description: "When does the event store acknowledge a command?",
    values: {
      synced: "The event is on disk before the store acknowledges the command.",
      buffered: {
        description: "The store acknowledges from memory, before the event is on disk.",
        breaks: ["acknowledged-events-survive"],
      },
    },
  },
  conflict: {
    description: "What happens when two commands change the same payment concurrently?",
    values: {
      "expected-version":
        "The store rejects a command based on a stale version, and the client retries (optimistic concurrency).",
      "last-wins": {
        description:
          "The store accepts two concurrent commands, although neither takes the other's change into account.",
        breaks: ["no-lost-update"],
      },
    },
  },
  sync: {
    description: "How does a projection receive events?",
    values: {
      subscription: "The store pushes events, and the projection requests any that it missed.",
      polling: "The projection polls the store for new events.",
      nightly: {
        description: "A batch job applies all new events at long intervals (3 s stands for a night).",
        breaks: ["views-are-recent"],
        unspecified: { "rebuilt-under-load": "The batch job is idle during almost every rebuild." },
      },
      trigger: {
        description: "A trigger updates the view in the command's transaction, so the command waits for it.",
        unspecified: { "rebuilt-under-load": "The store accepts no event while it rebuilds a view." },
      },
    },
  },
  checkpoint: {
    description: "When does a projection save its checkpoint (its position in the log)?",
    values: {
      "with-view": "One atomic write saves the checkpoint and the change to the view.",
      before: {
        description: "The checkpoint is saved before the view changes, so a crash can skip an event.",
        breaks: ["each-event-once"],
      },
      after: {
        description: "The checkpoint is saved after the view changes, so a crash can repeat an event.",
        breaks: ["each-event-once"],
      },
      memory: {
        description: "The checkpoint is only in memory, so a restart loses it.",
        breaks: ["each-event-once", "views-are-folds", "positions-never-go-back"],
      },
    },
  },
  order: {
    description: "What does a projection do with a duplicate or out-of-order event?",
    values: {
      "next-only": "A projection applies only the next event in sequence, and requests it if it is missing.",
      newer: {
        description: "A projection applies any newer event, even after a gap, and ignores older events.",
        breaks: ["each-event-once"],
      },
      "on-arrival": {
        description: "A projection applies every delivery, including duplicates and out-of-order events.",
        aliases: ["as-it-comes"],
        breaks: ["each-event-once", "views-are-folds"],
      },
    },
  },
  fold: {
    description: "Which inputs does a projection's event handler use?",
    values: {
      event: "The event handler is deterministic: it uses only the view and the event.",
      clock: {
        description: "The event handler also reads the clock.",
        breaks: ["views-are-folds", "rebuild-equals-live"],
      },
      random: {
        description: "The event handler uses random numbers.",
        aliases: ["chance"],
        breaks: ["views-are-folds", "rebuild-equals-live"],
      },
    },
  },
  upcast: {
    description: "How does a projection read an event with an old schema?",
    values: {
      upcaster: "An upcaster converts old events to the current schema.",
      none: {
        description: "Old events are read unconverted, as if they had the current schema.",
        aliases: ["as-it-is"],
        breaks: ["views-are-folds"],
      },
    },
  },
  poison: {
    description: "What does a projection do with an event that it cannot apply?",
    values: {
      park: "A poison event is parked as a visible dead letter, and the projection continues.",
      skip: { description: "A poison event is skipped silently.", breaks: ["views-are-folds"] },
      stop: {
        description: "A poison event is retried forever, which blocks the projection.",
        breaks: ["views-converge"],
      },
    },
  },
  rebuild: {
    description: "How is a view rebuilt?",
    values: {
      "blue-green": {
        description: "A new view replaces the live view after it has caught up (blue-green rebuild).",
        aliases: ["beside"],
      },
      "in-place": {
        description: "The live view is emptied and then refilled from the log.",
        breaks: ["positions-never-go-back"],
        unspecified: {
          "rebuild-equals-live": "No second view exists to compare with the live view.",
          "rebuilt-under-load": "No live view exists during the rebuild.",
        },
      },
      "no-catch-up": {
        description: "A new view replaces the live view without the events that arrived during the rebuild.",
        aliases: ["without-tail"],
        breaks: ["rebuild-equals-live", "each-event-once"],
      },
    },
  },
  read: {
    description: "When does a view serve a read?",
    values: {
      token: "A read waits until the view has applied every event that the client has written or seen (session token).",
      any: {
        description: "A view serves reads at once, however far it lags behind.",
        breaks: ["read-your-writes", "monotonic-reads"],
      },
    },
  },
  names: {
    description: "How does a user's new name reach the denormalized payment summaries?",
    values: {
      folded: "The projection updates every summary when it applies the rename event.",
      "by-hand": {
        description:
          "After a user is renamed, the application looks up that user's payments and writes the new name to each one.",
        breaks: ["copied-names-follow"],
      },
    },
  },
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
      detect: "Deadlock detection aborts and retries the transaction that would close a cycle.",
      wait: {
        description: "Transactions wait for locks forever, with no lock order and no deadlock detection.",
        breaks: ["transactions-end"],
      },
    },
  },
  capture: {
    description: "How do changes reach the analytical store?",
    values: {
      log: "Change data capture (CDC) reads the log and saves its position with each change.",
      "dual-write": {
        description: "The application writes to both the event store and the analytical store.",
        breaks: ["the-sink-is-a-prefix"],
      },
      "updated-at": {
        description: "A job polls for rows whose timestamp is later than that of the newest row it has already copied.",
        breaks: ["the-sink-is-a-prefix"],
      },
    },
  },
  report: {
    description: "Where does a report run?",
    values: {
      sink: "Reports run on the analytical (OLAP) store.",
      operational: {
        description: "Reports run on the operational (OLTP) store, which also handles payments.",
        breaks: ["nobody-waits-for-a-report"],
      },
    },
  },
  extract: {
    description: "How does the product catalogue move to its own store?",
    values: {
      "one-log": "Both stores follow one log, and shadow reads compare them before reads switch over.",
      "dual-write": {
        description: "The application writes to both the old store and the new store.",
        breaks: ["two-stores-agree"],
      },
    },
  },
  references: {
    description: "What happens to a payment item when another service withdraws its product?",
    values: {
      tombstones: "A tombstone event announces a withdrawn product, and a subscriber removes its items.",
      reconciliation: "A periodic job compares both services and removes the items of withdrawn products.",
      unchecked: {
        description: "Items keep dangling references to withdrawn products, because no foreign key spans both stores.",
        aliases: ["assumed"],
        breaks: ["no-reference-dangles", "references-dangle-briefly"],
      },
    },
  },
  migrate: {
    description: "In which order does an online schema migration run its steps?",
    values: {
      "dual-write-first":
        "The migration starts dual writes, backfills, verifies, switches reads, and then drops the old column.",
      "backfill-first": {
        description: "The backfill runs before dual writes start.",
        breaks: ["old-and-new-shape-agree"],
      },
      "contract-first": {
        description: "The old column is dropped as soon as the backfill ends.",
        breaks: ["every-release-works"],
      },
      script: {
        description: "One script runs the whole migration and keeps its progress only in memory.",
        breaks: ["the-migration-ends"],
      },
    },
  },
  constraint: {
    description: "How is the NOT NULL constraint added to the new column?",
    values: {
      validated: "Rows are validated online first, so adding the NOT NULL constraint is instant.",
      "at-once": {
        description: "Adding NOT NULL blocks all writes while the database scans every row.",
        breaks: ["a-migration-holds-nobody-up"],
      },
    },
  },
  neighbour: {
    description: "How does another team's service read the migrated table?",
    values: {
      view: "The other service reads a database view that keeps the old schema.",
      table: {
        description: "The other service reads the table directly, and is not updated when its columns change.",
        breaks: ["other-services-work-on"],
      },
    },
  },
} as const

export const parameters = {
  clients: { description: "Number of application instances", min: 1, max: 4, default: 2 },
  views: { description: "Number of projections, each slower than the previous one", min: 0, max: 3, default: 1 },
  work: { description: "Time for the first projection to apply an event, in ms", min: 0, max: 1000, default: 0 },
  snapshot: { description: "Number of events in a stream between snapshots", min: 1, max: 1000, default: 4 },
  sink: { description: "Whether there is an analytical store (0 or 1)", min: 0, max: 1, default: 0 },
  report: {
    description: "Duration of a report on the row-oriented operational store, in ms",
    min: 0,
    max: 10_000,
    default: 60,
  },
  query: { description: "CPU time of a command on the event store, in ms", min: 0, max: 100, default: 0 },
  catalogue: {
    description: "Whether the product catalogue moves to its own store (0 or 1)",
    min: 0,
    max: 1,
    default: 0,
  },
  shadow: {
    description: "Number of matching shadow reads before an instance switches to the new store",
    min: 1,
    max: 100,
    default: 3,
  },
  counters: { description: "Number of counters that an action increments", min: 1, max: 8, default: 3 },
  hold: { description: "Time that a transaction works on its locked rows, in ms", min: 0, max: 1000, default: 2 },
  slots: { description: "Number of rows in a sharded counter", min: 1, max: 64, default: 2 },
  migration: {
    description: "Whether a schema migration runs on the orders table (0 or 1)",
    min: 0,
    max: 1,
    default: 0,
  },
  orders: { description: "Number of rows in the orders table", min: 1, max: 2000, default: 12 },
  batch: { description: "Number of rows in a backfill batch", min: 1, max: 2000, default: 3 },
  fill: { description: "Lock time for each row of a backfill batch, in ms", min: 0, max: 100, default: 2 },
  pause: {
    description: "Pause between backfill batches and between migration steps, in ms",
    min: 0,
    max: 10_000,
    default: 40,
  },
} as const

export type Parameters = Readonly<Record<keyof typeof parameters, number>>

/** What a node or an instance of the application knows of itself. */
export type Place = NodeContext<
  keyof typeof parameters,
  typeof designs,
  "store" | "projection" | "sink" | "catalogue" | "migrator"
>
export type ProjectionDesign = Place["design"]

/** The names of the views, which are those of their projections. */
export const viewsOf = ({ views }: Pick<Parameters, "views">): readonly string[] =>
  Array.from({ length: views }, (_, nth) => `p${nth + 1}`)

/** Times in milliseconds, counts in events. */
export const timing = {
  /** Somebody is asked for so long, and a question is put again for so long altogether. */
  attempt: 400,
  deadline: 2500,
  /** Between two attempts. */
  pause: 20,
  /** A follower that hears nothing asks again after so long; the store forgets one that does not. */
  renewal: 250,
  forgotten: 1000,
  /** Events in one answer. */
  batch: 50,
  /** What is not synced at once is synced after so long, as by the writer of a log that commits asynchronously. */
  lazy: 200,
  /** Between two looks of a job. */
  job: 200,
  /** Between two runs of a job of which nobody expects more. */
  nightly: 3000,
  /** So many readers work on a report at once, and each gives way to others after so long on the processor. */
  readers: 8,
  slice: 10,
} as const
