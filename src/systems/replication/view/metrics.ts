/** The metrics of a replicated log: replication lag, stale reads, and the data loss (RPO) and outage (RTO) of failovers. */
import { isBefore, type LogPosition } from "#simulator/consistency"
import {
  calls,
  combineMetrics,
  counter,
  entryOf,
  facts,
  latencyPercentiles,
  type MetricGroup,
  returns,
  rounded,
  successes,
  type Watch,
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

/** The share of the reads that returned a version older than an acknowledged write. */
const staleShare = (writes: string, { fresh, stale }: { readonly fresh: number; readonly stale: number }) =>
  fresh + stale > 0 && rounded(`stale reads of ${writes}`, (stale * 100) / (fresh + stale), "%")

const micros = (all: readonly number[]) => all.map((millis) => millis * 1000)

/** By epoch: the node that has won its election. */
const observeLeaders = (on: Watch["on"]): ReadonlyMap<number, string> => {
  const leaders = new Map<number, string>()
  on(facts(Elected), ({ epoch }, { node }) => void leaders.set(epoch, node))
  return leaders
}

/** How long replicas need to apply an entry. The backlog is reported only if applying takes time. */
const lagMetrics: MetricGroup = (on, { apply = 0 }) => {
  /** By epoch and LSN: when the primary appended the entry. */
  const appended = new Map<string, { readonly lsn: number; readonly time: number }>()
  /** The last applied LSN of each node. */
  const applied = new Map<string, number>()
  const leaders = observeLeaders(on)
  const lags: number[] = []
  let longestBacklog = 0
  on(facts(Appended), ({ lsn, epoch, author }, { node, time }) => {
    longestBacklog = Math.max(longestBacklog, lsn - (applied.get(node) ?? 0))
    if (author === node) appended.set(`${epoch}/${lsn}`, { lsn, time })
  })
  // Entries that are replayed after a restart do not count as backlog.
  on(facts(Recovered), (fact, { node }) => void applied.set(node, lastRecovered(fact)))
  on(facts(SnapshotInstalled), ({ lsn }, { node }) => void applied.set(node, lsn))
  on(facts(SnapshotTaken), ({ lsn }) => {
    for (const [position, entry] of appended) if (entry.lsn <= lsn - explainedEntries) appended.delete(position)
  })
  on(facts(Applied), ({ lsn, epoch }, { node, time }) => {
    applied.set(node, Math.max(lsn, applied.get(node) ?? 0))
    const since = appended.get(`${epoch}/${lsn}`)?.time
    if (since !== undefined && leaders.get(epoch) !== node) lags.push(time - since)
  })
  return () => [
    ...latencyPercentiles("replica lag", micros(lags)),
    apply > 0 && rounded("longest backlog", longestBacklog, "entries to apply"),
  ]
}

/** The fewest disks that had a write when it was acknowledged. */
const durabilityMetrics: MetricGroup = (on, { nodes = 1 }) => {
  /** The last synced LSN of each node. */
  const disks = new Map<string, number>()
  let fewest: number | undefined
  on(facts(Recovered), (fact, { node }) => void disks.set(node, lastRecovered(fact)))
  on(facts(Synced), ({ lsn }, { node }) => void disks.set(node, lsn))
  on(facts(Truncated), ({ lsn }, { node }) => void disks.set(node, Math.min(lsn, disks.get(node) ?? 0)))
  on(successes(Calls), ({ response: { wrote } }) => {
    if (wrote === undefined) return
    fewest = Math.min(fewest ?? nodes, [...disks.values()].filter((lsn) => lsn >= wrote.lsn).length)
  })
  return () => [fewest !== undefined && rounded("acknowledged writes on disk", fewest, `of ${nodes} nodes at least`)]
}

const stalenessMetrics: MetricGroup = (on) => {
  /** The newest acknowledged version of each key. `own` has the same for each client's own writes. */
  const newest = new Map<string, LogPosition>()
  const own = new Map<string, LogPosition>()
  /** By pending call: the versions that it must see. For a read, they are the newest ones when it began. */
  const required = new Map<string, ReadonlyMap<string, LogPosition>>()
  const reads = { own: { fresh: 0, stale: 0 }, others: { fresh: 0, stale: 0 } }
  on(calls(Calls), ({ id, call }) => void required.set(id, call._tag === "read" ? new Map(newest) : newest))
  on(successes(Calls), ({ id, call, response: { wrote, saw } }, { node }) => {
    const key = keyName(call.key)
    const session = `${node} ${key}`
    if (wrote !== undefined) {
      const last = newest.get(key)
      if (last === undefined || isBefore(last, wrote)) newest.set(key, wrote)
      own.set(session, wrote)
    }
    if (saw === undefined) return
    const expected = own.get(session) ?? required.get(id)?.get(key)
    const counts = own.has(session) ? reads.own : reads.others
    if (expected !== undefined) counts[isBefore(saw, expected) ? "stale" : "fresh"]++
  })
  on(returns(Calls), ({ id }) => void required.delete(id))
  return () => [staleShare("others' writes", reads.others), staleShare("one's own write", reads.own)]
}

const snapshotMetrics: MetricGroup = (on) => {
  const [taken, installed] = [counter(on, facts(SnapshotTaken)), counter(on, facts(SnapshotInstalled))]
  return () => (taken() > 0 ? [rounded("snapshots taken", taken()), rounded("snapshots installed", installed())] : [])
}

/** The acknowledged writes that failovers have lost (RPO), and the longest wait for a write across one (RTO). */
const failoverMetrics: MetricGroup = (on, { nodes = 1 }) => {
  const quorumOf = observeQuorums(on, nodes)
  const logs = new ObservedLogs()
  const acknowledged = new AcknowledgedWrites<{ readonly time: number }>(on, logs)
  on(logChanges, (fact, { node }) => logs.update(node, fact))

  let outage = 0
  on(successes(Calls), ({ id, response: { wrote } }, { time }) => {
    if (wrote === undefined) return
    const before = acknowledged.recent.at(-1)
    if (before !== undefined && wrote.epoch > before.epoch) outage = Math.max(outage, time - before.time)
    acknowledged.recent.push({ ...wrote, request: id, time })
  })

  const leaders = observeLeaders(on)
  const followers = new Map<string, Set<string>>()
  /** The last epoch that a majority has followed. */
  let latest = 0
  let failovers = 0
  const lost = new Set<string>()
  on(facts(Followed), ({ epoch, primary }, { node }) => {
    const all = entryOf(followers, `${epoch} ${primary}`, new Set([primary])).add(node)
    const leader = leaders.get(epoch)
    if (!quorumOf(primary).isMetBy(all) || epoch <= latest || leader === undefined) return
    if (latest > 0) {
      failovers++
      for (const write of acknowledged) if (write.epoch < epoch && !logs.of(leader).has(write)) lost.add(write.request)
    }
    latest = epoch
  })

  return () => {
    if (failovers === 0) return []
    return [
      { name: "failovers", value: failovers, unit: "" },
      { name: "RPO", value: lost.size, unit: "acknowledged writes lost" },
      outage !== 0 && rounded("RTO", outage, "ms"),
    ]
  }
}

export const metrics = combineMetrics(lagMetrics, durabilityMetrics, stalenessMetrics, snapshotMetrics, failoverMetrics)
