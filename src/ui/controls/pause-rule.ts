/** Which violations pause playback. One failure often violates several invariants, and only one of them is the subject. */
import { declarationOf } from "#simulator/kit"
import type { Session, ViolationInfo } from "../session/session.ts"

/** Whether a violation pauses playback. An unchanged scenario ignores system invariants that it is not about. */
export const pausesAt = (session: Session, { name, entry }: ViolationInfo): boolean => {
  const { scenario, run, violations, actions, isChanged } = session
  if (scenario.about.includes(name)) return true
  // If the scenario is about an invariant in the design's `breaks`, those in its `canBreak` are only side effects.
  const { breaks, canBreak } = declarationOf(scenario.system, run.setup.design)
  if (breaks.some((each) => scenario.about.includes(each)) && Object.hasOwn(canBreak, name)) return false
  // Only the first violation after each action of the user pauses the run.
  const earlier = violations.filter((each) => each.entry < entry)
  const previous = earlier.at(-1)
  const isCaused = previous === undefined ? isChanged || actions.length > 0 : actions.some(({ at }) => at > previous.at)
  // The scenario's own violation stays the subject, and keeps its picture.
  if (isCaused && !earlier.some((each) => scenario.about.includes(each.name))) return true
  // Built-in invariants, which apply to every system, always pause.
  return !scenario.system.invariants.some((each) => each.name === name)
}
