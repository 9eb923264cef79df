/** The labels and the metrics of the `row-locks` system. */
import { type ComputedMetrics, facts, labelFor, labels, plural, traceEntries } from "#simulator/kit"
import { Kind } from "#simulator/world"
import { Aborted, Blocked, Calls, Counted, Granted, Recovered, Store } from "./row-locks.ts"

export const messageLabels = [
  labels(
    Calls,
    { act: ({ users }) => `${users} ${users === 1 ? "user updates" : "users update"} the same rows` },
    { act: (counted) => `${counted} counted` },
  ),
  labels(Store, { increment: ({ id }) => `count ${id}` }),
  labelFor(Recovered, ({ commits }) => `reads ${plural(commits.length, "record")} from its disk`),
  labelFor(Counted, ({ id, rows }) => `counts ${id} in ${plural(rows, "row")}`),
  labelFor(Blocked, ({ id, row, holder }) => `${id} waits for row ${row}, locked by ${holder}`),
  labelFor(Granted, ({ id, row }) => `${id} locks row ${row}`),
  labelFor(Aborted, ({ id }) => `${id} is rolled back, and retries`),
]

const tenths = (value: number): number => Math.round(value * 10) / 10

/** The throughput, the write amplification and the contention of a run. */
export const metrics: ComputedMetrics = (on) => {
  const times: number[] = []
  const waitsFor = new Map<string, string>()
  let [rows, bytes, longestQueue, aborts] = [0, 0, 0, 0]
  on(facts(Counted), (fact, { time }) => {
    times.push(time)
    rows += fact.rows
  })
  on(facts(Blocked), ({ id, row }) => {
    waitsFor.set(id, row)
    longestQueue = Math.max(longestQueue, [...waitsFor.values()].filter((each) => each === row).length)
  })
  on(facts(Granted, Aborted), ({ id }) => void waitsFor.delete(id))
  on(facts(Recovered), () => waitsFor.clear())
  on(facts(Aborted), () => void aborts++)
  on(traceEntries(Kind.write), ({ n }) => {
    bytes += n
  })
  return () => {
    const count = times.length
    if (count === 0) return []
    const seconds = ((times.at(-1) ?? 0) - (times[0] ?? 0)) / 1000
    return [
      { name: "actions counted", value: count, unit: "" },
      ...(seconds === 0 ? [] : [{ name: "actions", value: tenths((count - 1) / seconds), unit: "actions/s" }]),
      { name: "rows written for an action", value: tenths(rows / count), unit: "rows" },
      { name: "bytes written for an action", value: Math.round(bytes / count), unit: "bytes" },
      { name: "longest queue for a row", value: longestQueue, unit: "transactions" },
      { name: "aborts", value: aborts, unit: "" },
    ]
  }
}
