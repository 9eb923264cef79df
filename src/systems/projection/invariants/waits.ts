/** The time that a correct node needs for a backlog. It is measured on the disks and links, so a node cannot excuse itself. */
import {
  calls,
  type EventOrigin,
  entryOf,
  facts,
  latest,
  requests,
  responses,
  returns,
  sentRequests,
  starts,
  traceEntries,
  type Watch,
  wipes,
} from "#simulator/kit"
import { Kind } from "#simulator/world"
import { timing } from "../algorithm/config.ts"
import { EventAppended, EventApplied, withReplays } from "../algorithm/facts.ts"
import { Calls, Store, Views } from "../algorithm/messages.ts"

/**
 * Besides CPU time, an event costs one durable write, and the first event of a batch costs a round trip to the store. Returns a
 * function that gives these milliseconds for the event that a node has just applied. Further writes and requests do not count.
 */
export const observeWaits = (on: Watch["on"]): ((node: string) => number) => {
  const nodes = new Map<string, { wroteAt: number; disk: number; fetchedAt: number; network: number }>()
  const waitsOf = (node: string) => entryOf(nodes, node, { wroteAt: 0, disk: 0, fetchedAt: 0, network: 0 })
  // A node that starts syncs its files without a write.
  on(starts, (_, { node, time }) => {
    waitsOf(node).wroteAt = time
  })
  on(traceEntries(Kind.write, Kind.sync), ({ kind }, { node, time }) => {
    const waits = waitsOf(node)
    if (kind === Kind.write) waits.wroteAt = time
    else waits.disk = time - waits.wroteAt
  })
  on(sentRequests(Store, "fetch"), (_, { node, time }) => {
    waitsOf(node).fetchedAt = time
  })
  // The round trip is twice the request's way, so that a slow response of the store excuses nothing.
  on(requests(Store, "fetch"), ({ from }, { time }) => {
    const waits = waitsOf(from)
    waits.network = 2 * (time - waits.fetchedAt)
  })
  return (node) => {
    const waits = waitsOf(node)
    const millis = waits.disk + waits.network
    waits.disk = 0
    waits.network = 0
    return millis
  }
}

/** Returns a function that gives the position of the last event in the log. */
const observeHead = (on: Watch["on"]): (() => number) => {
  let head = 0
  on(withReplays(EventAppended), ({ event }) => {
    head = Math.max(head, event.position)
  })
  return () => head
}

/** The queries whose view has spent half of the client's deadline on events from before the call. */
export const observeQueriesBehindBacklog = ({
  on,
  parameters: { views = 0, work = 0 },
}: Pick<Watch, "on" | "parameters">): ReadonlySet<string> => {
  const takeWait = observeWaits(on)
  const head = observeHead(on)
  /** The latest query of each client. */
  const queries = new Map<
    string,
    { readonly id: string; readonly view: string; readonly head: number; waited: number }
  >()
  const delayed = new Set<string>()
  on(calls(Calls, "show"), ({ id, call }, { node }) => {
    queries.set(node, { id, view: `p${(call.view % views) + 1}`, head: head(), waited: 0 })
  })
  on(facts(EventApplied), ({ view, position }, { node }) => {
    const millis = work * views + takeWait(node)
    for (const query of queries.values()) {
      if (query.view !== view || query.head < position) continue
      query.waited += millis
      if (query.waited > timing.deadline / 2) delayed.add(query.id)
    }
  })
  return delayed
}

/**
 * Calls `onWait` for each wait that can delay a removal. The catalogue applies the event at a `position` with one durable
 * write. A removal has no position, and costs a round trip and a durable write on the store.
 */
export const observeCatalogueWaits = (on: Watch["on"], onWait: (millis: number, position?: number) => void): void => {
  const [catalogue, store] = ["products", "store"]
  const takeWait = observeWaits(on)
  let [applied, sentAt, roundTrip] = [0, 0, 0]
  on(wipes, (_, { node }) => {
    if (node === catalogue) applied = 0
  })
  on(traceEntries(Kind.write, Kind.sync), ({ kind }, { node }) => {
    if (node !== catalogue) return
    if (kind === Kind.write) applied++
    else onWait(takeWait(catalogue), applied)
  })
  on(sentRequests(Store, "append"), (_, { node, time }) => {
    if (node === catalogue) sentAt = time
  })
  on(requests(Store, "append"), ({ from }, { time }) => {
    if (from === catalogue) roundTrip = 2 * (time - sentAt)
  })
  // The store may have to finish the write of another request first.
  on(facts(EventAppended), ({ event }) => {
    if (event.body._tag === "voided") onWait(roundTrip + 2 * takeWait(store))
  })
}

/**
 * The rebuilds that have timed out because the log is long. A rebuild spends its view's CPU time on every event. It may be late if
 * that leaves less of the client's deadline for its reads and its write than the timeout of one request.
 */
export const observeLongRebuilds = ({
  on,
  parameters: { work = 0, views = 1 },
}: Pick<Watch, "on" | "parameters">): ReadonlySet<string> => {
  const long = new Set<string>()
  const head = observeHead(on)
  on(returns(Calls, "rebuild"), ({ id, call, outcome }) => {
    const cpuMillis = head() * work * ((call.view % views) + 1)
    if (outcome._tag === "unknown" && cpuMillis > timing.deadline - timing.request) long.add(id)
  })
  return long
}

interface OpenRebuild {
  readonly view: string
  readonly at: EventOrigin
}

/** The requests for a rebuild to which their node has not responded, oldest first. A restart ends a rebuild too. */
export const observeOpenRebuilds = (on: Watch["on"]): ReadonlyMap<string, OpenRebuild> => {
  const open = new Map<string, OpenRebuild>()
  on(requests(Views, "replay"), ({ request: { request: id, view } }, at) => void entryOf(open, id, { view, at }))
  on(responses(Views, "replay"), ({ request }) => void open.delete(request.request))
  on(starts, (_, { node }) => {
    for (const [id, { at }] of open) if (at.node === node) open.delete(id)
  })
  return open
}

/**
 * Returns a function that gives the oldest open rebuild. It is overdue once it has had the time to read and fold the whole log without
 * faults. It gets every other turn on its CPU.
 */
export const observeOldestRebuild = ({
  on,
  now,
  parameters: { work = 0, views = 1, batch = 1 },
}: Pick<Watch, "on" | "now" | "parameters">): (() => (OpenRebuild & { readonly isOverdue: boolean }) | undefined) => {
  const open = observeOpenRebuilds(on)
  const head = observeHead(on)
  const calm = latest(on, traceEntries(Kind.calm))
  return () => {
    const [oldest] = open.values()
    if (oldest === undefined) return undefined
    const since = Math.max(oldest.at.time, calm()?.at.time ?? 0)
    const needed = timing.deadline + head() * (2 * work * views + timing.request / batch)
    return { ...oldest, isOverdue: now() - since > needed }
  }
}
