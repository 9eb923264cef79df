/** The metrics of a replicated log: replication lag, stale reads, and the data loss (RPO) and outage (RTO) of failovers. */
import { isBefore, type LogPosition } from "#simulator/consistency"
import {
  type ComputedMetrics,
  calls,
  facts,
  hundredths,
  latencyPercentiles,
  type Metric,
  returns,
  successes,
} from "#simulator/kit"
import {
  Appended,
  Applied,
  Elected,
  Followed,
  lastRecovered,
  Recovered,
  SnapshotInstalled,
  SnapshotTaken,
  Synced,
  Truncated,
} from "../algorithm/facts.ts"
import { Calls, keyName } from "../algorithm/messages.ts"
import { AcknowledgedWrites, explainedEntries, logChanges, ObservedLogs } from "../invariants/observed-logs.ts"
import { observeQuorums } from "../invariants/quorums.ts"

/** Counts reads, and those that returned a version older than an acknowledged write. */
class Staleness {
  reads = 0
  stale = 0

  add(isStale: boolean): void {
    this.reads++
    if (isStale) this.stale++
  }

  metric(name: string): readonly Metric[] {
    return this.reads === 0 ? [] : [{ name, value: hundredths((this.stale * 100) / this.reads), unit: "%" }]
  }
}

const micros = (all: readonly number[]) => all.map((millis) => millis * 1000)

export const metrics: ComputedMetrics = (on, { nodes = 1, apply = 0 }) => {
  const quorumOf = observeQuorums(on, nodes)

  // Clients

  const begun = new Map<string, { readonly time: number; readonly newest: ReadonlyMap<string, LogPosition> }>()
  /** The newest acknowledged version of each key. `own` has the same for each client's own writes. */
  const newest = new Map<string, LogPosition>()
  const own = new Map<string, LogPosition>()
  const [ofOthers, ofOwn] = [new Staleness(), new Staleness()]
  const logs = new ObservedLogs()
  const acknowledged = new AcknowledgedWrites<{ readonly time: number }>(on, logs)
  let outage = 0
  /** The last synced LSN of each node. */
  const disks = new Map<string, number>()
  let fewestDisks = nodes
  on(calls(Calls), ({ id, call }, { time }) => {
    begun.set(id, { time, newest: call._tag === "read" ? new Map(newest) : newest })
  })
  on(successes(Calls), ({ id, call, response }, { node, time }) => {
    const known = begun.get(id)?.newest
    const key = keyName(call.key)
    const session = `${node} ${key}`
    const { wrote, saw } = response
    if (wrote !== undefined) {
      fewestDisks = Math.min(fewestDisks, [...disks.values()].filter((lsn) => lsn >= wrote.lsn).length)
      const before = acknowledged.recent.at(-1)
      if (before !== undefined && wrote.epoch > before.epoch) outage = Math.max(outage, time - before.time)
      acknowledged.recent.push({ ...wrote, request: id, time })
      const last = newest.get(key)
      if (last === undefined || isBefore(last, wrote)) newest.set(key, wrote)
      own.set(session, wrote)
    }
    if (saw === undefined) return
    const written = own.get(session)
    const fresh = known?.get(key)
    if (written !== undefined) ofOwn.add(isBefore(saw, written))
    else if (fresh !== undefined) ofOthers.add(isBefore(saw, fresh))
  })
  on(returns(Calls), ({ id }) => void begun.delete(id))

  // Nodes

  const appended = new Map<string, { readonly lsn: number; readonly time: number }>()
  const snapshots = { taken: 0, installed: 0 }
  const lags: number[] = []
  /** The last applied LSN of each node. */
  const applied = new Map<string, number>()
  let longestBacklog = 0
  const leaders = new Map<number, string>()
  const followers = new Map<string, Set<string>>()
  /** The last epoch that a majority has followed. */
  let latest = 0
  let failovers = 0
  const lost = new Set<string>()
  on(logChanges, (fact, { node }) => logs.update(node, fact))
  on(facts(Appended), ({ lsn, epoch, author }, { node, time }) => {
    longestBacklog = Math.max(longestBacklog, lsn - (applied.get(node) ?? 0))
    if (author === node) appended.set(`${epoch}/${lsn}`, { lsn, time })
  })
  on(facts(Recovered), (fact, { node }) => {
    disks.set(node, lastRecovered(fact))
    // Entries that are replayed after a restart do not count as backlog.
    applied.set(node, lastRecovered(fact))
  })
  on(facts(SnapshotTaken), ({ lsn }) => {
    snapshots.taken++
    for (const [position, entry] of appended) if (entry.lsn <= lsn - explainedEntries) appended.delete(position)
  })
  on(facts(SnapshotInstalled), ({ lsn }, { node }) => {
    snapshots.installed++
    applied.set(node, lsn)
  })
  on(facts(Synced), ({ lsn }, { node }) => void disks.set(node, lsn))
  on(facts(Truncated), ({ lsn }, { node }) => void disks.set(node, Math.min(lsn, disks.get(node) ?? 0)))
  on(facts(Applied), ({ lsn, epoch }, { node, time }) => {
    applied.set(node, Math.max(lsn, applied.get(node) ?? 0))
    const since = appended.get(`${epoch}/${lsn}`)?.time
    if (since !== undefined && leaders.get(epoch) !== node) lags.push(time - since)
  })
  on(facts(Elected), ({ epoch }, { node }) => void leaders.set(epoch, node))
  on(facts(Followed), ({ epoch, primary }, { node }) => {
    const leadership = `${epoch} ${primary}`
    const all = (followers.get(leadership) ?? new Set([primary])).add(node)
    followers.set(leadership, all)
    const leader = leaders.get(epoch)
    if (!quorumOf(primary).isMetBy(all) || epoch <= latest || leader === undefined) return
    if (latest > 0) {
      failovers++
      for (const write of acknowledged) if (write.epoch < epoch && !logs.of(leader).has(write)) lost.add(write.request)
    }
    latest = epoch
  })

  return () => [
    ...latencyPercentiles("replica lag", micros(lags)),
    ...(apply === 0 ? [] : [{ name: "longest backlog", value: longestBacklog, unit: "entries to apply" }]),
    ...(acknowledged.size === 0
      ? []
      : [{ name: "acknowledged writes on disk", value: fewestDisks, unit: `of ${nodes} nodes at least` }]),
    ...ofOthers.metric("stale reads of others' writes"),
    ...ofOwn.metric("stale reads of one's own write"),
    ...(snapshots.taken === 0
      ? []
      : [
          { name: "snapshots taken", value: snapshots.taken, unit: "" },
          { name: "snapshots installed", value: snapshots.installed, unit: "" },
        ]),
    ...(failovers === 0
      ? []
      : [
          { name: "failovers", value: failovers, unit: "" },
          { name: "RPO", value: lost.size, unit: "acknowledged writes lost" },
          ...(outage === 0 ? [] : [{ name: "RTO", value: hundredths(outage), unit: "ms" }]),
        ]),
  ]
}
