/** The event log, as the liveness properties of its readers see it. */
import type { EventOrigin, ViolationStep, Watch } from "#simulator/kit"
import { EventAppended, restarts, withReplays } from "../algorithm/facts.ts"

/** Tracks the position of the last event. `stepOf` names an event that a reader lacks. */
export const observeLog = (on: Watch["on"]) => {
  const origins = new Map<number, EventOrigin>()
  const log = {
    head: 0,
    stepOf: (position: number): ViolationStep => [origins.get(position), `the log has event ${position}`],
  }
  on(restarts, (part) => {
    if (part === "store") log.head = 0
  })
  on(withReplays(EventAppended), ({ event: { position } }, at) => {
    log.head = position
    origins.set(position, at)
  })
  return log
}
