/** Counts the calls of clients and the requests of simulated users, for the tally, the strip and the status of each client. */
import { type Completion, isManual } from "#simulator/consistency"
import { type Entry, Kind } from "#simulator/kernel"
import {
  assert,
  type BoardTally,
  entryOf,
  formatPlainData,
  isAnswered,
  isCheck,
  percentile,
  type TextSpan,
} from "#simulator/kit"
import { formatSeconds } from "#simulator/text"
import { RequestHistory } from "./request-history.ts"

interface ClientState {
  succeeded: number
  /** By number: the start of each pending call in microseconds, oldest first. */
  readonly pending: Map<number, number>
  /** How many of them the user has sent. */
  pendingByHand: number
  /** The outcome of the call that has returned last. */
  outcome?: Completion["outcome"]["_tag"]
}

const idleClient = (): ClientState => ({ succeeded: 0, pending: new Map(), pendingByHand: 0 })

export const noCalls = () => ({
  /** The clients that have made a call, by id. */
  clients: new Map<string, ClientState>(),
  /** `areRequests` is whether the counts include requests of simulated users. */
  calls: { started: 0, succeeded: 0, failed: 0, areRequests: false },
  requests: new RequestHistory(),
  /** The numbers of the pending calls whose latency the strip leaves out. */
  untimed: new Set<number>(),
})

/** The counts at the time `micros`. */
type CallState = ReturnType<typeof noCalls> & { readonly micros: number }

// Counting

/** Counts requests of simulated users, which have ended just now. The result is their latency in milliseconds, or why they have failed. */
export const countRequests = ({ calls, requests, micros }: CallState, result: number | string, count: number): void => {
  const isOk = typeof result === "number"
  requests.count(micros, isOk ? 1000 * result : result, count)
  calls.areRequests = true
  calls.started += count
  calls[isOk ? "succeeded" : "failed"] += count
}

const onCall = (
  state: CallState,
  { at, n, value }: Entry<typeof Kind.call>,
  id: string,
  timed?: readonly string[],
): void => {
  const call = value.call as { readonly _tag: string }
  state.calls.started++
  const client = entryOf(state.clients, id, idleClient())
  client.pending.set(n, at)
  if (isManual(value.id)) client.pendingByHand++
  // A final check is not a request of the workload.
  const isTimed = timed === undefined ? !isCheck(call) : timed.includes(call._tag)
  if (isTimed) state.requests.pending.set(n, at)
  else if (!isCheck(call)) state.untimed.add(n)
}

const onReturn = (state: CallState, { at, n, value }: Entry<typeof Kind.return>, id: string): void => {
  const client = state.clients.get(id)
  assert(client !== undefined, "a call starts before it returns")
  const { outcome } = value
  client.pending.delete(n)
  if (isManual(value.id)) client.pendingByHand--
  client.outcome = outcome._tag
  const isUntimed = state.untimed.delete(n)
  if (outcome._tag === "ok") {
    client.succeeded++
    state.calls.succeeded++
    state.requests.end(at, n, undefined)
    return
  }
  state.calls.failed++
  // The strip has the latency of only some calls, but the failures of all.
  const reason = formatPlainData({ _tag: outcome.reason })
  if (isUntimed) state.requests.count(at, reason)
  else state.requests.end(at, n, reason)
}

/** Applies an entry of the member `id`. `timed` has the tags of the calls whose latency the strip shows, unless it shows all. */
export const countCalls = (state: CallState, entry: Entry, id: string, timed: readonly string[] | undefined): void => {
  if (entry.kind === Kind.call) onCall(state, entry, id, timed)
  if (entry.kind === Kind.return) onReturn(state, entry, id)
  // A group of simulated users records its results as facts. The test of the tag saves that of the Schema.
  if (entry.kind === Kind.fact && entry.value._tag === "Answered" && isAnswered(entry.value)) {
    const { first, again, inTime, took } = entry.value
    countRequests(state, "not served in time", first + again - inTime)
    countRequests(state, percentile(took, 50), inTime)
  }
}

// Reading

/** The ages of a client's overdue calls in microseconds, oldest first. */
export const overdueAgesOf = ({ clients, micros, requests }: CallState, id: string): readonly number[] => {
  const { pending } = clients.get(id) ?? idleClient()
  return Array.from(pending.values(), (since) => micros - since).filter((age) => age > requests.timing.overdue)
}

const statusOf = ({ pending, pendingByHand, outcome }: ClientState, overdueAges: readonly number[]): TextSpan => {
  const [oldest] = overdueAges
  if (overdueAges.length > 1) return [[`${overdueAges.length} calls wait`, `${overdueAges.length} wait`], "warn"]
  if (oldest !== undefined) return [[`waits ${formatSeconds(oldest, 1)} s`, "waits"], "warn"]
  // The user would take the outcome of an earlier call for that of their own.
  if (outcome === undefined || pendingByHand > 0) return [pending.size === 0 ? "idle" : "waits", "dim"]
  if (outcome === "ok") return ["✔ ok", "ok"]
  // A call without a response may have taken effect.
  return [[outcome === "unknown" ? "✗ unknown" : "✗ failed", "✗"], "bad"]
}

/** How many calls of a client have succeeded, and how it is doing now. */
export const summaryOfClient = (state: CallState, id: string) => {
  const client = state.clients.get(id) ?? idleClient()
  return { succeeded: client.succeeded, status: statusOf(client, overdueAgesOf(state, id)) }
}

export const tallyOfCalls = ({ calls }: CallState): BoardTally => {
  const succeeded = { count: calls.succeeded, label: "succeeded", colour: "ok" } as const
  const failed = { count: calls.failed, label: "failed", colour: "bad" } as const
  // A simulated user's request is counted only when it ends, so a number of waiting requests would be false.
  if (calls.areRequests) return { of: "completed requests", terms: [succeeded, failed] }
  const waiting = { count: calls.started - calls.succeeded - calls.failed, label: "waiting", colour: "accent" } as const
  return { of: calls.started === 1 ? "call" : "calls", terms: [succeeded, waiting, failed] }
}
