/**
 * Exercise: state the invariant of a replicated log (safety).
 *
 * A primary appends each write to its log, copies it to the other nodes, and then acknowledges it to the client. If the primary fails,
 * another node takes over, and the others replace any entries that conflict with its log. Nodes crash and the network splits, but no
 * disk is lost. The runs use Snowglobe's own `replication` system, with 3 or 5 nodes.
 *
 * The correct design is Raft. Its primary needs the votes of a majority, and no node votes for a candidate whose log is behind its own.
 *
 * What may a client rely on? Write the rule that is true in every state of Raft, and false once one of these designs has done harm:
 * - ack=local: the primary acknowledges a write once it is on its own disk;
 * - ack=two: the primary acknowledges a write once 2 nodes have it, whatever the number of nodes;
 * - promote=latest: a node that loses contact with the primary promotes itself, without an election.
 *
 * The rule must be pure: it reads only its argument, and remembers nothing between calls.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check log-invariant
 */

/** The cluster, just after one of these fields has changed. A write is a unique name, such as "w1". */
export interface Cluster {
  /** The writes in the log of each node, oldest first, as in `{ n1: ["w1", "w2"], n2: ["w1"], n3: [] }`. It includes crashed nodes. */
  readonly logs: Readonly<Record<string, readonly string[]>>
  /** The newest primary, such as "n1". It is null at the start, and from that node's crash until the next primary takes over. */
  readonly primary: string | null
  /** The writes for which a client has received an acknowledgement, in the order of the acknowledgements. */
  readonly acknowledged: readonly string[]
}

export function invariant({ logs, primary, acknowledged }: Cluster): boolean {
  throw new Error("TODO: return whether this state is allowed")
}
