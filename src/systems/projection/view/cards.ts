/** The explanation cards of the `projection` scenarios. */
import { calls, facts, requests, responses, sentRequests } from "#simulator/kit"
import { type CardSpec, chart, lanes, logs, mark, prose, type Recording, sequence } from "#simulator/run"
import {
  Captured,
  DuplicateDropped,
  EventAppended,
  EventApplied,
  EventWithheld,
  GapOpened,
  ProductSaved,
  Switched,
} from "../algorithm/facts.ts"
import { type Batch, Calls, Copies, Feed, Store, Timestamps } from "../algorithm/messages.ts"
import { centsOf } from "../invariants/model.ts"

const kleppmann = "Kleppmann, Designing Data-Intensive Applications (2017)"

const logOf = (run: Recording) => run.events(facts(EventAppended).map(({ event }) => event))

const appliedToFirstView = facts(EventApplied).filter(({ view }) => view === "p1")

const carries = ({ events }: Batch, position: number) => events.some((event) => event.position === position)

const slowestOf = (operations: readonly { readonly millis: number }[]) =>
  Math.max(...operations.map(({ millis }) => millis))

/** The longest time from the commit of an event to its row in the analytical store, in milliseconds. */
const captureLagOf = (run: Recording) => {
  const log = logOf(run)
  const lags = run.events(facts(Captured)).map(({ at, value }) => at - (log[value.sale.position - 1]?.at ?? at))
  return 1000 * Math.max(...lags)
}

/** The events that the view applies although it has applied them before. */
const repeats = appliedToFirstView.mapAccum(
  () => new Set<number>(),
  (seen, applied) => (seen.has(applied.position) ? [seen, [applied]] : [seen.add(applied.position), []]),
)

/** The total of the payment that an event has changed, in euros. */
const totalOf = ({ changes }: typeof EventApplied.Type) =>
  (Object.values(changes).find((row) => row._tag === "payment")?.cents ?? 0) / 100

export const countsTwice: CardSpec = {
  concept: "Idempotent projection",
  hook: "the view that counts twice",
  headings: ["Apply every delivery", "Apply only the next position"],
  views: (run, { problem }) => {
    const repeated = problem.first(repeats).value
    const { position } = repeated
    const copies = requests(Feed, "push")
      .filter(({ request }) => carries(request, position))
      .mapAccum(
        () => mark(`event ${position}`, "plain"),
        (label) => [mark(`event ${position}, duplicate`, "warn", 2), [label]],
      )
    const diagram = sequence(
      run,
      { actors: { store: "event store", p1: "view" } },
      facts(EventAppended).map(({ event }) =>
        event.position === position ? mark(`payment adds ${centsOf(event) / 100}`, "plain", 1) : undefined,
      ),
      copies,
      appliedToFirstView
        .filter((applied) => applied.position === position)
        .map(totalOf)
        .map((total) => (total < totalOf(repeated) ? `total = ${total}` : mark(`total = ${total}`, "bad", 3))),
      facts(DuplicateDropped).map(({ event }, { node }) =>
        node === "p1" && event.position === position ? mark(`already has ${position}: dropped`, "ok") : undefined,
      ),
    )
    const excess = run.events(repeats).map(({ at }, nth) => ({ at, value: nth + 1 }))
    return [
      diagram,
      chart(
        { title: "events that the view has added twice", to: 2.5, bands: run.bands("network duplicates") },
        { label: "counted twice", tone: "bad", level: excess },
      ),
    ]
  },
  text: (problem, fix) => {
    const repeated = problem.first(repeats).value
    return {
      answer: prose`Yes. It adds ${problem.events(appliedToFirstView).length} prices for ${logOf(problem).length} events.`,
      steps: [
        prose`The store logs a new item as event ${repeated.position}.`,
        "p1 receives it twice, and applies one copy.",
        "p1 applies the other, and its total is wrong.",
      ],
      times: { 2: problem.first(repeats).at - 0.0001 },
      why: "Delivery is at least once, and adding to a total is not idempotent.",
      fix: prose`Save a checkpoint (the position of the last event) with the view, and apply only the event after it. All ${fix.events(appliedToFirstView).length} events count once.`,
      price: "Events need consecutive positions, and the view must apply them one at a time.",
    }
  },
  read: "Helland, Idempotence Is Not a Medical Condition (2012)",
}

/** When the rebuild of the first view starts, when the new view is complete, and the reads of the view in between. */
const rebuildOf = (run: Recording, isInPlace: boolean) => {
  const from = run.first(calls(Calls, "rebuild")).at
  const log = logOf(run)
  const caughtUp = appliedToFirstView.filter(
    ({ position }, { time }) => position === log.findLast(({ at }) => at <= time / 1000)?.value.position,
  )
  const emptied = run.operations(Calls, "rebuild")[0]?.to ?? from
  const to = (isInPlace ? run.first(caughtUp, emptied) : run.first(facts(Switched))).at
  const reads = run.operations(Calls, "show").filter(({ call }) => call.view === 0)
  return { from, to, reads, slowest: slowestOf(reads.filter((read) => read.to > from && read.from < to)) }
}

export const rebuildLive: CardSpec = {
  concept: "Blue-green rebuild",
  hook: "replay the log without downtime",
  headings: ["Build a second view, then switch", "Empty the view, then refill it"],
  change: "rebuild=in-place",
  views: (run) => {
    const isInPlace = run.uses("rebuild=in-place")
    const { from, to, reads } = rebuildOf(run, isInPlace)
    const frame = { from: 1.8, to: 2.8 }
    const before = { from: 0, to: isInPlace ? from : to, label: mark("serves reads", "ok", 2) }
    const after = { from: to, to: run.end, label: mark("serves reads", "ok", 3) }
    const replay = { from, to, label: isInPlace ? mark("emptied, refills", "bad") : mark("replays log", "info", 1) }
    const waits = reads.map((read) =>
      read.to - read.from > (to - from) / 10
        ? { from: read.from, to: read.to, label: mark(prose`waits ${read.millis} ms`, "bad") }
        : { from: read.from, label: mark("", "ok") },
    )
    const positions = run.events(appliedToFirstView.map(({ position }) => position))
    const served = isInPlace ? [...positions, { at: from, value: 0 }].sort((a, b) => a.at - b.at) : positions
    return [
      lanes(
        { title: "what each copy of the view does", ...frame },
        isInPlace
          ? { "live view": [before, replay, after], reads: waits }
          : { "live view": [before], "new view": [replay, after], reads: waits },
      ),
      chart(
        { title: "events in the view that clients read", ...frame },
        { label: "applied", tone: "info", level: served },
      ),
    ]
  },
  text: (beside, inPlace) => {
    const { from, to, slowest } = rebuildOf(beside, false)
    return {
      answer: prose`No. The slowest read takes ${slowest} ms.`,
      steps: [
        prose`p1 builds a second view, for ${1000 * (to - from)} ms.`,
        "p1's live view keeps serving reads meanwhile.",
        "p1's new view catches up, and replaces it.",
      ],
      times: { 2: (from + to) / 2 },
      why: "A view is derived from the log, so a second copy can be built at any time.",
      fix: "Rebuild in place. That needs storage for 1 copy of the view instead of 2.",
      price: prose`The view restarts at event 0, so a read with a session token waits ${rebuildOf(inPlace, true).slowest} ms.`,
    }
  },
  read: "Young, CQRS Documents (2010)",
}

/** The slow transaction, the commit of the event after it, and the time at which the view applies that event. */
const gapOf = (run: Recording) => {
  const {
    at: began,
    value: { position },
  } = run.first(facts(GapOpened))
  const commitOf = (wanted: number) =>
    run.first(
      facts(EventAppended, EventWithheld).filter(
        ({ event }) => event.position === wanted && event.body._tag === "added",
      ),
    ).at
  const passed = run.first(appliedToFirstView.filter((applied) => applied.position === position + 1)).at
  const seen = commitOf(position + 1)
  return { position, began, seen, passed, committed: commitOf(position), waited: 1000 * (passed - seen) }
}

export const skippedGap: CardSpec = {
  concept: "Sequence gaps",
  hook: "slow or aborted?",
  headings: ["Skip a gap after a timeout", "Wait until the transaction ends"],
  views: (run) => {
    const { position, began, seen, passed, committed } = gapOf(run)
    const isLost = passed < committed
    return [
      lanes(
        { title: "2 transactions, and the view that follows them", from: 0.45, to: 0.95 },
        {
          [`event ${position}`]: [
            { from: began, to: committed, label: mark("in progress", "info") },
            { from: committed, label: mark("commits", isLost ? "bad" : "ok", 3) },
          ],
          [`event ${position + 1}`]: [{ from: seen, label: mark("commits", "ok", 1) }],
          view: [
            { from: seen, to: passed, label: mark("waits", "warn") },
            { from: passed, label: isLost ? mark(`skips ${position}`, "bad", 2) : mark("has both", "ok") },
          ],
        },
      ),
    ]
  },
  text: (problem, fix) => {
    const { position, waited } = gapOf(problem)
    return {
      answer: prose`No. Event ${position} commits behind its checkpoint.`,
      steps: [
        prose`The store commits event ${position + 1} before ${position}: a gap.`,
        prose`After ${waited} ms, p1 skips the gap.`,
        prose`Event ${position} commits, and p1 never reads it.`,
      ],
      times: { 3: problem.operations(Calls, "add").find(({ call }) => call.hold !== undefined)?.to ?? problem.end },
      why: "A position is assigned before the commit. A timeout cannot distinguish a slow transaction from an aborted one.",
      fix: "Check which transactions are still in progress. Skip a gap only after its transaction has aborted.",
      price: prose`The slowest transaction delays every later event: the view waits ${gapOf(fix).waited} ms instead of ${waited} ms.`,
    }
  },
  read: `${kleppmann}, chapter 9`,
}

export const reportOnOltp: CardSpec = {
  concept: "OLTP and OLAP",
  hook: "a report slows down payments",
  headings: ["Report on the payments store", "Report on an analytical copy"],
  views: (run) => {
    const frame = { from: 0.6, to: 2.2 }
    const reports = run.operations(Calls, "report")
    const payments = run.operations(Calls, "add")
    const slowest = payments.find(({ millis }) => millis === slowestOf(payments))
    const latencies = (isDelayed: boolean) =>
      payments.map(({ to: at, millis }) => ({
        at,
        value: millis > 2 * run.metric("add p50") === isDelayed ? millis : 0,
      }))
    const [onStore, onCopy] = [mark("on the store's CPU", 0), mark("on the copy's CPU", 1)]
    return [
      chart(
        {
          title: "latency of the latest payment, in ms",
          ...frame,
          bands: reports.map(({ from, to }) => ({ from, to, label: "report" })),
          pins: { 1: reports[0]?.from ?? 0, 2: slowest?.to ?? 0 },
        },
        { label: "normal", tone: "ok", level: latencies(false) },
        { label: "queued for the CPU", tone: "bad", level: latencies(true) },
      ),
      lanes(
        { title: "where the work runs", ...frame },
        {
          payments: [{ ...frame, label: onStore }],
          report: reports.map(({ from, to }) => ({ from, to, label: run.uses("report=sink") ? onCopy : onStore })),
        },
      ),
    ]
  },
  text: (problem, fix) => {
    const [slow, fast] = [slowestOf(problem.operations(Calls, "add")), slowestOf(fix.operations(Calls, "add"))]
    return {
      answer: prose`Yes, from ${problem.metric("add p50")} ms to as much as ${slow} ms.`,
      steps: [
        prose`A report scans every row for ${problem.metric("report p50")} ms.`,
        prose`Payments queue for the CPU, and take ${slow} ms.`,
      ],
      why: "Short transactions (OLTP) and long analytical scans (OLAP) share one CPU. No lock is involved.",
      fix: prose`Copy each change to a column store, and run reports there. The slowest payment takes ${fast} ms.`,
      price: prose`A second store holds all data again, and lags by up to ${captureLagOf(fix)} ms.`,
    }
  },
  read: "Chaudhuri and Dayal, An Overview of Data Warehousing and OLAP Technology (1997)",
}

/** Returns a function that names the timestamps of the 5 rows around a position by their order: `t1` is the oldest. */
const stampNamesOf = (run: Recording, position: number) => {
  const rows = logOf(run).filter(({ value }) => Math.abs(value.position - position) <= 2)
  return (timestamp: number) => `t${rows.filter(({ value }) => value.at <= timestamp).length}`
}

/** The first event that the analytical store never copies, and the poll that should have returned it. */
const missedChangeOf = (run: Recording) => {
  const copied = new Set(run.events(facts(Captured)).map(({ value }) => value.sale.position))
  const missed = run.first(facts(EventAppended).filter(({ event }) => !copied.has(event.position)))
  const poll = run.first(responses(Timestamps, "since"), missed.at)
  return { event: missed.value.event, poll, newest: poll.value.request.at }
}

export const cdcToOlap: CardSpec = {
  concept: "Change data capture",
  hook: "polling misses a late commit",
  headings: ["Poll for newer timestamps", "Follow the commit log"],
  views: (run, { problem }) => {
    const { event: late, poll, newest } = missedChangeOf(problem)
    const timeOf = stampNamesOf(run, late.position)
    const isShown = (time: number) => time === late.at || time === newest
    const shown = logOf(run).filter(({ value }) => isShown(value.at))
    const copied = new Set(run.events(facts(Captured)).map(({ value }) => value.sale.position))
    const stamps = logOf(run).map(({ value }) => value)
    return [
      sequence(
        run,
        { actors: { c2: "client", store: "database", olap: "copy" } },
        sentRequests(Store, "append").map(({ request: { at } }) =>
          at === late.at ? mark(`row ${timeOf(at)}`, "warn", 1) : undefined,
        ),
        facts(EventAppended).map(({ event: { at } }) => (isShown(at) ? `commits ${timeOf(at)}` : undefined)),
        sentRequests(Feed, "push").map(({ request }) =>
          shown.flatMap(({ value: { position } }) => (carries(request, position) ? `position ${position}` : [])).at(0),
        ),
        facts(Captured)
          .filter(({ sale }) => isShown(sale.at))
          .map(({ sale: { at } }) =>
            at === late.at ? mark(`has ${timeOf(at)}`, "ok") : mark(`has ${timeOf(at)}`, "plain", 2),
          ),
        requests(Timestamps, "since").map(({ request: { at } }) =>
          at === newest ? `after ${timeOf(at)}?` : undefined,
        ),
        responses(Timestamps, "since").map((_, { entry }) =>
          entry === poll.entry ? mark(`skips ${timeOf(late.at)}`, "bad", 3) : undefined,
        ),
      ),
      logs({ title: "rows in commit order (t1 is the oldest timestamp)", first: late.position - 2 }, [
        { name: "database", role: "", entries: stamps.map(({ at }) => timeOf(at)) },
        {
          name: "copy",
          role: "",
          entries: stamps.map(({ at, position }) =>
            copied.has(position) ? timeOf(at) : { label: "lost", tone: "bad", isCommitted: true },
          ),
        },
      ]),
    ]
  },
  text: (problem, fix) => {
    const { event, newest } = missedChangeOf(problem)
    const timeOf = stampNamesOf(problem, event.position)
    const rows = (run: Recording) => run.metric("rows in the analytical store")
    return {
      answer: prose`Yes: ${logOf(problem).length - rows(problem)} of ${logOf(problem).length} rows, permanently.`,
      steps: [
        `A row with timestamp ${timeOf(event.at)} is slow to arrive.`,
        `The newer row ${timeOf(newest)} commits first, and is copied.`,
        `The next poll requests rows after ${timeOf(newest)}, not ${timeOf(event.at)}.`,
      ],
      why: "A row gets its timestamp before it commits, so timestamps are not in commit order.",
      fix: prose`Read the database's log by position, which is the commit order. The copy has all ${rows(fix)} rows.`,
      price: "The database must expose its log, and keep it until every copy has read it.",
    }
  },
  read: "Das et al., All Aboard the Databus! (2012)",
}

/** The first product whose final label differs between the stores, and the 2 requests that wrote it. */
const divergenceOf = (run: Recording) => {
  const labels = new Map(run.events(facts(ProductSaved)).map(({ value }) => [value.product, value.state.label]))
  const writes = Map.groupBy(logOf(run), ({ value }) => value.stream)
  const [product, events] =
    [...writes].find(([stream, events]) => events.at(-1)?.value.request !== labels.get(stream)) ?? []
  if (product === undefined || events === undefined) throw new Error("The stores agree.")
  return { product, labels: events.map(({ value }) => value.request), products: writes.size }
}

export const dualWrite: CardSpec = {
  concept: "Dual write",
  hook: "two stores, two orders",
  headings: ["Clients write to both stores", "The new store follows the log"],
  views: (run, { isFix, problem }) => {
    const { product, labels } = divergenceOf(problem)
    const nameOf = (label: string) => (label === labels[0] ? "A" : "B")
    const write = (label: string) => mark(`set ${nameOf(label)}`, labels.indexOf(label))
    const saves = facts(ProductSaved).filter((saved) => saved.product === product)
    const final = run.last(saves).value.state.label
    return [
      sequence(
        run,
        { actors: { c1: "client", store: "old store", products: "new store", c2: "client" } },
        sentRequests(Store, "append").map(({ request }) =>
          request.stream === product ? write(request.request) : undefined,
        ),
        facts(EventAppended)
          .filter(({ event }) => event.stream === product)
          .map(({ event }) => mark(`label = ${nameOf(event.request)}`, "plain", event.version === 2 ? 1 : undefined)),
        sentRequests(Copies, "mirror").map(({ request: { event } }) =>
          event.stream === product ? write(event.request) : undefined,
        ),
        sentRequests(Feed, "push").map(({ request }) => {
          const names = request.events.flatMap((event) => (event.stream === product ? nameOf(event.request) : []))
          return run.uses("extract=one-log") && names.length > 0 ? `log: ${names.join(", ")}` : undefined
        }),
        saves.map(({ state: { label } }) =>
          label === final
            ? mark(`label = ${nameOf(label)}`, isFix ? "ok" : "bad", 3)
            : mark(`label = ${nameOf(label)}`, "plain", 2),
        ),
      ),
    ]
  },
  text: (problem, fix) => {
    const [log, saves] = [logOf(fix), fix.events(facts(ProductSaved))]
    const lag = 1000 * Math.max(...saves.map(({ at }, nth) => at - (log[nth]?.at ?? at)))
    return {
      answer: prose`No: ${problem.metric("products that differ")} of ${divergenceOf(problem).products} products differ.`,
      steps: [
        "The old store applies A, then B, and keeps B.",
        "B reaches the new store first.",
        "A overwrites it. The stores now differ.",
      ],
      why: "Each store orders concurrent writes by their arrival, and nothing makes the two orders agree.",
      fix: prose`Write only to the old store, and let the new store apply its log in order. ${fix.metric("products that differ")} products differ.`,
      price: prose`The new store lags by up to ${lag} ms, even after a write is acknowledged.`,
    }
  },
  read: `${kleppmann}, chapter 11`,
}

/** Returns a function that gives the age of the oldest event that the first view lacks at a time, in seconds. */
const stalenessOf = (run: Recording) => {
  const [log, applied] = [logOf(run), run.events(appliedToFirstView)]
  return (time: number) => {
    const position = applied.findLast(({ at }) => at <= time)?.value.position ?? 0
    return Math.max(0, time - (log[position]?.at ?? time))
  }
}

const messagesToView = (run: Recording) =>
  run.events(responses(Store, "fetch")).length + run.events(sentRequests(Feed, "push")).length

export const nightlySummary: CardSpec = {
  concept: "Batch and stream processing",
  hook: "as stale as the job's interval",
  headings: ["A periodic job updates the view", "Each event updates the view"],
  prefer: "sync=subscription",
  views: (run) => {
    const [to, applied] = [6.5, run.events(appliedToFirstView)]
    const firstJob = run.first(appliedToFirstView).at
    const points = (events: readonly { readonly at: number }[]) =>
      events.map(({ at }) => ({ from: at, label: mark("", "info") }))
    return [
      chart(
        {
          title: "age of the oldest event that the view lacks, in s",
          to,
          pins: { 1: firstJob / 2, 2: firstJob - 0.2, 3: firstJob + 1.5 },
        },
        { label: "stale", tone: "bad", level: stalenessOf(run) },
      ),
      lanes({ title: "when each of them changes", to }, { store: points(logOf(run)), view: points(applied) }),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`Up to ${problem.metric("p1: longest lag") / 1000} s.`,
    steps: [
      "Payments arrive, but the view does not change.",
      prose`The job finds the view ${problem.metric("p1: most behind")} events behind.`,
      "The view falls behind again until the next job.",
    ],
    why: "An event waits for the next job, so staleness depends on the job's interval, even under light load.",
    fix: prose`Push each event to the view when it commits (a subscription). The view lags by at most ${fix.metric("p1: longest lag")} ms.`,
    price: prose`The store sends the view ${messagesToView(fix)} messages instead of ${messagesToView(problem)}.`,
  }),
  read: `${kleppmann}, chapters 10 and 11`,
}
