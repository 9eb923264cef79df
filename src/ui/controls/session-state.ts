/** Facts about a session on which several controls depend. */
import type { Design } from "#simulator/kit"
import type { Session } from "../session/session.ts"

/** Whether the run has ended, and its end is displayed. */
export const isAtEnd = ({ run, at, head }: Session): boolean => run.ended && at === head

/** Whether the run has all of these design values and parameters. */
export const hasDesign = ({ design }: Session, values: Design): boolean =>
  Object.entries(values).every(([name, value]) => design[name] === value)
