/** The choices between ways to build it, and what a node knows of itself. */
import type { Self } from "#kit"

/** An entry that stays stale for ever is read for longer than any limit, if somebody asks for it late enough. */
const stale = {
  breaks: ["no-stale-entry-remains"],
  unspecified: ["revocations-take-effect", "staleness-is-bounded"],
} as const

export const designs = {
  fill: {
    description: "Who may store in a cache what was read from the database?",
    values: {
      current: "who has read the newest version that the cache has heard of",
      anyone: { description: "everybody", ...stale },
    },
  },
  update: {
    description: "What happens to a cached row that changes?",
    values: {
      follow: "the cache asks the database what has changed, and deletes it; without an answer it has nothing",
      "delete-after": { description: "the server deletes it after the write", ...stale },
      "delete-before": { description: "the server deletes it before the write", ...stale },
      "write-through":
        "the server writes it to the cache, which keeps the newer one, and asks the database what it has missed",
      "write-both": {
        description: "the server writes it to the cache as well, which asks nobody what it has missed",
        ...stale,
      },
      ttl: { description: "nothing, until its time to live is over", breaks: ["revocations-take-effect"] },
      keep: {
        description: "nothing, and it stays",
        breaks: ["no-stale-entry-remains", "revocations-take-effect", "staleness-is-bounded"],
      },
    },
  },
  source: {
    description: "What does a server ask for a row that no cache has?",
    values: {
      primary: "the database",
      replica: {
        description: "a copy of it, which may be behind",
        breaks: ["revocations-take-effect"],
        unspecified: ["staleness-is-bounded"],
      },
    },
  },
  miss: {
    description: "Who asks the database, where several wait for the same row?",
    values: {
      "single-flight": "the first of them, for all",
      each: { description: "each of them", breaks: ["one-query-per-row"] },
    },
  },
  restart: {
    description: "What does a cache begin with after a restart?",
    values: {
      "catch-up": "what it had, but for what has changed since",
      empty: "nxdomain",
      "as-it-was": { description: "what it had, and it hears of changes from now on", ...stale },
    },
  },
  near: {
    description: "Does each server have a cache of its own?",
    values: {
      none: "no",
      versioned: "yes, which asks the database what has changed, for clients that have seen nothing newer",
      broadcast: {
        description: "yes, and whoever changes a row tells the other servers",
        breaks: ["monotonic-reads", "read-your-writes", "revocations-take-effect"],
      },
    },
  },
  leaderboard: {
    description: "How is the leaderboard kept?",
    values: {
      incremental: "score by score, as they change",
      replace: {
        description: "so too, and every so often it is computed anew and put in place",
        breaks: ["leaderboard-matches-scores"],
      },
    },
  },
} as const

type Roles = "db" | "replica" | "cache" | "web" | "leaderboard"
export type NodeSelf = Self<"players" | "caches" | "servers" | "clients" | "ttl", typeof designs, Roles>
