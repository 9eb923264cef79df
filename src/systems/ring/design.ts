/** The choices a sharded store must make, each with the way the articles make it and the way that keeps the invariants. */
import type { NodeContext } from "#kit"

export const designs = {
  placement: {
    description: "How are keys assigned to shards?",
    values: {
      ring: "Each shard has 100 virtual nodes on a consistent-hashing ring.",
      "fine-ring": "Each shard has 1,000 virtual nodes on a consistent-hashing ring.",
      "bare-ring": {
        description: "Each shard has 1 position on a consistent-hashing ring, with no virtual nodes.",
        breaks: ["load-is-balanced"],
      },
      modulo: {
        description: "A key's hash modulo the shard count selects its shard.",
        breaks: ["moves-only-what-must"],
      },
      doubling: {
        description:
          "Linear hashing splits one shard at a time. Between powers of 2, some shards own twice as many keys.",
      },
      rendezvous: "Rendezvous hashing selects the shard with the highest hash of key and shard.",
      jump: "Jump consistent hashing selects a key's shard.",
      bounded: {
        description:
          "Bounded-load consistent hashing skips shards that hold 1.25× the mean, so a resize moves extra keys.",
      },
      range: "Each shard owns a key range, and a range is split in half when a shard joins.",
      directory: "A lookup table maps keys to shards, and is rebalanced when a shard joins.",
    },
  },
  check: {
    description: "What does a shard do with a request that was routed by a stale shard map?",
    values: {
      epoch: "A shard rejects a request that was routed with a stale shard map, and sends its own map to the router.",
      cached: {
        description: "A shard serves every request, even one routed by a stale cached map.",
        breaks: ["acknowledged-writes-are-read", "resharding-settles", "keys-are-linearizable"],
      },
    },
  },
  reshard: {
    description: "How do keys move between shards while they are in use?",
    values: {
      "double-write":
        "The old shard copies versioned rows and forwards new writes. The map switches once the copy is verified.",
      "flip-first": {
        description: "The shard map switches first, and the data moves afterwards.",
        breaks: ["acknowledged-writes-are-read", "reads-do-not-go-back", "keys-are-linearizable"],
      },
      unversioned: {
        description: "Copies and dual writes have no versions, so a late copy can overwrite a newer write.",
        breaks: ["one-holder-afterwards"],
      },
      offline: {
        description: "Keys are unavailable while they move, and their requests wait.",
        breaks: ["keys-stay-readable"],
      },
      "no-double-write": {
        description: "Writes made during the copy stay on the old shard when the map switches.",
        breaks: ["acknowledged-writes-are-read", "keys-are-linearizable"],
      },
    },
  },
  route: {
    description: "How does a celebrity key get a dedicated shard?",
    values: {
      "move-first": "A celebrity key's data moves first, and then the shard map changes for all routers.",
      "router-list": {
        description:
          "Each router keeps its own list of celebrity keys, and sends requests for those keys to a dedicated shard.",
        aliases: ["if-in-list"],
        breaks: ["acknowledged-writes-are-read", "one-owner-per-epoch", "keys-are-linearizable"],
      },
    },
  },
  migrate: {
    description: "How does a schema migration reach all shards?",
    values: {
      "shard-by-shard":
        "Shards migrate one by one, in batches. Readers accept both formats until the last shard is done.",
      "one-script": {
        description:
          "A script tries to migrate each shard once. Readers then expect the new format, even if a shard was missed.",
        breaks: ["rows-can-be-read"],
        // What nobody can read is nobody's answer.
      },
    },
  },
  transfer: {
    description: "How does money move between accounts on two shards?",
    values: {
      "two-phase": "Two-phase commit prepares both shards, logs the decision, and then commits on both.",
      saga: "A saga debits one account and credits the other. It refunds the debit if the credit fails.",
      naive: {
        description: "The application makes 2 separate updates, with no transaction.",
        breaks: ["transfers-keep-the-total", "every-audit-finds-the-total", "accounts-are-linearizable"],
      },
    },
  },
  audit: {
    description: "How does an audit compute the total of all accounts?",
    values: {
      snapshot: "The audit sums balances and pending transfers, and reads them again until 2 passes in a row agree.",
      balances: {
        description: "The audit sums balances one by one, without a snapshot.",
        breaks: ["every-audit-finds-the-total", "accounts-are-linearizable"],
      },
    },
  },
  gather: {
    description: "What does a scatter-gather scan do when a shard does not respond?",
    values: {
      deadline: "At its deadline, a scan returns a partial result and lists the shards that have not responded.",
      wait: { description: "A scan waits for every shard, with no deadline.", breaks: ["scans-end-in-time"] },
      silent: {
        description: "A scan silently omits shards that miss its deadline.",
        breaks: ["a-partial-answer-says-so"],
      },
    },
  },
  page: {
    description: "How does pagination across shards find the next page?",
    values: {
      cursors: "For the next page, each shard is read from after the last key already returned (keyset pagination).",
      offset: {
        description: "Each page rereads the shards from the start and skips a number of keys (offset pagination).",
        breaks: ["pages-neither-skip-nor-repeat"],
      },
    },
  },
  fanout: {
    description: "How does a post reach the author's followers?",
    values: {
      hybrid: "Posts fan out on write, except that followers fetch a celebrity's posts on read.",
      push: "A worker copies each post to every follower's inbox (fan-out on write).",
      pull: {
        description: "Readers fetch posts from every author they follow (fan-out on read).",
        unspecified: { "posts-reach-followers": "No post is copied to an inbox." },
      },
      "memory-cursor": {
        description:
          "A worker copies posts to every inbox, but keeps its progress only in memory, where a crash loses it.",
        aliases: ["forgetful"],
        breaks: ["posts-reach-followers"],
      },
    },
  },
  hot: {
    description: "How does the store handle a hot key?",
    values: {
      "single-flight":
        "A router coalesces concurrent reads of a key. Reads that arrive meanwhile share the next request.",
      none: { description: "One shard serves every request for the hot key.", breaks: ["load-is-within-capacity"] },
      "more-vnodes": {
        description: "Shards get 10× the virtual nodes, but one shard still serves the hot key.",
        breaks: ["load-is-within-capacity"],
      },
      replicate: {
        description: "The hot key has several copies, which can differ during a write and can be on the same shard.",
      },
      split: {
        description: "The hot key's counter is split over several keys, but reads still go to one shard.",
        breaks: ["load-is-within-capacity"],
      },
      cache: {
        description: "Routers cache reads for 250 ms, and every cache miss goes to the shard.",
        breaks: ["acknowledged-writes-are-read", "load-is-within-capacity"],
      },
    },
  },
} as const

export const parameters = {
  shards: { description: "Initial number of shards", min: 1, max: 64, default: 3 },
  spare: { description: "Number of spare shards that can join", min: 0, max: 8, default: 2 },
  replicas: { description: "Number of nodes in each shard", min: 1, max: 3, default: 1 },
  clients: { description: "Number of clients", min: 1, max: 8, default: 3 },
  keys: { description: "Number of keys", min: 1, max: 1000, default: 8 },
  people: { description: "Number of users, each with posts, followers and an account", min: 2, max: 64, default: 5 },
  effort: { description: "Time for a shard to serve a request, in µs", min: 0, max: 10_000, default: 2000 },
  pace: { description: "Pause between batches of a copy, in ms", min: 0, max: 200, default: 10 },
} as const

export type Parameters = Readonly<Record<keyof typeof parameters, number>>

/** What a node or a client of the store knows of itself. */
export type Place = NodeContext<keyof typeof parameters, typeof designs, "coordinator" | "shard">
export type RingDesign = Place["design"]

/** Times in milliseconds, counts in rows. */
export const timing = {
  /** How long anybody waits for one answer, and a client for a write or a read altogether. */
  attempt: 250,
  writeDeadline: 3_000,
  readDeadline: 2_000,
  /** Between the first two attempts, and at most between two. */
  backoff: 20,
  longestBackoff: 160,
  /** How often a row is offered to the shard that will own it before a client is told to come again. */
  mirrorTries: 3,
  /** Between two looks of the coordinator at a step that is not done. */
  look: 40,
  /** How long a scan waits for its shards. */
  gather: 400,
  /** Between two pages of a list: somebody reads. */
  reading: 30,
  /** Between two looks of a client at a transfer, and of a shard at its background jobs. */
  job: 40,
  /** How long a router believes what it has read. */
  cache: 250,
  /** Under how many names the copies or parts of a hot key lie. */
  parts: 4,
  /** Rows in one message of a copy. */
  batch: 2,
  /** Rows that are written in another format at a time. */
  conversion: 8,
} as const
