/** The explanation cards of the `schema-migration` scenarios. */
import { facts, requests, responses, sentRequests } from "#simulator/kit"
import { type CardSpec, chart, lanes, mark, prose, type Recording, sequence, spansOf } from "#simulator/run"
import { Calls, columnsOf, initialPrice, RowRead, RowWritten, type Step, StepDone, Store } from "./expand-contract.ts"

const done = (kind: Step["kind"]) => facts(StepDone).filter(({ step }) => step.kind === kind)

const backfillOf = (run: Recording) => ({
  from: run.first(requests(Store, "fill")).at,
  to: run.first(done("backfill")).at,
})

/** The columns that the application writes, over time. */
const writtenColumns = (run: Recording) =>
  spansOf(
    run.events(
      sentRequests(Store, "write").map(({ request }) => {
        const { writes } = columnsOf(request.release)
        return writes.length > 1 ? mark("both", "info") : `only ${writes.join()}`
      }),
    ),
  )

/** Each change of a row, with its true price and the rows whose new column differs from their price. */
const rowChanges = facts(RowWritten).mapAccum(
  () => ({ prices: new Map<number, number>(), stale: new Set<number>() }),
  (state, { order, row: { cents }, price = state.prices.get(order) ?? initialPrice(order) }) => {
    const isStale = cents !== null && cents !== 100 * price
    state.prices.set(order, price)
    if (isStale) state.stale.add(order)
    else state.stale.delete(order)
    return [state, [{ order, price, cents, isStale, staleRows: state.stale.size }]]
  },
)

const firstStaleRow = (run: Recording) => run.first(rowChanges.filter(({ isStale }) => isStale)).value

export const backfillBehindTheCursor: CardSpec = {
  concept: "Backfill race",
  hook: "writes behind the cursor",
  headings: ["Backfill, then write both columns", "Write both columns, then backfill"],
  views: (run, { problem }) => {
    const [to, { order }] = [28, firstStaleRow(problem)]
    const row = rowChanges
      .filter((change) => change.order === order)
      .map(({ price, cents, isStale }) => {
        if (cents === null) return undefined
        const text = isStale ? `${price} euros, but ${cents} cents` : `${price} euros = ${cents} cents`
        return mark(text, isStale ? "bad" : "ok", isStale ? 2 : 1)
      })
    return [
      lanes(
        { title: "the price moves from a column of euros to one of cents", to },
        {
          "app writes": writtenColumns(run),
          backfill: [
            { ...backfillOf(run), label: "fills each row once" },
            { from: backfillOf(run).to, label: mark("done", "plain", 3) },
          ],
          [`row ${order}`]: spansOf(run.events(row)),
        },
      ),
      chart(
        { title: "rows with a wrong price in the new column", to },
        { label: "stale", tone: "bad", level: run.events(rowChanges.map(({ staleRows }) => staleRows)) },
      ),
    ]
  },
  text: (problem, fix) => {
    const { order, price, cents } = firstStaleRow(problem)
    return {
      answer: prose`No: ${problem.last(rowChanges).value.staleRows} of ${problem.parameter("orders")} rows are wrong.`,
      steps: [
        `The backfill sets row ${order} to ${cents} cents.`,
        `The app then sets only the euros, to ${price}.`,
        "The backfill never returns to that row.",
      ],
      times: { 3: backfillOf(problem).to },
      why: "A backfill copies each row once. Every later write must update the copy too.",
      fix: prose`Deploy dual writes to every instance first, and then backfill and verify. ${fix.last(rowChanges).value.staleRows} rows are wrong.`,
      price: prose`The backfill waits ${backfillOf(fix).from - backfillOf(problem).from} s for the deployment, and all writes update 2 columns while it runs.`,
    }
  },
  read: "Rae et al., Online, Asynchronous Schema Change in F1 (2013)",
}

/** The step that adds the NOT NULL constraint, from its request to its response. */
const constraintOf = (run: Recording) => {
  const { at, value } = run.first(responses(Store, "step"), run.first(done("verify")).at)
  return { from: value.arrived.time / 1000, to: at }
}

export const notNull: CardSpec = {
  concept: "Blocking schema change",
  hook: "NOT NULL locks the table",
  headings: ["Scan under the table lock", "Validate first, without the lock"],
  views: (run) => {
    const isValidated = run.uses("constraint=validated")
    const frame = { from: 3, to: 6.5 }
    const writes = run.operations(Calls, "price")
    const constraint = constraintOf(run)
    const batches = run
      .events(responses(Store, "fill"))
      .map(({ at, value }) => ({ from: value.arrived.time / 1000, to: at, label: mark("", "info") }))
    const lock = isValidated ? mark("locks, no scan", "ok") : mark("locks, scans all rows", "bad", 1)
    const waits = writes.map(({ from, to, millis }) =>
      !isValidated && from < constraint.to && to > constraint.to
        ? { from, to, label: mark(prose`blocked for ${millis} ms`, "warn", 2) }
        : { from: to, label: mark("", "ok") },
    )
    return [
      lanes(
        { title: "the table lock, and the writes that wait for it", ...frame },
        { backfill: batches, "NOT NULL": [{ ...constraint, label: lock }], writes: waits },
      ),
      chart(
        { title: "writes completed", ...frame },
        { label: "writes", tone: "ok", level: writes.map(({ to: at }, nth) => ({ at, value: nth + 1 })) },
      ),
    ]
  },
  text: (problem, fix) => {
    const [slow, fast] = [problem.metric("longest write of a row"), fix.metric("longest write of a row")]
    return {
      answer: prose`Yes, for ${slow / 1000} s.`,
      steps: [
        prose`The store locks the table and scans ${problem.parameter("orders")} rows.`,
        "No write completes until the scan ends.",
      ],
      why: prose`A backfill batch holds the lock for ${problem.parameter("batch")} rows, but NOT NULL holds it for the whole table.`,
      fix: prose`Validate the rows while writes continue, so that NOT NULL needs no scan. The slowest write takes ${fast} ms, behind a backfill batch.`,
      price: "Validation is an extra step that still reads every row. This model does not count its time.",
    }
  },
  read: "Rae et al., Online, Asynchronous Schema Change in F1 (2013)",
}

const foreignReads = facts(RowRead).filter(({ release }) => release === 0)
const emptyReads = foreignReads.filter(({ euros }) => euros === null)

export const sharedTable: CardSpec = {
  concept: "Shared database",
  hook: "a migration breaks another team",
  headings: ["The other team reads the table", "The other team reads a view"],
  views: (run, { problem }) => {
    const [drop, read] = [run.first(done("contract")), problem.first(emptyReads)]
    const isRead = (_: unknown, { operation }: { readonly operation: string }) => operation === read.operation
    const results = foreignReads.map(({ euros }) => (euros === null ? mark("NULL", "bad") : mark("a price", "ok")))
    return [
      sequence(
        run,
        { actors: { ops: "migration", store: "database", c3: "other team" }, from: drop.at - 0.1, to: read.at + 0.1 },
        sentRequests(Store, "step").map((_, { time }) =>
          time / 1000 <= drop.at ? mark("drop euros", "plain", 1) : undefined,
        ),
        done("contract").map(() => "only cents remain"),
        sentRequests(Store, "euros")
          .filter(isRead)
          .map(() => mark("read euros", "plain", 2)),
        foreignReads
          .filter(isRead)
          .map(() => (run.uses("neighbour=view") ? mark("view: cents / 100", "ok") : undefined)),
        responses(Store, "euros")
          .filter(isRead)
          .map((reply) => (reply.isOk && reply.response !== null ? `${reply.response} euros` : mark("NULL", "bad", 3))),
      ),
      lanes(
        { title: "the price moves from a column of euros to one of cents", to: 5 },
        { "owner writes": writtenColumns(run), "other team gets": spansOf(run.events(results)) },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`No. Its last ${problem.events(emptyReads).length} reads return NULL.`,
    steps: [
      "The owner moves to cents, and drops euros.",
      "The other team's service still reads euros.",
      "That service gets NULL instead of a price.",
    ],
    why: "A table that another service reads is a public API, but the owner's migration upgrades only its own code.",
    fix: prose`Give the other team a database view with the old schema. ${fix.events(emptyReads).length} of its ${fix.events(foreignReads).length} reads return NULL.`,
    price: "The owner must update the view with each migration.",
  }),
  read: "Ambler and Sadalage, Refactoring Databases (2006)",
}
