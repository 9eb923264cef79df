/** Which violations pause playback. One failure often violates several invariants, and only one of them is the subject. */
import { declarationOf } from "#simulator/kit"
import type { Session, ViolationInfo } from "../../session/session.ts"

const isSubject = ({ scenario }: Session, invariant: string): boolean => scenario.about.includes(invariant)

/** Built-in invariants apply to every system, so no system lists them. */
const isBuiltIn = ({ scenario }: Session, invariant: string): boolean =>
  !scenario.system.invariants.some(({ name }) => name === invariant)

/** A flawed design declares what it `breaks`, and what else it `canBreak`. If the former is the subject, the latter is a side effect. */
const isSideEffect = (session: Session, invariant: string): boolean => {
  const { breaks, canBreak } = declarationOf(session.scenario.system, session.run.setup.design)
  return breaks.some((each) => isSubject(session, each)) && Object.hasOwn(canBreak, invariant)
}

/** Whether the design is declared to violate a further subject of the scenario, which will pause the run. */
export const expectsViolation = (session: Session): boolean => {
  const { breaks } = declarationOf(session.scenario.system, session.run.setup.design)
  const hasHappened = (invariant: string) =>
    session.violations.some(({ name, at }) => name === invariant && at <= session.at)
  return breaks.some((each) => isSubject(session, each) && !hasHappened(each))
}

/** Whether the user has changed the run since a violation, or at all if there is none. */
const hasUserActedSince = ({ actions, isChanged }: Session, previous: ViolationInfo | undefined): boolean =>
  previous === undefined ? isChanged || actions.length > 0 : actions.some(({ at }) => at > previous.at)

/** Whether a violation pauses playback. An unchanged scenario ignores system invariants that it is not about. */
export const pausesAt = (session: Session, { name, entry }: ViolationInfo): boolean => {
  const reported = session.reportedInvariant
  const isPastReported = session.violations.some((each) => each.name === reported && each.entry < entry)
  if (reported !== undefined && !isPastReported) return name === reported
  if (isSubject(session, name)) return true
  if (isSideEffect(session, name)) return false
  if (isBuiltIn(session, name)) return true
  const earlier = session.violations.filter((each) => each.entry < entry)
  // The scenario's own violation stays the subject, and keeps its diagram.
  if (earlier.some((each) => isSubject(session, each.name))) return false
  // Only the first violation after each action of the user pauses the run.
  return hasUserActedSince(session, earlier.at(-1))
}
