/** The definition of the `balancer` system: its designs, parameters, nodes and metrics. */
import {
  client,
  defineSystem,
  exits,
  facts,
  itemSet,
  keyValueList,
  labelFor,
  labels,
  merge,
  starts,
} from "#simulator/kit"
import { counterexamples } from "./counterexamples.ts"
import { invariants, missingItems } from "./invariants.ts"
import { Ejected, GaveUp, loadBalancer, Responded, Restored, Sent, TimedOut } from "./load-balancer.ts"
import { Cart, database, Site, sessionStore, webServer } from "./servers.ts"

/** The time from a server's crash until a balancer takes it out of rotation, in milliseconds. */
const detectionTime = merge(starts, exits, facts(Ejected)).mapAccum(
  () => new Map<string, number>(),
  (crashedAt, event, { node, time }) => {
    if (!("server" in event)) {
      if ("crashed" in event) crashedAt.set(node, time)
      else crashedAt.delete(node)
      return [crashedAt, []]
    }
    const since = crashedAt.get(event.server)
    crashedAt.delete(event.server)
    return [crashedAt, since === undefined ? [] : [Math.round(time - since)]]
  },
)

/** A stateless node tolerates every kind of disk fault. */
const allDiskFaults = ["wipe", "lie", "rot", "misdirect"] as const

export const balancer = defineSystem({
  name: "balancer",
  description: "Two load balancers spread requests over several web servers, which keep carts in a session store.",
  parameters: {
    clients: { description: "Number of browsers", min: 2, max: 40, default: 4 },
    users: { description: "Number of users with a cart", min: 1, max: 3 },
    servers: { description: "Number of web servers", min: 2, max: 4, default: 4 },
    probe: {
      description: "Interval between health probes of a server, in milliseconds",
      min: 500,
      max: 5000,
      default: 5000,
    },
  },
  clients: "clients",
  designs: {
    health: {
      description: "How does a load balancer detect a dead server?",
      values: {
        passive: "The balancer ejects a server after 3 requests or probes in a row time out.",
        probes: {
          description: "The balancer ejects a server only after 3 health probes in a row time out.",
          breaks: ["unresponsive-servers-are-avoided"],
        },
        "first-failure": {
          description: "The balancer ejects a server after a single timeout, so it also ejects healthy ones.",
          breaks: ["healthy-servers-are-kept", "unresponsive-servers-are-avoided"],
        },
        requests: {
          description: "The balancer ejects a server after 3 requests in a row time out, and never probes it.",
          breaks: ["ejected-servers-return"],
        },
      },
    },
    failover: {
      description: "What happens to a request when its server does not respond?",
      values: {
        next: "The balancer retries on the next server, and tries ejected servers last.",
        never: {
          description: "The balancer fails the request without trying another server.",
          breaks: ["pages-stay-available"],
        },
      },
    },
    rejoin: {
      description: "How much traffic does a server get when it returns to rotation?",
      values: {
        "slow-start":
          "A server that returns to rotation gets one request at a time until it has served 100 requests (slow start).",
        "at-once": {
          description: "A returning server gets its full share of requests at once.",
          breaks: ["returning-servers-start-slowly"],
        },
      },
    },
    orders: {
      description: "What does the database do with a duplicate order?",
      values: {
        idempotent: {
          description: "The database recognizes a duplicate order by its idempotency key and ignores it.",
        },
        plain: { description: "The database executes a duplicate order again.", breaks: ["orders-happen-once"] },
      },
    },
    cart: {
      description: "Where is the cart stored?",
      values: {
        versioned: "A session store holds the cart and rejects stale writes (optimistic locking).",
        "last-write-wins": {
          description: "A session store holds the cart, and the last write wins.",
          breaks: ["cart-changes-are-kept"],
        },
        sticky: {
          description: "Each user is routed to one server, which keeps the cart in memory (sticky sessions).",
          breaks: ["cart-changes-are-kept"],
        },
        local: {
          description: "Each server keeps its own carts in memory, and requests go to any server.",
          breaks: ["cart-changes-are-kept"],
        },
      },
    },
  },
  counterexamples,
  nodes: {
    balancer: { count: 2, program: loadBalancer, damages: allDiskFaults },
    server: { count: "servers", program: webServer, damages: allDiskFaults },
    sessions: sessionStore,
    db: database,
  },
  calls: Site,
  client: ({ nodes }) => client(Site, nodes.balancer, { timeout: "1 second", deadline: "3 seconds" }),
  invariants,
  metrics: {
    "requests that timed out": facts(TimedOut).map(({ purpose }) => Number(purpose !== "probe")),
    "milliseconds to eject a dead server": detectionTime,
    "carts shown": missingItems.map(() => 1),
    "carts that lack an item": missingItems.map((missing) => Number(missing.length > 0)),
  },
  state: {
    ejected: itemSet(
      facts(Ejected).map(({ server }) => ({ [server]: "here" as const })),
      facts(Restored).map(({ server }) => ({ [server]: null })),
    ),
    "in flight": keyValueList(
      facts(Sent, Responded, TimedOut).map(({ server, inFlight }) => ({ [server]: `${inFlight}` })),
    ),
  },
  labels: [
    labels(Site, { add: ({ user }) => `add to cart ${user}`, cart: ({ user }) => `show cart ${user}` }),
    labelFor(Sent, ({ server, purpose }) =>
      purpose === "probe" ? `probes ${server}` : `sends a request to ${server}`,
    ),
    labelFor(Responded, ({ server }) => `receives a response from ${server}`),
    labelFor(TimedOut, ({ server }) => `times out waiting for ${server}`),
    labelFor(Ejected, ({ server }) => `takes ${server} out of rotation`),
    labelFor(Restored, ({ server }) => `puts ${server} back into rotation`),
    labelFor(Cart, ({ version, items }) => `${items.join(" ") || "empty"}, version ${version}`),
    labelFor(GaveUp, ({ attempts }) => `gives up: none of ${attempts} servers responds`),
  ],
  hasWork: true,
  tolerates: { drift: 100_000, jump: 10_000 },
})
