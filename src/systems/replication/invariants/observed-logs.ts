/**
 * The logs of the nodes, as an invariant reconstructs them from facts.
 *
 * An observed log always starts at LSN 1: a snapshot stands for the entries that its author had when it took it. So an
 * invariant can still check a write that the nodes have compacted. To keep its own memory small, it folds such entries
 * into one summary that all logs share, which takes 8 bytes for each entry and loses nothing.
 *
 * A board copies these classes, so they have no `#private` fields.
 */
import type { LogPosition } from "#simulator/consistency"
import { facts, type Watch } from "#simulator/kit"
import { membersIn } from "../algorithm/config.ts"
import {
  Appended,
  type EntryId,
  type Fact,
  isSameEntry,
  Recovered,
  type SnapshotId,
  SnapshotInstalled,
  SnapshotTaken,
  snapshotKey,
  Truncated,
} from "../algorithm/facts.ts"

/** The facts that change the entries of an observed log. */
export const logChanges = facts(Appended, Truncated, Recovered, SnapshotTaken, SnapshotInstalled)

/** An invariant keeps the steps that explain a violation for at least this many of the newest entries. */
export const explainedEntries = 1000

/** An entry with its position, such as an acknowledged write. */
export type Placed = LogPosition & EntryId

export const formatWrite = (request: string): string =>
  membersIn(request) === undefined ? `write ${request}` : "the change of members"

/** Unlike `formatEntry`, it names epoch 1 too, for a sentence that contrasts epochs. */
export const formatPlaced = ({ request, epoch, lsn }: Placed): string =>
  `${request === "" ? "a no-op" : formatWrite(request)} as entry ${lsn} of epoch ${epoch}`

/** The start of the log, as the first node to compact it had it. */
class Summary {
  readonly requests: string[] = []
  /** Each epoch with the LSN of its first entry. */
  private readonly epochs: LogPosition[] = []

  entry(lsn: number): EntryId | undefined {
    const request = this.requests[lsn - 1]
    const epoch = this.epochs.findLast((first) => first.lsn <= lsn)?.epoch ?? 0
    return request === undefined ? undefined : { epoch, request }
  }

  push({ epoch, request }: EntryId): void {
    const lsn = this.requests.push(request)
    if (epoch !== this.epochs.at(-1)?.epoch) this.epochs.push({ epoch, lsn })
  }
}

/** One log: the first `folded` entries of the summary, and then entries of its own. */
export class ObservedLog {
  private readonly summary: Summary
  private folded: number
  private readonly own: EntryId[]

  constructor(summary: Summary, folded = 0, own: EntryId[] = []) {
    this.summary = summary
    this.folded = folded
    this.own = own
  }

  get length(): number {
    return this.folded + this.own.length
  }

  entry(lsn: number): EntryId | undefined {
    return lsn > this.folded ? this.own[lsn - 1 - this.folded] : this.summary.entry(lsn)
  }

  /** The position of the last entry. */
  get end(): LogPosition {
    return this.positionOf(this.length)
  }

  positionOf(lsn: number): LogPosition {
    return { epoch: this.entry(lsn)?.epoch ?? 0, lsn }
  }

  /** All entries. It takes time for each one, so call it only for an explanation. */
  entries(): readonly EntryId[] {
    return Array.from({ length: this.length }, (_, index) => this.entry(index + 1) as EntryId)
  }

  /** Whether the log has a request at the given LSN. */
  hasAt({ request, lsn }: Placed): boolean {
    return this.entry(lsn)?.request === request
  }

  /** Whether the log has a request at any LSN. It is fast if the request is at the given one. */
  has(write: Placed): boolean {
    return this.hasAt(write) || this.lsnOf(write.request) > 0
  }

  /** The LSN of a request's first entry, or 0. It searches the whole log. */
  lsnOf(request: string): number {
    const folded = this.summary.requests.indexOf(request) + 1
    if (folded > 0 && folded <= this.folded) return folded
    const index = this.own.findIndex((entry) => entry.request === request)
    return index < 0 ? 0 : this.folded + index + 1
  }

  /** The length of the prefix that two logs have in common. */
  commonLength(other: ObservedLog): number {
    const end = Math.min(this.length, other.length)
    let lsn = Math.min(this.folded, other.folded)
    while (lsn < end && isSameEntry(this.entry(lsn + 1), other.entry(lsn + 1))) lsn++
    return lsn
  }

  copy(upTo = this.length): ObservedLog {
    const folded = Math.min(this.folded, upTo)
    return new ObservedLog(this.summary, folded, this.own.slice(0, upTo - folded))
  }

  append(entry: EntryId): void {
    this.own.push(entry)
  }

  truncate(lsn: number): void {
    this.folded = Math.min(this.folded, lsn)
    this.own.splice(lsn - this.folded)
  }

  /** Moves the entries up to an LSN into the summary. It stops at an entry that contradicts the summary. */
  fold(upTo: number): void {
    const before = this.folded
    for (const entry of this.own) {
      if (this.folded >= upTo) break
      const known = this.summary.entry(this.folded + 1)
      if (known === undefined) this.summary.push(entry)
      else if (!isSameEntry(known, entry)) break
      this.folded++
    }
    this.own.splice(0, this.folded - before)
  }
}

/** The log of every node, and how much of it is on disk. Pass it each of the `logChanges`, and `Synced` if disks matter. */
export class ObservedLogs {
  readonly summary = new Summary()
  private readonly logs = new Map<string, ObservedLog>()
  private readonly synced = new Map<string, number>()
  private readonly snapshots = new Map<string, ObservedLog>()

  update(node: string, fact: Fact): void {
    const log = this.of(node)
    if (fact._tag === "Appended") log.append(fact)
    else if (fact._tag === "Synced") this.synced.set(node, fact.lsn)
    else if (fact._tag === "Truncated") {
      log.truncate(fact.lsn)
      this.synced.set(node, Math.min(this.syncedOn(node), fact.lsn))
    } else if (fact._tag === "SnapshotTaken") {
      log.fold(fact.lsn)
      this.snapshots.set(snapshotKey(fact), log.copy(fact.lsn))
    } else if (fact._tag === "SnapshotInstalled") this.logs.set(node, this.inSnapshot(fact))
    else if (fact._tag === "Recovered") {
      const recovered = this.recoveredIn(fact)
      this.logs.set(node, recovered)
      this.synced.set(node, recovered.length)
    }
  }

  /** The entries that a snapshot replaces. There are none if no node has taken such a snapshot. */
  inSnapshot(snapshot: SnapshotId | undefined): ObservedLog {
    return (snapshot && this.snapshots.get(snapshotKey(snapshot))?.copy()) ?? new ObservedLog(this.summary)
  }

  /** The log that a node has after a recovery. */
  recoveredIn({ snapshot, entries }: typeof Recovered.Type): ObservedLog {
    const log = this.inSnapshot(snapshot)
    for (const entry of entries) log.append(entry)
    return log
  }

  /** Notes that a node has lost its disk. */
  wipe(node: string): void {
    this.synced.set(node, 0)
  }

  of(node: string): ObservedLog {
    const log = this.logs.get(node) ?? new ObservedLog(this.summary)
    if (log.length === 0) this.logs.set(node, log)
    return log
  }

  /** The nodes that have started. */
  get nodes(): readonly string[] {
    return [...this.logs.keys()].sort()
  }

  /** The nodes that have a write in their log. */
  holders(write: Placed): readonly string[] {
    return this.nodes.filter((node) => this.of(node).hasAt(write))
  }

  /** The nodes that have a write on disk. */
  holdersOnDisk(write: Placed): readonly string[] {
    return this.holders(write).filter((node) => write.lsn <= this.syncedOn(node))
  }

  /** The last entry that a node has on disk. */
  syncedOn(node: string): number {
    return this.synced.get(node) ?? 0
  }
}

/** The acknowledged writes. Of an old write that is in the summary, only the LSN is kept, and no `Details`. */
export class AcknowledgedWrites<Details extends object = object> {
  recent: (Placed & Details)[] = []
  readonly #folded: number[] = []
  readonly #summary: Summary

  constructor(on: Watch["on"], { summary }: ObservedLogs) {
    this.#summary = summary
    on(facts(SnapshotTaken), ({ lsn }) => {
      if (lsn <= explainedEntries) return
      const isOld = (write: Placed) =>
        write.lsn <= lsn - explainedEntries && isSameEntry(summary.entry(write.lsn), write)
      for (const write of this.recent) if (isOld(write)) this.#folded.push(write.lsn)
      this.recent = this.recent.filter((write) => !isOld(write))
    })
  }

  get size(): number {
    return this.#folded.length + this.recent.length
  }

  *[Symbol.iterator](): Generator<Placed | (Placed & Details)> {
    for (const lsn of this.#folded) yield { lsn, ...(this.#summary.entry(lsn) as EntryId) }
    yield* this.recent
  }
}
