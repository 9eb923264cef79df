/** The labels and the metrics of the `schema-migration` system. */
import { type ComputedMetrics, calls, facts, hundredths, labelFor, labels, plural, successes } from "#simulator/kit"
import { Calls, Recovered, RowRead, RowWritten, type Step, StepDone, Store } from "./expand-contract.ts"

const formatStep = (step: Step): string => {
  switch (step.kind) {
    case "expand":
      return "expand: the new column is added"
    case "release":
      return `release ${step.release} is deployed`
    case "retire":
      return `release ${step.release} is retired`
    case "backfill":
      return "backfill: every row has the new column"
    case "verify":
      return "verify: both columns agree"
    case "contract":
      return "contract: the old column is dropped"
  }
}

const formatPrice = (euros: number | null): string => String(euros ?? "nothing")

export const messageLabels = [
  labels(
    Calls,
    {
      price: ({ order, euros }) => `set order ${order} to ${euros}`,
      quote: ({ order }) => `get the price of order ${order}`,
      bill: ({ order }) => `another team bills order ${order}`,
    },
    { price: () => "done", quote: formatPrice, bill: formatPrice },
  ),
  labels(Store, {
    write: ({ order, euros, release }) => `set order ${order} to ${euros}, release ${release}`,
    read: ({ order, release }) => `read order ${order}, release ${release}`,
    progress: () => "read the progress of the migration",
    step: ({ nth }) => `run step ${nth + 1} of the migration`,
    fill: ({ from }) => `backfill from row ${from}`,
  }),
  labelFor(Recovered, ({ changes }) => `reads ${plural(changes.length, "record")} from its disk`),
  labelFor(
    RowWritten,
    ({ order, row }) => `writes row ${order}: ${row.euros ?? "no"} euros, ${row.cents ?? "no"} cents`,
  ),
  labelFor(RowRead, ({ order, release, euros }) => `reads row ${order} for release ${release}: ${formatPrice(euros)}`),
  labelFor(StepDone, ({ step }) => formatStep(step)),
]

/** The duration and the size of the backfill, and the highest latency of a write. */
export const metrics: ComputedMetrics = (on) => {
  let began: number | undefined
  let took: number | undefined
  let [rows, longestWrite] = [0, 0]
  /** The times at which rows were filled. The rows of a batch share one. */
  const batches = new Set<number>()
  const called = new Map<string, number>()
  on(facts(StepDone), ({ step }, { time }) => {
    if (step.kind === "backfill" && began !== undefined) took = time - began
    else if (took === undefined) began = time
  })
  on(facts(RowWritten), ({ price }, { time }) => {
    if (price !== undefined || took !== undefined) return
    rows++
    batches.add(time)
  })
  on(calls(Calls, "price"), ({ id }, { time }) => void called.set(id, time))
  on(successes(Calls, "price"), ({ id }, { time }) => {
    longestWrite = Math.max(longestWrite, time - (called.get(id) ?? time))
  })
  return () =>
    took === undefined
      ? []
      : [
          { name: "backfill took", value: hundredths(took), unit: "ms" },
          { name: "backfilled", value: rows, unit: "rows" },
          { name: "batches", value: batches.size, unit: "" },
          { name: "longest write of a row", value: hundredths(longestWrite), unit: "ms" },
        ]
}
