/** The choices of a name that leads to many regions, and of the regions, and how large they are. */
import * as Record from "effect/Record"
import type { Designs, NodeContext, Parameter } from "#kit"

const withoutHealth = "Without health checks, a region is never marked as down or as recovered."
const withoutNameServers = {
  "resolvers-return-dns-records": "With anycast, clients send no DNS queries.",
  "dead-regions-are-not-named": "With anycast, routers choose the region, and DNS does not.",
  "returning-regions-are-eased-in": "An anycast route moves all users of a city together, so it has no slow start.",
}

export const designs = {
  health: {
    description: "How do health checks decide that a region is down?",
    values: {
      quorum: "A majority of probers must each see several failed probes in a row to mark a region as down.",
      "one-prober": {
        description: "A single prober marks a region as down after several failed probes in a row.",
        breaks: ["answering-regions-are-kept"],
      },
      "each-probe": {
        description:
          "A region is marked as down as soon as the latest probe fails for a majority of probers (no hysteresis).",
        breaks: ["no-flapping"],
      },
      none: {
        description: "DNS uses no health checks and always returns the same regions.",
        aliases: ["nobody"],
        breaks: ["dead-regions-are-not-named", "users-reach-a-live-region"],
        unspecified: {
          "answering-regions-are-kept": withoutHealth,
          "no-flapping": withoutHealth,
          "returning-regions-are-eased-in": withoutHealth,
        },
      },
    },
  },
  policy: {
    description: "Which healthy region does DNS return?",
    values: {
      nearest: "DNS returns the nearest healthy region (geolocation routing).",
      latency: "DNS returns the fastest healthy region, as last probed from the user's city (latency routing).",
      weighted: "DNS splits users by weight among the healthy regions, and keeps each user in one region.",
      "in-order": "DNS returns the first healthy region in a fixed list (failover routing).",
    },
  },
  locate: {
    description: "Which location does the name server use for routing?",
    values: {
      client: "DNS chooses the region by the user's subnet, which the resolver forwards (EDNS Client Subnet).",
      resolver: {
        description: "The resolver's location decides the region, wherever its users are.",
        breaks: ["traffic-follows-the-policy"],
      },
    },
  },
  cache: {
    description: "How long does a resolver cache a DNS record?",
    values: {
      ttl: "Resolvers honor the TTL of each DNS record.",
      "known-margin": {
        description:
          "One resolver caches records beyond their TTL, by a known margin that the parameter overstay sets.",
        aliases: ["declared"],
      },
      "ignore-ttl": {
        description: "One resolver caches for 10× the TTL, and the failover plan does not allow for that.",
        aliases: ["secret"],
        breaks: ["users-reach-a-live-region"],
      },
    },
  },
  address: {
    description: "Which address does DNS return?",
    values: {
      unicast: {
        description: "Each region has its own address, and DNS chooses between them.",
        aliases: ["of-a-region"],
      },
      anycast: {
        description: "Live regions announce one anycast address, and the network routes to the nearest of them.",
        unspecified: withoutNameServers,
      },
      "static-anycast": {
        description: "Anycast routes are never withdrawn, even when a region is down.",
        aliases: ["announced-for-ever"],
        breaks: ["users-reach-a-live-region"],
        unspecified: withoutNameServers,
      },
    },
  },
  stub: {
    description: "How long does the user's device cache a DNS record?",
    values: {
      ttl: {
        description: "The device honors the remaining TTL that the resolver returns.",
        aliases: ["what-is-left"],
      },
      forever: {
        description: "The device caches a DNS record forever, until the program exits.",
        aliases: ["for-ever"],
        breaks: ["users-reach-a-live-region"],
        unspecified: {
          "returning-regions-are-eased-in": "A device queries DNS only once, so DNS cannot move it back.",
        },
      },
    },
  },
  empty: {
    description: "What does DNS return when no region is known to be healthy?",
    values: {
      "fail-open": {
        description: "DNS treats all regions as healthy when none is healthy (fail open).",
        aliases: ["all"],
      },
      nxdomain: {
        description: "DNS returns NXDOMAIN when no region is healthy, and resolvers cache that response.",
        aliases: ["nothing"],
        breaks: ["users-reach-a-live-region"],
      },
    },
  },
  failback: {
    description: "How does a recovered region get its users back?",
    values: {
      "slow-start": "Users return gradually while a recovered region warms up.",
      "at-once": {
        description: "All users return as soon as a recovered region is healthy.",
        breaks: ["returning-regions-are-eased-in"],
      },
    },
  },
  overload: {
    description: "What does a region do when it is overloaded?",
    values: {
      shed: "A region rejects excess requests that it could not serve in time (load shedding).",
      queue: {
        description: "A region queues every request without limit, including health probes.",
        breaks: ["no-region-is-overrun"],
      },
    },
  },
  ack: {
    description: "When does the active region acknowledge an order?",
    values: {
      quorum: "A customer's order is acknowledged once a majority of regions has stored it.",
      bounded: "Orders are acknowledged at once only while replication lag is within the recovery point objective.",
      async: {
        description: "Orders are always acknowledged at once, however large the replication lag is.",
        breaks: ["losses-stay-within-the-rpo"],
      },
    },
  },
  promote: {
    description: "Which region takes orders when the active region stops responding?",
    values: {
      fenced: "A majority elects a region with an up-to-date log for a new epoch.",
      "at-once": {
        description: "The most up-to-date reachable region promotes itself, without a quorum.",
        breaks: ["one-active-region-per-epoch"],
      },
    },
  },
  merge: {
    description: "What happens when two regions change a document concurrently?",
    values: {
      crdt: "CRDTs merge concurrent changes and keep both.",
      home: "Each document has one home region that makes all its changes, so changes never conflict.",
      "hybrid-clock": {
        description: "Hybrid logical clocks order changes, and the last write wins.",
        breaks: ["acknowledged-changes-are-kept"],
      },
      "wall-clock": {
        description: "Wall clocks order changes, and the last write wins.",
        breaks: ["acknowledged-changes-are-kept", "no-change-yields-to-an-earlier-one"],
      },
    },
  },
  copies: {
    description: "When is a change to a document acknowledged?",
    values: {
      "two-regions": "A write is acknowledged once 2 regions have stored it.",
      "one-region": {
        description: "A write is acknowledged once the user's own region has stored it.",
        breaks: ["acknowledged-changes-have-a-copy"],
      },
    },
  },
  spread: {
    description: "How does a change reach the other regions?",
    values: {
      "until-acked": {
        description: "A region resends a change until each other region acknowledges it.",
        aliases: ["until-heard"],
      },
      once: {
        description: "A region sends a change once and never retries.",
        breaks: ["regions-converge"],
      },
    },
  },
  session: {
    description: "How does a region serve a user who comes from another region?",
    values: {
      token: "A region rejects a read if the session token shows that the region lacks some of the user's changes.",
      local: {
        description: "A region returns its local copy, even if that lacks the user's changes.",
        breaks: ["sessions-see-their-own-changes"],
      },
    },
  },
} as const satisfies Designs

const day = 86_400_000

export const parameters = {
  clients: { description: "Number of clients whose calls are recorded", min: 1, max: 4, default: 2 },
  regions: { description: "Number of regions, and of cities with users", min: 3, max: 4, default: 4 },
  users: {
    description: "Number of users who request pages, divided among the cities by traffic share",
    min: 0,
    max: 400,
    default: 10,
  },
  pace: { description: "Interval between a user's page requests, in ms", min: 50, max: day, default: 1000 },
  patience: { description: "Timeout of a user's request, in ms", min: 50, max: 10_000, default: 2000 },
  room: { description: "Capacity of a region, in % of its normal load", min: 100, max: 1000, default: 150 },
  probe: { description: "Interval between a prober's health checks, in ms", min: 50, max: day, default: 10_000 },
  failures: {
    description: "Number of probes in a row that change a prober's view of a region",
    min: 2,
    max: 6,
    default: 3,
  },
  ttl: { description: "TTL of a DNS record, in ms", min: 50, max: day, default: 60_000 },
  overstay: {
    description: "Known margin by which a resolver may exceed the TTL, in ms",
    min: 0,
    max: day,
    default: 0,
  },
  negative: {
    description: "TTL of an NXDOMAIN response (negative caching), in ms",
    min: 50,
    max: day,
    default: 900_000,
  },
  warm: { description: "Warm-up time of a region, in ms", min: 50, max: day, default: 120_000 },
  documents: {
    description: "Number of documents of each kind, which all regions can change",
    min: 1,
    max: 3,
    default: 1,
  },
  orders: { description: "Whether an active region takes orders (0 or 1)", min: 0, max: 1, default: 0 },
  election: {
    description: "Minimum election timeout for the active region, in ms (randomized up to twice this value)",
    min: 250,
    max: 10_000,
    default: 500,
  },
  rpo: {
    description: "Recovery point objective (RPO): the window of orders that a failover may lose, in ms",
    min: 0,
    max: 10_000,
    default: 500,
  },
} as const satisfies { readonly [name: string]: Parameter }

export type Parameters = { readonly [Name in keyof typeof parameters]: number }

/** What a node or a client knows of itself. */
export type Node = NodeContext<
  keyof Parameters,
  typeof designs,
  "region" | "nameserver" | "resolver" | "prober" | "users"
>
export type Design = Node["design"]

const usual = Record.map(parameters, ({ default: value }): number => value)

/** The parameters that a judge is given, by their names. */
export const parametersOf = (given: { readonly [name: string]: number }): Parameters => ({ ...usual, ...given })
