/** The report of a run that violates an invariant, as the commands print it: in colour where there is a terminal that wants it. */

import { formatReport, loading, type Report, reportOf } from "#report"
import { firstViolated, inPart, type RunResult, versions, withinTime } from "#run"
import { heapUsed } from "../process/heap.ts"
import { Styled, wantsColour } from "./console.ts"

/** How long a run and its report take together, and the report at least, in milliseconds. */
const together = 6000
const least = 1000

/** Tells something of a run for whose sake others are played, as long as whoever waits has patience. */
export const patiently = <A>({ wallMillis }: RunResult, tell: () => A): A => {
  // What a long run has left behind makes room for the others.
  if (wallMillis > least) heapUsed(0)
  return withinTime(Math.max(least, together - wallMillis), tell)
}

/** The same, however long it takes. */
const atLeisure: typeof patiently = (_, tell) => tell()

/** The report on the `preferred` invariant if the run violates it, or else on the first violation, if there is one. */
export const reportOn = (
  result: RunResult,
  load: readonly string[],
  told = atLeisure,
  preferred?: string,
): Report | undefined => {
  const broken =
    result.invariants.find(({ part, name, verdict }) => verdict === "violated" && inPart(part, name) === preferred) ??
    firstViolated(result)
  if (broken === undefined) return undefined
  const { scenario, input } = result
  const finding = { scenario, input, result, invariant: inPart(broken.part, broken.name) }
  return loading(
    told(result, () => reportOf(finding)),
    load,
  )
}

export const printed = (report: Report, ascii: boolean): readonly Styled[] =>
  formatReport(report, { ascii, version: versions.snowglobe, colour: wantsColour() }).map((line) => new Styled(line))
