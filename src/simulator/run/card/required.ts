/** What a written card needs of a run. If the run lacks it, these throw, and the report shows the default card instead of a wrong one. */
import type { TimeBand } from "./model.ts"
import type { Recording } from "./recording.ts"

export const required = <A>(value: A | undefined, what: string): A => {
  if (value === undefined) throw new Error(`The run has no ${what}.`)
  return value
}

/** When the first fault of a run is in force. */
export const firstFaultOf = (run: Recording): TimeBand => required(run.bands()[0], "fault")
