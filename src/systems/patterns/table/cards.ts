/** The explanation cards of the `table` scenarios. */
import { facts, requests } from "#simulator/kit"
import { type CardSpec, chart, lanes, mark, prose, type Recording } from "#simulator/run"
import { counters, PagesWritten, pageTime, Table, UserActions } from "./secondary-index.ts"

const pagesRead = (run: Recording) => run.metric("pages read for a lookup")
const pagesWritten = (run: Recording) => run.metric("pages written for an action")

export const missingIndex: CardSpec = {
  concept: "Full table scan",
  hook: "the missing index",
  headings: ["No index on the user column", "A B-tree index on the user column"],
  prefer: "index=searched",
  views: (run, { isFix }) => {
    const scans = run.uses("index=none")
    const frame = { from: 0.8, to: 1.675 }
    const lookups = run.operations(UserActions, "find")
    const inserts = run.operations(UserActions, "act")
    const slowest = Math.max(...inserts.map(({ millis }) => millis))
    const plan = prose`${scans ? "scan" : "index"}: ${pagesRead(run)} pages`
    const latencies = inserts.map(({ to: at, millis: value }) => ({ at, value }))
    return [
      lanes(
        { title: "requests, which share 1 disk", ...frame },
        {
          lookup: lookups.map(({ from, to }) => ({ from, to, label: mark(plan, isFix ? "ok" : "bad", 1) })),
          inserts: inserts.map(({ from, to, millis }) => ({
            from,
            to,
            label: scans && millis === slowest ? mark("waits for disk", "warn", 2) : mark("", "info"),
          })),
        },
      ),
      chart(
        { title: "latency of each insert, in ms", ...frame, every: 0.025 },
        { label: "inserts", tone: "info", peak: latencies },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`All ${pagesRead(problem)}.`,
    steps: [
      prose`The lookup reads the whole table, in ${problem.metric("find p50")} ms.`,
      prose`An insert waits behind it, and takes ${problem.metric("act p99")} ms.`,
    ],
    why: "Without an index, any page may hold a row of this user, so the cost grows with the table.",
    fix: prose`Index the searched column. The lookup reads ${pagesRead(fix)} pages, and takes ${fix.metric("find p50")} ms.`,
    price: prose`Each insert also updates the index: it writes ${pagesWritten(fix)} pages instead of ${pagesWritten(problem)}.`,
  }),
  read: "Comer, The Ubiquitous B-Tree (1979)",
}

export const eightCounters: CardSpec = {
  concept: "Write amplification",
  hook: "one action, many pages",
  headings: [`Update ${counters} counter tables`, "Append 1 row"],
  views: (run, { isFix }) => {
    const start = run.first(requests(Table, "insert")).at
    const tables = run.uses("action=append")
      ? ["actions"]
      : Array.from({ length: counters }, (_, nth) => `counter ${nth + 1}`)
    const page = pageTime.random / 1000
    const spans = tables.map((name, nth) => {
      const from = start + 2 * nth * page
      const laterStep = nth === counters - 1 ? 2 : undefined
      const step = nth === 0 ? 1 : laterStep
      const label = mark("row + index page", isFix ? "ok" : "bad", step)
      return [name, [{ from, to: from + 2 * page, label }]] as const
    })
    const pages = run.events(facts(PagesWritten).map(({ pages }) => pages))
    return [
      lanes({ title: "the disk writes for 1 action, by table", from: 0.1, to: 0.116 }, Object.fromEntries(spans)),
      chart(
        { title: "pages written per second", from: 0.1, to: 2.1, every: 0.1 },
        { label: "pages", tone: "info", rate: pages },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`It writes ${pagesWritten(problem)}.`,
    steps: [
      "A counter's update writes a row and its index.",
      prose`The action does that ${counters} times: ${pagesWritten(problem)} pages.`,
    ],
    why: "Each total that is kept up to date at write time adds its own pages to every action.",
    fix: prose`Append 1 row, and compute totals later. An action writes ${pagesWritten(fix)} pages, and takes ${fix.metric("act p50")} ms instead of ${problem.metric("act p50")} ms (p50).`,
    price: "A total needs a query over the rows, or a background job whose result lags.",
  }),
  read: "Athanassoulis et al., Designing Access Methods: The RUM Conjecture (2016)",
}
