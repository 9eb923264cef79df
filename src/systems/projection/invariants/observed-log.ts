/** The event log, as the invariants of its readers see it. */
import type { EventOrigin, ViolationStep, Watch } from "#simulator/kit"
import { EventAppended, restarts, withReplays } from "../algorithm/facts.ts"
import type { Body } from "../algorithm/payments.ts"

/** Tracks the events by position, and the position of the last one. `stepOf` names an event that a reader lacks. */
export const observeLog = (on: Watch["on"]) => {
  const events = new Map<number, { readonly body: Body; readonly at: EventOrigin }>()
  const stepOf = (position: number): ViolationStep => {
    const { body, at } = events.get(position) ?? {}
    const isPoison = body?._tag === "added" && body.version === 2 && body.currency !== "EUR"
    return [at, `the log has event ${position}${isPoison ? `, in the unknown currency ${body.currency}` : ""}`]
  }
  const log = { head: 0, events, stepOf }
  on(restarts, (part) => {
    if (part !== "store") return
    log.head = 0
    events.clear()
  })
  on(withReplays(EventAppended), ({ event: { position, body } }, at) => {
    log.head = position
    events.set(position, { body, at })
  })
  return log
}
