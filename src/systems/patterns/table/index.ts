/** The definition of the `table` system: its parameters, designs, nodes, labels and metrics. */
import * as fc from "fast-check"
import { client, defineSystem, facts, gauge, keyValueList, labelFor, labels, plural } from "#simulator/kit"
import { invariants, pagesRead } from "./invariants.ts"
import { Action, database, PagesRead, PagesWritten, Table, UserActions } from "./secondary-index.ts"

const arbitraryUser = () => fc.record({ person: fc.nat(4) })

const pagesWritten = facts(PagesWritten).map(({ pages }) => pages)

export const table = defineSystem({
  name: "table",
  description: "Clients insert and look up rows in a table. This is a cost model of B-tree indexes, not a protocol.",
  parameters: {
    clients: { description: "Number of application instances", min: 1, max: 4, default: 2 },
    rows: { description: "Number of existing rows, in thousands", min: 1, max: 10_000, default: 1000 },
  },
  clients: "clients",
  designs: {
    index: {
      description: "How does the database find a user's actions?",
      values: {
        searched: "The searched column has an index, the only one besides the primary key.",
        none: {
          description: "The database has no index on the searched column, so it scans the full table.",
          breaks: ["lookups-are-quick"],
        },
        "every-column": {
          description: "Every column has an index, and each insert updates all of them.",
          breaks: ["actions-write-few-pages"],
        },
        async: {
          description: "The database updates the index asynchronously, 400 ms after the insert.",
          breaks: ["acknowledged-actions-are-found"],
        },
      },
    },
    action: {
      description: "What does the database write for each user action?",
      values: {
        append: "The database appends one row for each user action. Totals are computed later from those rows.",
        "eight-counters": {
          description: "For each user action, the database increments 8 counters, each in its own indexed table.",
          breaks: ["actions-write-few-pages"],
        },
      },
    },
  },
  nodes: { db: ({ design, parameters: { rows } }) => database(design, rows * 1000) },
  calls: UserActions,
  // With few users, most lookups have actions to find.
  arbitraries: { act: arbitraryUser, find: arbitraryUser },
  client: () => {
    const { insert, select } = client(Table, "db", { timeout: 2000 })
    return { act: ({ person }, id) => insert({ id, person }), find: select }
  },
  invariants,
  metrics: {
    "pages read for a lookup": gauge(pagesRead, (pages) => pages, "pages"),
    "pages written for an action": gauge(pagesWritten, (pages) => pages, "pages"),
  },
  state: {
    pages: keyValueList(
      pagesRead.map((pages) => ({ "pages read": pages })),
      pagesWritten.map((pages) => ({ "pages written": pages })),
    ),
  },
  labels: [
    labels(
      UserActions,
      {
        act: ({ person }) => `action of user ${person}`,
        find: ({ person }) => `look up user ${person}`,
      },
      { find: ({ length }) => plural(length, "action") },
    ),
    labelFor(Action, ({ id, person }) => `${id} of user ${person}`),
    labelFor(PagesRead, ({ pages }) => `reads ${plural(pages, "page")}`),
    labelFor(PagesWritten, ({ id, pages }) => `writes ${plural(pages, "page")} for ${id}`),
  ],
  tolerates: { absent: 1, damages: [], drift: 200_000, jump: 10_000 },
})
