/** The invariant of final responses. The network can deliver a copy of a request at any later time, to any later primary. */
import { formatEntry } from "#simulator/consistency"
import { always, calls, type EventOrigin, facts, returns } from "#simulator/kit"
import { clientRequestIn } from "../algorithm/config.ts"
import { Appended, Applied } from "../algorithm/facts.ts"
import { AllCalls } from "../algorithm/messages.ts"
import { explainedEntries } from "./observed-logs.ts"

/** A request that may still take effect: it is in progress, or its outcome is unknown. */
interface OpenRequest {
  /** The positions of its entries. */
  readonly entries: Set<string>
  applied?: EventOrigin
}

export const finalResponsesAreFinal = always(
  "A write or a change of members has no further effect after it has succeeded, and none at all if it is rejected.",
  ({ on, check }) => {
    const open = new Map<string, OpenRequest>()
    /** The latest final responses. */
    const responses = new Map<string, EventOrigin>()
    /** The entries that must never be applied, by position. */
    const forbidden = new Map<string, { readonly response: EventOrigin | undefined; readonly appended?: EventOrigin }>()
    /** The last LSN that each epoch's primary has created. */
    const created = new Map<number, number>()

    on(calls(AllCalls), ({ id, call }) => void (call._tag !== "read" && open.set(id, { entries: new Set() })))
    on(returns(AllCalls), ({ id, outcome }, response) => {
      const request = open.get(id)
      if (request === undefined || outcome._tag === "unknown") return
      open.delete(id)
      responses.set(id, response)
      if (responses.size > explainedEntries) responses.delete(responses.keys().next().value ?? "")
      if (outcome._tag !== "refused") return
      for (const position of request.entries) forbidden.set(position, { response })
      const { applied } = request
      check(applied === undefined, () => ({
        because: `${id} is rejected, although ${applied?.node} has applied it`,
        steps: [
          [applied, `${applied?.node} applies ${id}`],
          [response, `${response.node} receives the rejection of ${id}`],
        ],
      }))
    })
    on(facts(Appended), (fact, appended) => {
      if (fact.lsn <= (created.get(fact.epoch) ?? 0)) return
      created.set(fact.epoch, fact.lsn)
      const id = clientRequestIn(fact.request)
      // A deposed primary may append a late copy. That is harmless, because it cannot commit the entry.
      if (open.has(id)) open.get(id)?.entries.add(formatEntry(fact))
      else if (id !== "") forbidden.set(formatEntry(fact), { response: responses.get(id), appended })
    })
    on(facts(Applied), (fact, at) => {
      const id = clientRequestIn(fact.request)
      if (id === "") return
      const request = open.get(id)
      if (request !== undefined) request.applied ??= at
      const late = forbidden.size === 0 ? undefined : forbidden.get(formatEntry(fact))
      check(late === undefined, () => ({
        because: `request ${id} must have no effect after its final response, but ${at.node} applies a copy of it later`,
        steps: [
          [late?.response, `${late?.response?.node} receives the final response to ${id}`],
          [late?.appended, `${late?.appended?.node} appends a late copy of ${id}`],
          [at, `${at.node} applies ${id} as ${formatEntry(fact)}`],
        ],
      }))
    })
  },
)
