/** The design choices of the backup system, and the invariants that each flawed value violates. */
export const designs = {
  method: {
    description: "What does the archive contain?",
    values: {
      "base-and-wal": "The archive holds base backups and the write-ahead log, for point-in-time recovery.",
      dump: {
        description: "The archive holds only periodic base backups.",
        breaks: ["losses-stay-within-the-rpo"],
        // The primary's data loss goes undetected, and a backup of the standby may still contain the lost changes.
      },
    },
  },
  retention: {
    description: "When does the primary delete a segment of its write-ahead log (WAL)?",
    values: {
      "until-archived": "The primary keeps a WAL segment until it is archived.",
      "fixed-time": {
        description: "The primary deletes a WAL segment after 1 hour, even if it is not archived.",
        breaks: ["losses-stay-within-the-rpo"],
      },
    },
  },
  target: {
    description: "Where does a restore stop?",
    values: {
      transaction: "A restore stops at a transaction boundary.",
      byte: {
        description: "A restore stops at any log position, even in the middle of a transaction.",
        breaks: ["restores-are-exact"],
      },
    },
  },
  source: {
    description: "Which server makes the base backups?",
    values: {
      standby: "The standby makes the base backups.",
      primary: {
        description: "The primary makes the base backups, which compete with writes for its disk.",
        breaks: ["backups-do-not-slow-writes"],
      },
    },
  },
  overlap: {
    description: "What happens when a backup is due while the previous one is still running?",
    values: {
      skip: "A new backup does not start until the previous one has finished.",
      start: {
        description: "A new backup starts on schedule, and overlapping backups compete for the disk.",
        breaks: ["one-backup-at-a-time"],
      },
    },
  },
  verify: {
    description: "Are restores tested?",
    values: {
      restore: "The scheduler tests a restore every hour, and starts a new base backup if that test fails.",
      none: {
        description: "Restores are never tested.",
        breaks: ["latest-backup-is-restorable"],
        // Undetected corruption in the archive becomes data loss when the primary's disk is lost too.
      },
    },
  },
} as const

type Designs = typeof designs

/** The parameters and design that a node runs with. */
export interface NodeSelf {
  readonly parameters: { readonly hours: number; readonly days: number }
  readonly design: { readonly [Choice in keyof Designs]: keyof Designs[Choice]["values"] }
}

/** One hour of the model is simulated as 1 s. Times are in milliseconds. */
export const hour = 1000
export const minute = hour / 60
export const day = 24 * hour
