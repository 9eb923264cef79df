/**
 * A log whose start has been deleted. It keeps two small indexes of the deleted entries, which are part of a snapshot:
 * their epochs, for the consistency check, and the LSN of each client request, so that a retry is recognized. Raft can
 * therefore call `epochAt` and `find` without knowing about compaction.
 */
import { assert } from "#simulator/kit"
import { RaftLog } from "../algorithm/log.ts"
import type { Snapshot } from "../algorithm/messages.ts"

/** The epoch of an entry that a snapshot replaces. */
export const epochIn = (epochs: Snapshot["epochs"], lsn: number): number =>
  epochs.findLast(([, first]) => first <= lsn)?.[0] ?? 0

export class CompactedLog extends RaftLog {
  /** The epochs of the entries up to `offset`, at least. */
  #epochs: Snapshot["epochs"] = []

  override epochAt(lsn: number): number {
    return lsn > this.offset ? super.epochAt(lsn) : epochIn(this.#epochs, lsn)
  }

  /** Each epoch up to an LSN, with the LSN of its first entry. */
  epochsUpTo(upTo: number): Snapshot["epochs"] {
    const epochs = this.#epochs.filter(([, first]) => first <= this.offset)
    for (const { epoch, lsn } of this.slice(this.offset, upTo))
      if (epoch !== epochs.at(-1)?.[0]) epochs.push([epoch, lsn])
    return epochs
  }

  requestsUpTo(upTo: number): Snapshot["requests"] {
    return [...this.lsnByRequest].filter(([, lsn]) => lsn <= upTo)
  }

  forgetRequestsUpTo(upTo: number): void {
    for (const [request, lsn] of this.lsnByRequest) if (lsn <= upTo) this.lsnByRequest.delete(request)
  }

  /** Deletes the entries up to an LSN from memory. */
  dropUpTo(lsn: number): void {
    assert(this.offset <= lsn && lsn <= this.last, "compaction moves forward, within the log")
    this.#epochs = this.epochsUpTo(lsn)
    this.entries.splice(0, lsn - this.offset)
    this.offset = lsn
  }

  /** Replaces the whole log in memory with a snapshot. */
  startAfter({ lsn, epochs, requests }: Snapshot): void {
    this.entries.length = 0
    this.offset = lsn
    this.#epochs = epochs
    this.lsnByRequest.clear()
    for (const [request, position] of requests) this.lsnByRequest.set(request, position)
  }
}
