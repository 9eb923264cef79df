/** The choices of a store whose reads and writes are apart, each with the way the articles make it and the way that keeps the invariants. */
import type { Self } from "#kit"

export const designs = {
  commit: {
    description: "When is a command answered?",
    values: {
      synced: "once its event is on disk",
      buffered: {
        description: "as soon as its event is in memory",
        breaks: ["acknowledged-events-survive"],
        // Whoever has followed the log further than it reaches after a crash has seen another one.
        unspecified: [
          "views-are-folds",
          "each-event-once",
          "positions-never-go-back",
          "rebuild-equals-live",
          "views-converge",
          "copied-names-follow",
          "read-your-writes",
          "monotonic-reads",
          "the-sink-is-a-prefix",
          "two-stores-agree",
          "no-reference-dangles",
        ],
      },
    },
  },
  conflict: {
    description: "What if two change the same payment at once?",
    values: {
      "expected-version": "whoever comes second is refused, and decides anew on what is there now",
      "last-wins": { description: "both are written, each decided on what it had read", breaks: ["no-lost-update"] },
    },
  },
  sync: {
    description: "How does a view hear of an event?",
    values: {
      subscription: "the store sends it on, and is asked for what is missing",
      polling: "a job asks for news every so often",
      nightly: {
        description: "a job that takes its time between two runs does all at once",
        breaks: ["views-are-recent"],
        // Most of the time it does nothing.
        unspecified: ["rebuilt-under-load"],
      },
      trigger: {
        description: "it is written in the same transaction, and the command waits for it",
        // Nothing happens in the store while it builds a view.
        unspecified: ["rebuilt-under-load"],
      },
    },
  },
  checkpoint: {
    description: "When does a projection write down how far it has come?",
    values: {
      "with-view": "in the same record as the change of the view",
      before: {
        description: "before it changes the view",
        breaks: ["each-event-once"],
        unspecified: ["views-are-folds", "rebuild-equals-live", "copied-names-follow"],
      },
      after: {
        description: "after it has changed the view",
        breaks: ["each-event-once"],
        unspecified: ["views-are-folds", "rebuild-equals-live", "positions-never-go-back"],
      },
      memory: {
        description: "never: it remembers",
        breaks: ["each-event-once", "views-are-folds", "positions-never-go-back"],
        unspecified: ["rebuild-equals-live"],
      },
    },
  },
  order: {
    description: "What does a projection do with an event that comes again, or too early?",
    values: {
      "next-only": "leaves it, and asks for the one that is next",
      newer: {
        description: "leaves what is old, and takes whatever is newer",
        breaks: ["each-event-once"],
        unspecified: ["views-are-folds", "rebuild-equals-live", "copied-names-follow"],
      },
      "as-it-comes": {
        description: "takes it: one more",
        breaks: ["each-event-once", "views-are-folds"],
        unspecified: ["positions-never-go-back", "rebuild-equals-live", "copied-names-follow"],
      },
    },
  },
  fold: {
    description: "What may a fold look at?",
    values: {
      event: "the view and the event, and nothing else",
      clock: { description: "also the time", breaks: ["views-are-folds", "rebuild-equals-live"] },
      chance: { description: "also a random number", breaks: ["views-are-folds", "rebuild-equals-live"] },
    },
  },
  upcast: {
    description: "How is an event read that an old application wrote?",
    values: {
      upcaster: "as the event that it would be today",
      "as-it-is": { description: "as if it were of today", breaks: ["views-are-folds"] },
    },
  },
  poison: {
    description: "What becomes of an event that cannot be folded?",
    values: {
      park: "it is put aside, where it can be seen, and the view goes on",
      skip: { description: "nothing: the view goes on", breaks: ["views-are-folds"] },
      stop: {
        description: "it is tried again and again",
        breaks: ["views-converge"],
        unspecified: ["copied-names-follow"],
      },
    },
  },
  rebuild: {
    description: "How is a view built anew?",
    values: {
      beside: "beside the live one, which it replaces once it has had the same events",
      "in-place": {
        description: "the live one is emptied and filled again",
        breaks: ["positions-never-go-back"],
        // There is never another to compare it with, and until it is full again it lacks events, however old they are.
        unspecified: ["rebuild-equals-live", "rebuilt-under-load", "views-are-recent"],
      },
      "without-tail": {
        description: "beside the live one, from what there was when it began",
        breaks: ["rebuild-equals-live", "each-event-once"],
        unspecified: ["views-are-folds", "positions-never-go-back", "copied-names-follow"],
      },
    },
  },
  read: {
    description: "When may a view answer?",
    values: {
      token: "once it has had all that the reader has written or seen",
      any: { description: "at any time", breaks: ["read-your-writes", "monotonic-reads"] },
    },
  },
  names: {
    description: "How does a user's new name get into the summaries that show it?",
    values: {
      folded: "the fold changes them when the user is renamed",
      "by-hand": {
        description: "the application changes those payments that it finds",
        breaks: ["copied-names-follow"],
        unspecified: ["views-are-folds"],
      },
    },
  },
  count: {
    description: "How is a number kept that everybody increments?",
    values: {
      slots: "in several rows, of which each increment takes one",
      "one-row": "in one row, which is locked until the increment is on disk",
      append: {
        description: "not at all: a row is appended for each action, and counted when somebody asks",
        // Nobody waits for anybody.
        unspecified: ["transactions-end"],
      },
      buffered: {
        description: "in memory, which is written to disk every so often",
        breaks: ["acknowledged-actions-are-counted"],
        // Nobody waits for anybody.
        unspecified: ["transactions-end"],
      },
      unlocked: {
        description: "in one row, which is read, and written with one more",
        breaks: ["counts-add-up"],
        unspecified: ["transactions-end"],
      },
    },
  },
  locks: {
    description: "What keeps transactions from a deadlock?",
    values: {
      ordered: "all lock rows in the same order",
      detect: "whoever would close the circle gives up, and begins again",
      wait: { description: "nothing", breaks: ["transactions-end"] },
    },
  },
  capture: {
    description: "How do changes get into the analytical store?",
    values: {
      log: "it reads the log, and writes down with each change how far it has come",
      "dual-write": { description: "the application writes to both stores", breaks: ["the-sink-is-a-prefix"] },
      "updated-at": {
        description: "a job asks for what is newer than the newest that it has",
        breaks: ["the-sink-is-a-prefix"],
      },
    },
  },
  report: {
    description: "Where does a report run?",
    values: {
      sink: "on the analytical store",
      operational: { description: "on the store that takes the payments", breaks: ["nobody-waits-for-a-report"] },
    },
  },
  extract: {
    description: "How does a domain get a store of its own?",
    values: {
      "one-log": "both stores follow one log, and reads are compared before they move",
      "dual-write": { description: "the application writes to both stores", breaks: ["two-stores-agree"] },
    },
  },
  references: {
    description: "What becomes of a payment's item whose product is withdrawn in another domain?",
    values: {
      tombstones: "the withdrawal is an event, and whoever hears of it strikes the item",
      reconciliation: "a job compares both domains every so often, and strikes it",
      assumed: {
        description: "nothing: there used to be a foreign key",
        breaks: ["no-reference-dangles", "references-dangle-briefly"],
      },
    },
  },
  migrate: {
    description: "In which order does a table in use get its new shape?",
    values: {
      "dual-write-first": "expand, write both shapes, backfill, verify, read the new one, contract",
      "backfill-first": {
        description: "expand, backfill, and then write the new shape too",
        breaks: ["old-and-new-shape-agree"],
        unspecified: ["every-release-works", "other-services-work-on"],
      },
      "contract-first": {
        description: "the old shape goes as soon as the new one is filled",
        breaks: ["every-release-works"],
        unspecified: ["other-services-work-on"],
      },
      script: {
        description: "one script does it all, and knows in its memory how far it has come",
        breaks: ["the-migration-ends"],
      },
    },
  },
  constraint: {
    description: "How is the new column declared never to be empty?",
    values: {
      validated: "its rows are looked at while they are in use, and then it is declared in no time",
      "at-once": {
        description: "nobody writes while the database looks at every row",
        breaks: ["a-migration-holds-nobody-up"],
      },
    },
  },
  neighbour: {
    description: "How does the service of another team read that table?",
    values: {
      view: "by a view, which has the old shape for as long as somebody needs it",
      table: {
        description: "straight from its columns, and nobody tells it that they change",
        breaks: ["other-services-work-on"],
      },
    },
  },
} as const

export const parameters = {
  clients: { description: "instances of the application", min: 1, max: 4, default: 2 },
  views: { description: "projections, each slower than the one before it", min: 0, max: 3, default: 1 },
  work: { description: "milliseconds that the first projection needs for an event", min: 0, max: 1000, default: 0 },
  snapshot: { description: "events of a stream after which its state is kept", min: 1, max: 1000, default: 4 },
  sink: { description: "whether there is an analytical store", min: 0, max: 1, default: 0 },
  report: {
    description: "milliseconds that a report takes where rows are read whole",
    min: 0,
    max: 10_000,
    default: 60,
  },
  query: { description: "milliseconds of the store's processor that a command takes", min: 0, max: 100, default: 0 },
  catalogue: { description: "whether products are about to get a store of their own", min: 0, max: 1, default: 0 },
  shadow: { description: "compared reads that must agree before an instance trusts it", min: 1, max: 100, default: 3 },
  counters: { description: "numbers that an action increments", min: 1, max: 8, default: 3 },
  hold: { description: "milliseconds that a transaction works on its rows", min: 0, max: 1000, default: 2 },
  slots: { description: "rows of a number that is kept in several", min: 1, max: 64, default: 2 },
  migration: { description: "whether the table of orders gets a new shape", min: 0, max: 1, default: 0 },
  orders: { description: "rows of that table", min: 1, max: 2000, default: 12 },
  batch: { description: "rows that are backfilled at a time", min: 1, max: 2000, default: 3 },
  fill: { description: "milliseconds that a row of a batch is locked for", min: 0, max: 100, default: 2 },
  pause: { description: "milliseconds between two batches, and between two steps", min: 0, max: 10_000, default: 40 },
} as const

export type Parameters = Readonly<Record<keyof typeof parameters, number>>

/** What a node or an instance of the application knows of itself. */
export type Place = Self<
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
