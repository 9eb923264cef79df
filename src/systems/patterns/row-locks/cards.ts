/** The explanation cards of the `row-locks` scenarios. */
import { facts, requests } from "#simulator/kit"
import { type CardSpec, chart, lanes, mark, prose, type Recording } from "#simulator/run"
import { Blocked, Counted, Granted, Store } from "./row-locks.ts"

/** The number of transactions that wait for a lock, after each change. */
const waiting = facts(Blocked, Granted).scan(0, (count, { _tag }) => count + (_tag === "Blocked" ? 1 : -1))

const commitTimesOf = (run: Recording) => new Map(run.events(facts(Counted)).map(({ at, value }) => [value.id, at]))

const counterOf = (row: string) => row.split("/")[0] ?? row

export const hotCounter: CardSpec = {
  concept: "Lock contention",
  hook: "one hot row limits throughput",
  headings: ["The counter is 1 row", "The counter is sharded"],
  change: "count=slots",
  views: (run) => {
    const commits = commitTimesOf(run)
    const grants = run.events(facts(Granted).filter(({ row }) => counterOf(row) === "day"))
    const rows = [...Map.groupBy(grants, ({ value }) => value.row)].sort(([a], [b]) => a.localeCompare(b))
    const frame = { from: 0.22, to: 0.27 }
    const holders = rows.map(([, own], row) => [
      `row ${row + 1}`,
      own
        .filter(({ at, value }) => at < frame.to && (commits.get(value.id) ?? at) > frame.from)
        .map(({ at, value }, nth) => ({
          from: at,
          to: commits.get(value.id) ?? at,
          label: mark("", nth % 2, nth === 1 ? 1 : undefined),
        })),
    ])
    return [
      chart(
        { title: "transactions that wait for a lock", to: 3, pins: { 2: 0.9 } },
        { label: "waiting", tone: "bad", level: run.events(waiting) },
      ),
      lanes({ title: "lock holders: each box is 1 increment", ...frame }, Object.fromEntries(holders)),
    ]
  },
  text: (one, sharded) => ({
    answer: prose`Only ${one.metric("actions")}.`,
    steps: [
      prose`Each increment holds the row's lock for ${one.parameter("hold")} ms.`,
      prose`Up to ${one.metric("longest queue for a row")} others queue behind it.`,
    ],
    why: "One row allows one increment at a time, so the lock's hold time limits throughput. More CPUs do not help.",
    fix: prose`Shard the counter: each increment locks 1 of ${sharded.parameter("slots")} rows. A burst of increments takes ${sharded.metric("act p50")} ms instead of ${one.metric("act p50")} ms (p50).`,
    price: prose`A read must add up ${sharded.parameter("slots")} rows.`,
  }),
  read: "Gray and Reuter, Transaction Processing: Concepts and Techniques (1993)",
}

/** The 2 waits that form a cycle. The transaction that holds the day's row comes first. */
const cycleOf = (run: Recording) => {
  const waits = run.events(facts(Blocked)).map(({ value }) => value)
  const cycle = waits.filter(({ id, holder }) => waits.some((other) => other.id === holder && other.holder === id))
  if (cycle.length !== 2) throw new Error("The run has no cycle of 2 transactions.")
  return cycle.sort((a, b) => b.row.localeCompare(a.row))
}

/** When a transaction requests each lock and gets it. Only waits are recorded, so the other times follow from the work on each row. */
const locksOf = (run: Recording, id: string) => {
  const { at: arrived, value } = run.first(requests(Store).filter(({ request }) => request.id === id))
  const { counters } = value.request
  const own = run.events(facts(Blocked, Granted).filter((fact) => fact.id === id))
  let time = arrived
  return (run.uses("locks=ordered") ? counters.toSorted() : counters).map(counterOf).map((counter) => {
    const [blocked, granted] = own.filter((each) => counterOf(each.value.row) === counter)
    const lock = { counter, requested: time, granted: blocked === undefined ? time : (granted?.at ?? run.end) }
    time = lock.granted + run.parameter("hold") / counters.length / 1000
    return lock
  })
}

export const deadlock: CardSpec = {
  concept: "Deadlock",
  hook: "two locks in opposite order",
  headings: ["Lock rows in any order", "Lock rows in one global order"],
  prefer: "locks=ordered",
  views: (run, { problem }) => {
    const [cycle, commits] = [cycleOf(problem), commitTimesOf(run)]
    const spans = cycle.flatMap(({ id }, nth) =>
      locksOf(run, id)
        .filter(({ counter }) => cycle.some(({ row }) => counterOf(row) === counter))
        .map(({ counter, requested, granted }) => {
          const stuck = { from: requested, to: granted, label: mark(`waits for ${"BA"[nth]}, forever`, "bad", 3) }
          const queued = { from: requested, to: granted, label: mark("queued", "dim") }
          const held = { from: granted, to: commits.get(id) ?? run.end, label: mark("holds", nth, nth + 1) }
          const ifGranted = granted > requested ? [queued, held] : [held]
          const own = granted === run.end ? [stuck] : ifGranted
          return [`${"AB"[nth]}: ${counter} row`, own] as const
        }),
    )
    return [
      lanes(
        { title: "the locks of transactions A and B, in request order", from: 0.3, to: 0.355 },
        Object.fromEntries(spans),
      ),
      chart(
        { title: "transactions committed", to: 2.5 },
        {
          label: "committed",
          tone: "ok",
          level: [...commits.values()].map((at, nth) => ({ at, value: nth + 1 })),
        },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: "Neither.",
    steps: [
      "A locks the day row, then needs the feature row.",
      "B locks the feature row, then needs the day row.",
      "Each waits for the other, forever.",
    ],
    why: "The waits form a cycle, and a transaction releases its locks only when it commits.",
    fix: prose`Sort the rows before locking them, so that no cycle can form. ${fix.metric("actions counted")} transactions commit instead of ${problem.metric("actions counted")}.`,
    price: "A transaction must know all its rows in advance, and every code path must use the same order.",
  }),
  read: "Coffman, Elphick and Shoshani, System Deadlocks (1971)",
}
