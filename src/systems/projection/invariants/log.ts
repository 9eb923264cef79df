/** The invariants of the write side: acknowledged events are durable, and concurrent commands lose no update. */
import { always, calls, type EventOrigin, facts, returns, stored } from "#simulator/kit"
import { commands, EventAppended, EventWithheld, restarts, withReplays } from "../algorithm/facts.ts"
import { Calls, isBegin, StoreJournal } from "../algorithm/messages.ts"
import type { Event } from "../algorithm/payments.ts"
import { type Command, streamOf } from "./clients.ts"

const formatEvent = (position: number | undefined): string =>
  position === undefined ? "no event" : `event ${position}`
const euros = (cents: number): string => `${cents / 100} EUR`

const eventTags = { add: "added", settle: "settled", rename: "named", label: "labelled", withdraw: "withdrawn" }

/** Whether an event records a command. Queries check the remaining fields: amounts, names and labels. */
const records = ({ stream, body, request }: Event, call: Command): boolean =>
  stream === streamOf(call) &&
  body._tag === eventTags[call._tag] &&
  (body._tag !== "added" || (call._tag === "add" && body.product === call.product && body.item === request))

export const log = {
  "acknowledged-events-survive": always(
    "An acknowledged command has exactly one event in the log, permanently. A rejected command has none.",
    ({ on, check }) => {
      /** The events of the log, by request id. */
      const events = new Map<string, { readonly position: number; readonly at: EventOrigin }>()
      /** The response to each command: the position of its event, or undefined for a rejection. */
      const responses = new Map<string, { readonly position: number | undefined; readonly at: EventOrigin }>()
      const compare = (id: string, now: EventOrigin): void => {
        const known = responses.get(id)
        if (known === undefined) return
        const { position } = known
        const event = events.get(id)
        check(event?.position === position, () => {
          const [required, seen] = [formatEvent(position), formatEvent(event?.position)]
          const response = position === undefined ? "rejected" : `acknowledged as ${required}`
          return {
            because: `command ${id} was ${response}, but the log has ${seen} for it`,
            steps: [
              [known.at, `${known.at.node}'s command ${id} is ${response}`],
              [now, `the store's log now has ${seen} for command ${id}`],
            ],
          }
        })
      }
      on(restarts, (part) => void (part === "store" && events.clear()))
      const sent = new Map<string, Command>()
      on(calls(Calls, ...commands), ({ id, call }) => void sent.set(id, call))
      on(withReplays(EventAppended, EventWithheld), ({ event }, now) => {
        const { request, position, stream, body } = event
        const call = sent.get(request)
        if (call !== undefined && !records(event, call)) {
          const command = `${call._tag} of ${streamOf(call)} (${request})`
          check(false, () => `event ${position}, "${body._tag}" in ${stream}, does not match the ${command}`)
        }
        const before = events.get(request)
        events.set(request, { position, at: now })
        if (before === undefined || before.position === position) compare(request, now)
        else check(false, () => `command ${request} has two events, ${before.position} and ${position}`, before.at)
      })
      on(restarts, (part, now) => {
        if (part === "store") for (const id of responses.keys()) compare(id, now)
      })
      on(returns(Calls, ...commands), ({ id, outcome }, now) => {
        if (outcome._tag === "unknown") return
        const position = outcome._tag === "ok" ? outcome.value.wrote.position : undefined
        responses.set(id, { position, at: now })
        compare(id, now)
      })
    },
  ),
  "events-are-durable-first": always(
    "An event is in the log, where clients and subscribers can see it, only after it is on the store's disk.",
    ({ on, check }) => {
      const onDisk = new Set<string>()
      on(stored(StoreJournal), ({ value }) => void (isBegin(value) || onDisk.add(value.request)))
      const events = facts(EventAppended, EventWithheld).filter(({ event }) => event.body._tag !== "skipped")
      on(events, ({ event: { request, position } }) =>
        check(onDisk.has(request), () => `${request} is event ${position} of the log, but is not on disk yet`),
      )
    },
  ),
  "no-lost-update": always(
    "The total in each event includes every earlier addition to the same payment, and no item that was removed.",
    ({ on, check }) => {
      const totals = new Map<string, { readonly total: number; readonly at: EventOrigin }>()
      const amounts = new Map<string, number>()
      on(restarts, (part) => void (part === "store" && totals.clear()))
      on(withReplays(EventAppended), ({ event }, now) => {
        const { stream, position, body } = event
        const before = totals.get(stream)
        // The amounts in version 1 of an event are whole euros.
        const unit = body._tag === "added" && body.version === 1 ? 100 : 1
        if (body._tag === "added") amounts.set(body.item, body.amount * unit)
        if (body._tag === "voided")
          totals.set(stream, { total: (before?.total ?? 0) - (amounts.get(body.item) ?? 0), at: now })
        if (body._tag !== "added" && body._tag !== "settled") return
        const total = (before?.total ?? 0) + (body._tag === "added" ? body.amount * unit : 0)
        const [stated, earlier] = [body.total * unit, before?.total ?? 0]
        totals.set(stream, { total, at: now })
        if (before === undefined && stated === total) return
        check(stated === total, () => ({
          because: `the total of ${stream} must be ${euros(total)}, but event ${position} sets it to ${euros(stated)}`,
          steps: [
            [before?.at, `an event brings the total of ${stream} to ${euros(earlier)}`],
            [
              now,
              `event ${position} ${body._tag === "added" ? `adds ${euros(total - earlier)}` : "settles the payment"}, but is based on the earlier total of ${euros(stated - total + earlier)}`,
            ],
          ],
        }))
      })
    },
  ),
}
