/** The scenarios of the `balancer` system. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import type { Topology } from "#simulator/world"
import * as cards from "./cards.ts"
import { balancer } from "./index.ts"

/** Slow disks make it likely that a fault interrupts a write. */
const slowDisks: Partial<Topology> = { sync: [1, 20] }

const browsers = 40

const common = { system: balancer, topology: slowDisks, storm: { operations: 200 } } as const

/**
 * Health checks do not hide a crash from users at once. Three probes at 5 s intervals take 10 to 15 s. Until then, half
 * of the requests try the dead server first, which delays each by 200 ms. The server restarts 12 s later with cold
 * caches.
 */
const deadServer = defineScenario({
  ...common,
  name: "balancer/dead-server",
  summary: "Slow health checks: one of two servers crashes, and it gets requests until 3 probes have failed.",
  design: { health: "probes" },
  parameters: { servers: 2, clients: browsers },
  expects: "violated",
  about: ["unresponsive-servers-are-avoided"],
  opening: {
    at: 4900,
    question: "server1 crashes. How long does the balancer still send it requests?",
    selects: "server1",
  },
  card: cards.deadServer,
  script: {
    calls: [every(10, 3000, (at, nth) => ({ at, client: 1 + (nth % browsers), call: { _tag: "page" } }))],
    faults: "crash:server1@5s+12s",
    calmAt: 30_000,
    until: 55_000,
  },
})

/**
 * A lost update: two browser tabs each read a cart, add an item and write it back, and the second overwrites the first. The script is
 * a typical handwritten test, in which only one pair of the 6 additions is concurrent on the same cart.
 */
const lostCartUpdate = defineScenario({
  ...common,
  name: "balancer/lost-cart-update",
  summary: "Lost update: two browser tabs fill two carts, and once they add to the same cart concurrently.",
  design: { cart: "last-write-wins" },
  parameters: { servers: 2, clients: 2 },
  expects: "violated",
  about: ["cart-changes-are-kept"],
  opening: { at: 2900, question: "Tabs c1 and c2 add 6 items to 2 carts. Is any item lost?", selects: "c1" },
  card: cards.lostCartUpdate,
  script: {
    calls: [
      { at: 500, client: 1, call: { _tag: "add", user: 1 } },
      { at: 1000, client: 2, call: { _tag: "add", user: 2 } },
      { at: 2000, client: 1, call: { _tag: "add", user: 1 } },
      { at: 2000, client: 2, call: { _tag: "add", user: 2 } },
      { at: 2500, client: 1, call: { _tag: "cart", user: 1 } },
      { at: 3000, client: 1, call: { _tag: "add", user: 1 } },
      { at: 3000, client: 2, call: { _tag: "add", user: 1 } },
      { at: 4000, client: 1, call: { _tag: "cart", user: 1 } },
    ],
    calmAt: 5000,
    until: 12_000,
  },
})

/** The balancer routes a user's next request to a server that lacks the session. */
const lostSession = defineScenario({
  ...common,
  name: "balancer/lost-session",
  summary: "Lost session: the cart is in one server's memory, and the next request goes to another server.",
  design: { cart: "local" },
  parameters: { servers: 2 },
  expects: "violated",
  about: ["cart-changes-are-kept"],
  opening: { at: 0, question: "Browser c1 fills a cart on one server. Does the next server have it?", selects: "c1" },
  card: cards.lostSession,
  script: {
    calls: [
      { at: 0, client: 1, call: { _tag: "add", user: 0 } },
      every(100, 100, (at) => ({ at, client: 1, call: { _tag: "cart", user: 0 } }), 100),
    ],
    calmAt: 10_500,
    until: 20_000,
  },
})

const calls = [
  { _tag: "page" },
  { _tag: "add", user: 0 },
  { _tag: "order" },
  { _tag: "cart", user: 0 },
  { _tag: "page" },
] as const

/** Random faults against the correct load balancers. The matrix uses this scenario. */
const balancerStorm = defineScenario({
  system: balancer,
  summary: "Two load balancers, their servers and their stores run under random faults.",
  parameters: { probe: 1000 },
  topology: slowDisks,
  script: {
    calls: [every(40, 200, (at, nth) => ({ at, client: 1 + (nth % 4), call: calls[nth % calls.length] }))],
    faults:
      "crash:server1@1s+2s,slow-cpu:server2=30x@4s+1s,loss:*->*=5%@5s+1s,partition:balancer1|server1+server2+server3+server4@6s+1s",
    calmAt: 8000,
    until: 30_000,
  },
  // Servers take seconds to rejoin. The number of browsers is fixed, or most link faults would hit unused links between
  // them.
  storm: { millis: 8000, operations: 400, parameters: ["users", "servers"] },
})

export const scenarios: readonly Scenario[] = [deadServer, lostSession, lostCartUpdate, balancerStorm]
