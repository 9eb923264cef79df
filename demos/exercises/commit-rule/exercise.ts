/**
 * Exercise: the commit rule of a replicated log (Raft).
 *
 * A cluster of 3 or 4 nodes elects a leader for each term. The leader appends entries to its log, and copies them to the followers
 * one by one. It acknowledges a write when the entry is committed. You decide when that is.
 *
 * These rules are already implemented:
 * - A node needs the votes of a majority, including its own, to become the leader.
 * - A node votes only for a candidate whose log is at least as up to date as its own. The log whose last entry has the higher
 *   term is more up to date. If those terms are equal, the longer log is.
 * - A new leader appends 1 entry of its own term at once, and overwrites the followers' entries that conflict with its log.
 *
 * Your function must keep 2 invariants:
 * - commits-survive: a node that lacks a committed entry can never win an election.
 * - commits-advance: while a majority of the nodes is up, the leader commits its whole log.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check commit-rule
 */

export interface Leader {
  /** The term in which this leader was elected. */
  readonly term: number
  /** The term of each entry on the leader's disk. Entries are numbered from 1, so `log[0]` is the term of entry 1. */
  readonly log: readonly number[]
  /** For each follower, how many of the leader's entries it has confirmed to be on its disk. The leader is not in this list. */
  readonly matched: readonly number[]
}

/**
 * Returns the number of the last entry that is safe to commit, or 0 if there is none. That also commits all entries before it.
 * The leader calls this function whenever a follower confirms an entry, and remembers the highest result of its term.
 */
export function commitIndex({ term, log, matched }: Leader): number {
  throw new Error("TODO: return the number of the last entry that is safe to commit")
}
