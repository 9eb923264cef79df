/** Observes the trace for the board: the log and the role of each node, and the writes that are at risk or lost. It also writes the captions. */
import {
  BoardObserver,
  type BoardWatch,
  type Colour,
  type Events,
  facts,
  observeBetween,
  plural,
  sends,
  traceEntries,
} from "#simulator/kit"
import { faultShape, Kind } from "#simulator/world"
import { membersIn, parameters } from "../algorithm/config.ts"
import {
  Appended,
  Compacted,
  type EntryId,
  Recovered,
  SnapshotInstalled,
  Synced,
  Truncated,
} from "../algorithm/facts.ts"
import { isRequestVote } from "../algorithm/messages.ts"
import { defaultDesign } from "../designs/choices.ts"
import type { ObservedLog, Placed } from "../invariants/observed-logs.ts"
import { isAtLeast } from "../invariants/quorums.ts"
import { watchGroup } from "./disks.ts"
import { observeLosses } from "./losses.ts"
import { observeStates } from "./roles.ts"

/** The label of an entry, as cards use it. A new primary's no-op entry is named after its epoch. */
const labelOf = ({ request, epoch }: EntryId): string => {
  if (request === "") return `e${epoch}`
  return membersIn(request) ? "cfg" : (/^\w{1,6}(?= |$)/.exec(request)?.[0] ?? "?")
}

/** The label of an entry in a log. A no-op entry within an epoch, such as the barrier of a rebuild, opens nothing. */
export const labelAt = (log: ObservedLog, lsn: number): string => {
  const entry = log.entry(lsn) as EntryId
  return entry.request === "" && lsn > 1 && log.entry(lsn - 1)?.epoch === entry.epoch ? "noop" : labelOf(entry)
}

const rangeOf = (labels: readonly string[]): string =>
  labels.length > 3 ? `${labels[0]} to ${labels.at(-1)}` : labels.join(", ")

/** `observeLosses`, with a caption for each event that can lose a write. */
const narrateLosses = (watch: BoardWatch, replicas: readonly string[], acknowledged: Events<Placed>) => {
  const { on, say } = watch
  const countOf = (count: number) => `${plural(count, "acknowledged write")} lost`
  const onTruncated = (node: string, lsn: number) => {
    const log = losses.logs.of(node)
    const labels = Array.from({ length: log.length - lsn }, (_, nth) => labelAt(log, lsn + 1 + nth))
    // A rebuild also truncates a log that is already empty.
    if (labels.length === 0) return
    const ending = losses.writes.some((write) => write.lsn > lsn && log.has(write))
      ? ", to match the primary"
      : `. ${labels.length === 1 ? "That entry was not" : "None was"} acknowledged`
    say(`${node} deletes ${rangeOf(labels)} from index ${lsn + 1} on${ending}.`, "warn")
  }
  const onPrimary = (node: string, epoch: number) => {
    const lost = [...losses.lost].map((request) => labelOf({ request, epoch }))
    if (lost.length > 0) say(`${node} takes over without ${rangeOf(lost)}: ${countOf(lost.length)}.`, "bad")
    else if (losses.writes.length > 0) say(`${node} becomes primary, with every acknowledged write.`, "ok")
    else if (epoch > 1) say(`${node} becomes primary.`, "ok")
  }
  const onWipe = (node: string, count: number) => {
    if (count > 0) say(`${node} loses its disk: ${countOf(count)}.`, "bad")
  }

  // This subscribes first, to read the entries before they are deleted.
  watchGroup(watch, replicas).on(facts(Truncated), ({ lsn }, { node }) => onTruncated(node, lsn))
  const losses = observeLosses(watch, replicas, acknowledged, { onPrimary, onWipe })
  on(acknowledged, (write) => {
    if (losses.lost.has(write.request)) say(`An old primary acknowledges ${labelOf(write)}. It is lost.`, "bad")
  })
  return losses
}

/**
 * Says which disks have a write when it is acknowledged. One bad disk often leaves the latency as it is, which needs an explanation.
 * The board does not observe what a write has waited for, so it does not say that.
 */
export const narrateBadDisks = (group: ObservedGroup): void => {
  const { on, keep, say, design } = group.watch
  const { logs, quorumOf } = group.losses
  const slow = keep(new Set<string>())
  /** The nodes whose disk has refused a write, and has completed none since. */
  const refusing = observeBetween(group.ownWatch, traceEntries(Kind.refuse), facts(Synced, Recovered))
  on(traceEntries(Kind.fault, Kind.heal), ({ kind, value: fault }) => {
    if (faultShape(fault.kind).disk !== "slowed" || !group.replicas.includes(fault.target)) return
    if (kind === Kind.fault) slow.add(fault.target)
    else slow.delete(fault.target)
  })

  const explain = (write: Placed): { readonly how: string; readonly colour: Colour } | undefined => {
    const primary = group.primaryOf(write.epoch)
    if (primary === undefined || slow.size + refusing.size === 0) return undefined
    const holders = logs.holdersOnDisk(write)
    if (!quorumOf(primary).isMetBy(holders)) return undefined
    if (refusing.has(primary) && !holders.includes(primary))
      return { how: `without the disk of the primary ${primary}: other disks were a majority`, colour: "warn" }
    if (slow.size === 0 || design.ack !== "quorum") return undefined
    const fast = holders.filter((node) => !slow.has(node))
    if (fast.length === holders.length) return { how: "before any slow disk had it", colour: "ok" }
    if (quorumOf(primary).isMetBy(fast)) return undefined
    return { how: "by a majority that includes a slow disk", colour: "warn" }
  }
  // Of a series of writes with the same explanation, only the first gets a caption.
  const previous = keep<{ how?: string | undefined }>({})
  on(group.acknowledged, (write) => {
    const current = explain(write)
    if (current && current.how !== previous.how) say(`${labelOf(write)} was committed ${current.how}.`, current.colour)
    previous.how = current?.how
  })
}

export const narrateElections = ({ on, say }: BoardWatch): void =>
  on(sends, ({ message }, { node }) => {
    if (isRequestVote(message) && message.epoch > 1)
      say(`${node} starts an election for epoch ${message.epoch}.`, "info")
  })

/** By node: the last entry that it has replaced by a snapshot. */
const observeSnapshots = ({ on, keep, say }: BoardWatch): ReadonlyMap<string, number> => {
  const compacted = keep(new Map<string, number>())
  on(facts(Compacted, SnapshotInstalled), ({ lsn }, { node }) => void compacted.set(node, lsn))
  on(facts(Recovered), ({ snapshot }, { node }) => void compacted.set(node, snapshot?.lsn ?? 0))
  on(facts(SnapshotInstalled), ({ lsn }, { node }) => say(`${node} installs a snapshot of ${plural(lsn, "entry")}.`))
  return compacted
}

/** Returns a test for an entry that a node has recovered from its disk, although no node had appended it. */
const observeCorruption = ({ on, keep }: BoardWatch) => {
  const keyOf = ({ epoch, request }: EntryId) => `${epoch} ${request}`
  const [appended, corrupt] = [keep(new Set<string>()), keep(new Set<string>())]
  on(facts(Appended), (entry) => void appended.add(keyOf(entry)))
  on(facts(Recovered), ({ entries }) => {
    for (const key of entries.map(keyOf)) if (!appended.has(key)) corrupt.add(key)
  })
  return (entry: EntryId): boolean => corrupt.has(keyOf(entry))
}

/** What the flaws of a run's design allow. */
const flawsOf = (watch: BoardWatch) => {
  const isChanged = (choice: keyof typeof defaultDesign) =>
    (watch.design[choice] ?? defaultDesign[choice]) !== defaultDesign[choice]
  // These flaws let a node lead without the consent of a current majority, or with an outdated log.
  const mayAnyNodeLead = (["promote", "elect", "vote", "change", "fence", "rejoin"] as const).some(isChanged)
  // Such a primary can contradict a replica's snapshot. The replica then discards its whole log.
  const hasEarlySnapshots = (watch.parameters.snapshot ?? parameters.snapshot.default) < parameters.snapshot.default
  const mayDisksForget = isChanged("compact") || isChanged("recover") || (mayAnyNodeLead && hasEarlySnapshots)
  return { mayAnyNodeLead, mayDisksForget, mayRecoverGarbage: isChanged("recover") }
}

/** The search for writes at risk starts at the newest, and ends after this many safe ones. */
const maxSafeWrites = 50

/** The replica group at the latest entry of the trace. */
export class ObservedGroup extends BoardObserver<Events<Placed>> {
  readonly acknowledged = this.application
  readonly replicas = this.cluster.nodes("replica")
  readonly ownWatch = watchGroup(this.watch, this.replicas)
  readonly flaws = flawsOf(this.watch)

  /** The logs, the acknowledged writes, and which of those are lost. */
  readonly losses = narrateLosses(this.watch, this.replicas, this.acknowledged)
  readonly stateOf = observeStates(this.ownWatch)
  readonly #compacted = observeSnapshots(this.ownWatch)
  // Each snapshot of the board would copy all entries, which a recovery with checksums does not need.
  readonly isCorrupt = this.flaws.mayRecoverGarbage ? observeCorruption(this.ownWatch) : () => false

  primaryOf(epoch: number): string | undefined {
    return this.replicas.find((node) => this.stateOf(node).role === "primary" && this.stateOf(node).epoch === epoch)
  }

  /** A learner is a replica that does not vote, according to its own log. */
  isLearner(node: string): boolean {
    return this.stateOf(node).role === "replica" && this.losses.quorumOf(node).among([node]).length === 0
  }

  /** How long a node has had no reason to postpone an election, in minimum election timeouts. */
  silenceOf(node: string): number {
    const timeout = this.watch.parameters.election ?? parameters.election.default
    return (this.cluster.now - this.stateOf(node).contactAt) / timeout
  }

  isInSnapshot(node: string, lsn: number): boolean {
    return lsn <= (this.#compacted.get(node) ?? 0)
  }

  /** The acknowledged writes that a failover could still lose, newest first. */
  writesAtRisk(): readonly Placed[] {
    const { writes, lost } = this.losses
    const atRisk: Placed[] = []
    let safe = 0
    for (let nth = writes.length - 1; nth >= 0 && safe < maxSafeWrites; nth--) {
      const write = writes[nth] as Placed
      if (lost.has(write.request)) continue
      if (this.#isSafe(write)) safe++
      else atRisk.push(write)
    }
    return atRisk
  }

  /** Whether every node that could become primary has the write on disk. A majority of copies is not enough (Raft, Figure 8). */
  #isSafe(write: Placed): boolean {
    const { logs, quorumOf } = this.losses
    const holders = logs.holdersOnDisk(write)
    const onDisk = (node: string) => logs.of(node).positionOf(logs.syncedOn(node))
    const couldWin = (node: string) => {
      if (this.flaws.mayAnyNodeLead) return true
      const end = logs.of(node).hasAt(write) ? onDisk(node) : logs.of(node).end
      const votes = this.replicas.filter((voter) => !holders.includes(voter) || isAtLeast(end, onDisk(voter)))
      return quorumOf(node).isMetBy(votes)
    }
    return this.replicas.every((node) => holders.includes(node) || !couldWin(node))
  }
}
