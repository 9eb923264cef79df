/** How a database can be backed up, and what each way costs. */
export const designs = {
  method: {
    description: "What is in the archive?",
    values: {
      "base-and-wal": "base backups, and the write-ahead log behind them",
      dump: {
        description: "base backups alone",
        breaks: ["losses-stay-within-the-rpo"],
        // Nobody notices what the primary has lost, and a backup of the standby may still have it.
        unspecified: ["restores-are-exact", "latest-backup-is-restorable"],
      },
    },
  },
  retention: {
    description: "When does the primary delete a segment of its log?",
    values: {
      "until-archived": "once the archive has it",
      "fixed-time": { description: "after an hour", breaks: ["losses-stay-within-the-rpo"] },
    },
  },
  target: {
    description: "Where does a restore stop?",
    values: {
      transaction: "between two transactions",
      byte: { description: "at a byte", breaks: ["restores-are-exact"] },
    },
  },
  source: {
    description: "Which server is copied?",
    values: {
      standby: "the standby",
      primary: { description: "the primary", breaks: ["backups-do-not-slow-writes"] },
    },
  },
  overlap: {
    description: "What if the last backup still runs?",
    values: {
      skip: "the next one waits for its end",
      start: {
        description: "the next one starts: they fight for the disk, and take ever longer",
        breaks: ["one-backup-at-a-time"],
        unspecified: ["latest-backup-is-restorable"],
      },
    },
  },
  verify: {
    description: "Does anybody try whether the archive can be restored?",
    values: {
      restore: "every hour; if not, a new base backup is made",
      none: {
        description: "no",
        breaks: ["latest-backup-is-restorable"],
        // What has rotted in the archive unnoticed is lost when the primary burns down too.
        unspecified: ["losses-stay-within-the-rpo"],
      },
    },
  },
} as const

type Designs = typeof designs

/** What a node knows of itself. */
export interface NodeSelf {
  readonly parameters: { readonly hours: number; readonly days: number }
  readonly design: { readonly [Choice in keyof Designs]: keyof Designs[Choice]["values"] }
}

/** An hour takes a second: times are in milliseconds. */
export const hour = 1000
export const minute = hour / 60
export const day = 24 * hour
