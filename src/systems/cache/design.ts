/** The design choices of the cache system, and the configuration that a node receives. */
import type { NodeContext } from "#kit"

/** An entry that stays stale forever also exceeds any staleness bound, if a client reads it late enough. */
const stale = {
  breaks: ["no-stale-entry-remains"],
} as const

export const designs = {
  fill: {
    description: "Which fills does a cache accept?",
    values: {
      versioned: {
        description: "The cache refuses to store a row if it already knows of a newer version of that row.",
        aliases: ["current"],
      },
      unconditional: {
        description: "The cache stores every row that a web server sends after a miss, even an outdated row.",
        aliases: ["anyone"],
        ...stale,
      },
    },
  },
  update: {
    description: "How is a cached row invalidated?",
    values: {
      "change-feed": {
        description: "The cache polls a change feed to invalidate rows, and serves nothing if polling fails.",
        aliases: ["follow"],
      },
      "delete-after": {
        description: "The web server deletes the cache entry after it writes to the database.",
        ...stale,
      },
      "delete-before": {
        description: "The web server deletes the cache entry before it writes to the database.",
        ...stale,
      },
      "write-through": "The web server writes through to the cache, which also polls for missed changes.",
      "dual-write": {
        description: "The web server writes to the database and the cache, and nothing repairs a missed write.",
        aliases: ["write-both"],
        ...stale,
      },
      ttl: {
        description: "A cached row is not invalidated, and stays until its TTL expires.",
        breaks: ["revocations-take-effect"],
      },
      keep: {
        description: "A cached row is never invalidated and never expires.",
        breaks: ["no-stale-entry-remains", "revocations-take-effect", "staleness-is-bounded"],
      },
    },
  },
  source: {
    description: "Where does a web server read a row after a cache miss?",
    values: {
      primary: "The web server reads a missing row from the primary database.",
      replica: {
        description: "The web server reads a missing row from a replica, which may lag.",
        breaks: ["revocations-take-effect"],
      },
    },
  },
  miss: {
    description: "How many queries do concurrent misses for one row cause?",
    values: {
      "single-flight": "Concurrent misses for a row on one web server share one query (single flight).",
      each: { description: "Every cache miss sends its own query to the database.", breaks: ["one-query-per-row"] },
    },
  },
  restart: {
    description: "What does a cache contain after a restart?",
    values: {
      "catch-up": "The cache restores its snapshot and invalidates the rows that have changed since.",
      empty: "The cache restarts empty.",
      "snapshot-only": {
        description: "The cache restores its snapshot and misses the changes made since.",
        aliases: ["as-it-was"],
        ...stale,
      },
    },
  },
  near: {
    description: "Does each web server have a local (near) cache?",
    values: {
      none: "Web servers have no local cache.",
      versioned: "A local cache polls for changes, and is bypassed if the client has seen a newer version.",
      broadcast: {
        description: "Each web server has a local cache, and broadcasts invalidations to the others.",
        breaks: ["monotonic-reads", "read-your-writes", "revocations-take-effect"],
      },
    },
  },
  leaderboard: {
    description: "How is the leaderboard maintained?",
    values: {
      incremental: "The leaderboard applies each score change incrementally.",
      replace: {
        description: "The leaderboard applies each change, but a periodic rebuild overwrites it.",
        breaks: ["leaderboard-matches-scores"],
      },
    },
  },
} as const

type Roles = "db" | "replica" | "cache" | "web" | "leaderboard"
export type NodeSelf = NodeContext<"players" | "caches" | "servers" | "clients" | "ttl", typeof designs, Roles>
