/** The choices a replicated log must make, each with the way the articles make it and the way that keeps the invariants. */
import type { NodeContext } from "#kit"

const staleByDesign = { linearizable: "Reads from followers are allowed to be stale." } as const

export const designs = {
  ack: {
    description: "When does the primary acknowledge a write?",
    values: {
      quorum: "The primary acknowledges a write once a quorum (a majority) has stored it on disk.",
      applied: "A quorum has stored and applied a write before the primary acknowledges it.",
      all: "The primary acknowledges a write once every node has stored it on disk.",
      two: {
        description: "The primary acknowledges a write once 2 nodes have stored it, whatever the cluster size.",
        breaks: ["acknowledged-writes-survive"],
      },
      local: {
        description: "The primary acknowledges a write once it is on its own disk (asynchronous replication).",
        breaks: ["acknowledged-writes-survive", "every-successor-is-complete"],
      },
      memory: {
        description: "The primary acknowledges from memory, before the write is on any disk.",
        breaks: ["acknowledged-writes-survive"],
      },
      // A primary may leave its own disk out (Ongaro 2014, "Consensus: Bridging Theory and Practice", section 10.2.1), but not count it.
      "unsynced-primary": {
        description: "The primary counts itself in the quorum before it has synced the write.",
        breaks: ["acknowledged-writes-survive"],
      },
    },
  },
  commit: {
    description: "Which entries does the primary commit once a quorum has them?",
    values: {
      "own-epoch":
        "An entry of the current epoch commits once a quorum stores it, which also commits all earlier entries.",
      // Ongaro and Ousterhout 2014, "In Search of an Understandable Consensus Algorithm", section 5.4.2 and Figure 8.
      "any-epoch": {
        description: "Any entry commits once a quorum stores it, even an entry of an earlier epoch.",
        // It takes four elections at the right instants: storms hardly ever show it, and aimed runs do.
        breaks: ["acknowledged-writes-survive"],
      },
    },
  },
  read: {
    description: "Which node serves a read?",
    values: {
      session: {
        description: "Any node that has caught up with the client's session token serves the read.",
        unspecified: {
          linearizable: "A session token covers the client's own calls, not the writes of other clients.",
        },
      },
      confirmed: "The primary serves a read after a quorum confirms that it is still the primary.",
      lease:
        "The primary serves reads while it holds a lease: a quorum's promise not to elect another node for a time.",
      "wall-clock-lease": {
        description: "The primary times its read lease by the wall clock, which can jump back.",
        breaks: ["read-your-writes", "monotonic-reads", "linearizable"],
      },
      primary: {
        description: "Any node that believes it is the primary serves reads.",
        breaks: ["read-your-writes", "monotonic-reads", "linearizable"],
      },
      any: {
        description: "Any node serves reads, however far it lags behind.",
        breaks: ["read-your-writes", "monotonic-reads"],
        unspecified: staleByDesign,
      },
      sticky: {
        description: "A client reads from one fixed node, and switches only after a timeout.",
        breaks: ["read-your-writes", "monotonic-reads"],
        unspecified: staleByDesign,
      },
      cookie: {
        description: "A client reads from the primary for 2 s after a write, and then from any node.",
        breaks: ["read-your-writes", "monotonic-reads"],
        unspecified: staleByDesign,
      },
    },
  },
  promote: {
    description: "Which node takes over when the primary stops responding?",
    values: {
      fenced: "A quorum elects a node with an up-to-date log for a new epoch, as in Raft.",
      latest: {
        description: "The most up-to-date reachable node promotes itself, without a quorum.",
        breaks: ["one-primary-per-epoch", "acknowledged-writes-survive"],
      },
    },
  },
  vote: {
    description: "Where does a node store its vote?",
    values: {
      "on-disk": "A node writes its vote to disk before it sends the vote.",
      // The same paper, Figure 2: epoch and vote are persistent state.
      "in-memory": {
        description: "A node keeps its vote in memory, so it can vote twice in an epoch after a restart.",
        breaks: ["one-primary-per-epoch"],
      },
    },
  },
  fence: {
    description: "What does a node do with entries from the primary of an older epoch?",
    values: {
      epoch: "A node rejects a primary of an older epoch: the epoch is a fencing token.",
      none: {
        description: "A node accepts entries from any primary, even one of an older epoch.",
        breaks: ["epochs-never-go-back"],
      },
    },
  },
  rejoin: {
    description: "What does a former primary do with entries that it never replicated?",
    values: {
      rewind: "A former primary truncates its log where it diverges from the new primary's log.",
      resume: {
        description: "A former primary keeps its divergent entries and appends new ones after them.",
        breaks: ["logs-agree", "state-is-a-prefix"],
      },
    },
  },
  apply: {
    description: "In which order does a replica apply entries?",
    values: {
      "in-order": "A replica applies entries in log order.",
      "on-arrival": {
        description: "A replica applies entries in arrival order.",
        breaks: ["state-is-a-prefix"],
      },
    },
  },
  recover: {
    description: "Which records of its write-ahead log does a restarted node trust?",
    values: {
      checksum: "Recovery verifies each record's checksum and sequence number, and truncates a torn write.",
      "trust-length": {
        description: "Recovery checks only each record's length, so it can accept a torn write.",
        breaks: ["recovers-the-durable-prefix"],
      },
    },
  },
  backlog: {
    description: "What happens when writes arrive faster than replicas apply them?",
    values: {
      backpressure: "The primary rejects writes while a live node lags too far behind.",
      unbounded: {
        description: "The primary accepts every write, so replication lag grows without limit.",
        breaks: ["converges"],
      },
    },
  },
} as const

export const parameters = {
  nodes: { description: "Number of nodes that store the log", min: 3, max: 5, default: 3 },
  clients: { description: "Number of clients", min: 1, max: 4, default: 2 },
  keys: { description: "Number of keys", min: 1, max: 4, default: 2 },
  apply: { description: "Time to apply one entry, in ms", min: 0, max: 2000, default: 0 },
  lag: { description: "Delay before the primary replicates an entry, in ms", min: 0, max: 400, default: 0 },
  election: {
    description: "Minimum election timeout, in ms (randomized up to twice this value)",
    min: 250,
    max: 1000,
    default: 250,
  },
} as const

/** What a node or a client of a replicated log knows of itself. */
export type Place = NodeContext<keyof typeof parameters, typeof designs, "replica">
export type ReplicationDesign = Place["design"]

/** The design in which every choice is sound: the first of each. */
export const soundDesign: ReplicationDesign = {
  ack: "quorum",
  commit: "own-epoch",
  read: "session",
  promote: "fenced",
  vote: "on-disk",
  fence: "epoch",
  rejoin: "rewind",
  apply: "in-order",
  recover: "checksum",
  backlog: "backpressure",
}

/** Times in milliseconds, counts in entries. */
export const timing = {
  /** Between two heartbeats of a primary. */
  heartbeat: 120,
  /** How long a node that asks its peers for their status waits for their answers. */
  status: 200,
  /** How many permanent entries a live node may keep waiting before writes are refused. */
  backlog: 4,
  /** A follower that left so many heartbeats unanswered is not live. */
  missedHeartbeats: 5,
  /** The most entries in one message. */
  batch: 64,
  /** Between two tries of a disk that is full. */
  diskRetry: 50,
  /** A client waits so long for one answer, and so long altogether. */
  attempt: 400,
  writeDeadline: 2_500,
  readDeadline: 1_500,
  /** Between two attempts. */
  backoff: 25,
  /** The articles' cookie (003:60). */
  cookie: 2_000,
} as const

/** The smallest number of nodes of which any two sets overlap. */
export const majorityOf = (nodes: number): number => Math.floor(nodes / 2) + 1
