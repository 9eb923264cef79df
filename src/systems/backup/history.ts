/** Event streams derived from the trace: the primary's log across failures, its outages and its base backups. */
import { type At, ends, facts, merge, stored } from "#kit"
import { hour } from "./design.ts"
import { Began, type Change, Ended, Log, Opened } from "./protocol.ts"

export interface Entry {
  readonly change: Change
  readonly at: At
}

/**
 * Emits the log whenever a change becomes durable or the primary starts serving. Changes count as lost only at a
 * start.
 */
export const primaryLog = merge(stored(Log), facts(Opened)).mapAccum(
  () => [] as Entry[],
  (log, event, at) => {
    if ("changes" in event) return [log, [{ log, lost: log.splice(event.changes), isStart: true }]]
    log[event.key - 1] ??= { change: event.value, at }
    return [log, [{ log, lost: [], isStart: false }]]
  },
)

/** Emits the length of the outage, in hours, whenever the primary resumes serving. */
export const outages = merge(facts(Opened), ends).mapAccum(
  () => Number.NaN,
  (since, event, { node, time }) => {
    if ("changes" in event) return [Number.NaN, Number.isNaN(since) ? [] : [(time - since) / hour]]
    return [node === "primary" && Number.isNaN(since) ? time : since, []]
  },
)

export const commits = (entries: readonly Entry[]): readonly Entry[] =>
  entries.filter(({ change }) => change.what === "commit")

/** Emits when a base backup starts or ends: the number running on that node and, at an end, the duration in hours. */
export const baseBackups = merge(facts(Began, Ended), ends).mapAccum(
  () => new Map<string, ReadonlyMap<number, number>>(),
  (nodes, event, { node, time }) => {
    const running = new Map("backup" in event ? nodes.get(node) : [])
    nodes.set(node, running)
    if (!("backup" in event)) return [nodes, []]
    const begun = running.get(event.backup) ?? time
    if (event._tag === "Began") running.set(event.backup, time)
    else running.delete(event.backup)
    return [nodes, [{ running: running.size, hours: event._tag === "Ended" ? (time - begun) / hour : undefined }]]
  },
)
