/** The scenarios of the `geodns` system. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import type { Topology } from "#simulator/world"
import { withFrequentSnapshots } from "#systems/replication"
import type { DocumentKind } from "./algorithm/messages.ts"
import { earth, geodns } from "./index.ts"
import * as cards from "./view/cards.ts"

/** Each client is in a city, with a last-mile latency of 10 ms on top of the distance. */
const worldwide: Partial<Topology> = { remote: [8, 12] }

const visit = (at: number, client: number) => ({ at, client, call: { _tag: "visit" } })

const change = (
  at: number,
  client: number,
  what: DocumentKind,
  { slot = 0, undo = false }: { readonly slot?: number; readonly undo?: boolean } = {},
) => ({ at, client, call: { _tag: "change", what, nth: 0, slot, undo } })

const look = (at: number, client: number, what: DocumentKind) => ({
  at,
  client,
  call: { _tag: "look", what, nth: 0 },
})

const buy = (at: number, client: number) => ({ at, client, call: { _tag: "buy" } })

const common = { system: geodns, topology: worldwide } as const

/**
 * The data centre in us-east loses power. A DNS failover is not instant: it takes 30 s until most probers have seen 3
 * failures, and up to 60 s more until a user's DNS cache expires. The next region then has 2.33× its load. Orders
 * resume after about 4 s for users who can still reach a region.
 */
const regionLost = defineScenario({
  ...common,
  name: "geodns/region-lost",
  summary: "DNS failover: a region with 40 % of the users fails, and cached records still point to it.",
  parameters: { users: 40, pace: 2000, warm: 60_000, orders: 1 },
  expects: "holds",
  about: ["users-reach-a-live-region"],
  opening: {
    at: 119_000,
    question: "us-east loses power. For how long will its users go there?",
    selects: "us-east",
  },
  card: cards.regionLost,
  script: {
    calls: [every(1000, 260, (at) => buy(at, 2), 500)],
    faults: "power:us-east@120300ms+180s",
    calmAt: 310_000,
    until: 700_000,
  },
  // Random runs last for minutes, because failures take minutes to detect.
  storm: { millis: 60_000, operations: 10, faults: 4, settleMillis: 400_000, parameters: ["clients"] },
})

const regions = ["us-east", "us-west", "eu-west", "ap-southeast"]

/** These times are in seconds. Each region is down for long enough to be detected, and then up for long enough to count as healthy. */
const [firstOutage, downtime, interval] = [20, 25, 55]

/**
 * A failover drill: each region is shut down in turn, at a planned time. The drill also checks that the data still
 * match, and that the other regions have enough capacity. All invariants must hold.
 */
const drill = defineScenario({
  ...common,
  name: "geodns/drill",
  summary: "Failover drill: each region is shut down in turn, and the other regions serve its users.",
  parameters: { users: 20, pace: 1000, room: 300, probe: 2000, ttl: 10_000, warm: 10_000, orders: 1 },
  expects: "holds",
  about: ["users-reach-a-live-region", "failback-is-gradual", "regions-converge"],
  opening: {
    at: 19_000,
    question: "Each region is shut down in turn, us-east first. Can the others take over?",
    selects: "us-east",
  },
  card: cards.drill,
  script: {
    calls: [
      every(1500, 155, (at) => buy(at, 2), 500),
      every(2000, 115, (at) => change(at, 1, "cart"), 700),
      every(2000, 115, (at) => look(at, 1, "cart"), 1700),
    ],
    faults: regions.map((region, nth) => `power:${region}@${firstOutage + nth * interval}s+${downtime}s`).join(","),
    calmAt: (firstOutage + regions.length * interval) * 1000,
    until: 400_000,
  },
  storm: { millis: 20_000, operations: 10, faults: 4, settleMillis: 100_000, parameters: ["clients"] },
})

/**
 * The DNS record has a TTL of 1 minute. One resolver caches it for 10 minutes, and sends its users to a failed
 * region.
 */
const ignoredTtl = defineScenario({
  ...common,
  name: "geodns/ignored-ttl",
  summary: "Ignored TTL: one resolver keeps sending its users to a failed region for 10 minutes.",
  design: { cache: "ignore-ttl" },
  parameters: { users: 20, pace: 4000, room: 300 },
  expects: "violated",
  about: ["users-reach-a-live-region"],
  opening: {
    at: 5000,
    question: "us-east loses power, and DNS fails over. Do all of its users move?",
    showsView: true,
    selects: "us-east",
  },
  card: cards.ignoredTtl,
  script: {
    calls: [every(10_000, 30, (at) => visit(at, 1), 500)],
    faults: "power:us-east@100s",
    calmAt: 310_000,
    until: 700_000,
  },
  storm: { millis: 200_000, operations: 5, faults: 3, settleMillis: 800_000, parameters: ["clients"] },
})

/**
 * With anycast, there is no DNS record to expire: the network routes each user to the nearest region that announces
 * the address. Here a region's routers keep announcing it although its servers are down.
 */
const anycastBlackHole = defineScenario({
  ...common,
  name: "geodns/anycast-black-hole",
  summary: "Anycast black hole: a region's servers are down, but its routers still announce the address.",
  design: { address: "static-anycast" },
  parameters: { users: 20, pace: 1000, timeout: 500, probe: 1000, ttl: 5000, warm: 5000 },
  expects: "violated",
  about: ["users-reach-a-live-region"],
  opening: {
    at: 9500,
    question: "All regions share one address. us-east crashes. Where does its traffic go?",
    showsView: true,
    selects: "us-east",
  },
  card: cards.anycastBlackHole,
  script: {
    calls: [every(1000, 38, (at) => visit(at, 1), 500)],
    faults: "crash:us-east@10s+25s",
    calmAt: 40_000,
    until: 100_000,
  },
  storm: { millis: 10_000, operations: 10, faults: 4, settleMillis: 60_000, parameters: ["clients"] },
})

/**
 * Half of the probes to one region are lost, and the name server acts on every single result. Users move back and
 * forth.
 */
const flapping = defineScenario({
  ...common,
  name: "geodns/flapping",
  summary: "Flapping: a link loses 50 % of the health probes, so DNS moves users back and forth.",
  design: { health: "each-probe" },
  parameters: { ttl: 10_000, probe: 5000, warm: 5000 },
  expects: "violated",
  about: ["no-flapping"],
  opening: {
    at: 19_000,
    question: "Half of the probes to us-east will be lost. Is it up or down?",
    showsView: true,
    selects: "us-east",
  },
  card: cards.flapping,
  script: {
    calls: [every(2000, 100, (at) => visit(at, 1), 500)],
    // A real outage follows, so that health checks with hysteresis also change the status, and the invariant gets a verdict.
    faults: "loss:us-east->*=50%@20s+130s,power:us-east@160s+25s",
    calmAt: 210_000,
    until: 300_000,
  },
  storm: { millis: 60_000, operations: 5, faults: 6, settleMillis: 100_000, parameters: ["clients"] },
})

/**
 * The loss of one region spreads to the others. The surviving region gets 2.33× its load and sheds none of it. Its
 * pages and then its health probes time out, so it is marked down, and its load moves to the next region.
 */
const cascadingFailure = defineScenario({
  ...common,
  name: "geodns/cascading-failure",
  summary: "Cascading failure: a failed region's users overload the next region, which has no load shedding.",
  design: { overload: "queue" },
  parameters: { users: 40, pace: 1000, ttl: 10_000, probe: 2000, warm: 10_000 },
  expects: "violated",
  about: ["no-region-is-overrun"],
  opening: {
    at: 29_500,
    question: "us-west gets the users of a lost region. Can it serve them all?",
    showsView: true,
    selects: "us-west",
  },
  card: cards.cascadingFailure,
  script: {
    calls: [every(2000, 35, (at) => visit(at, 2), 500)],
    faults: "power:us-east@30s",
    calmAt: 80_000,
    until: 110_000,
  },
  storm: { millis: 30_000, operations: 5, faults: 4, settleMillis: 100_000, parameters: ["clients"] },
})

/**
 * One region has the primary, and the others have replicas. The regions are partitioned, but all are up. Each region
 * that cannot reach the primary promotes itself, and all of them accept orders. After the partition heals, only one
 * history survives.
 */
const splitBrain = defineScenario({
  ...common,
  name: "geodns/split-brain",
  summary: "Split brain: during a partition, regions promote themselves and take orders at the same time.",
  design: { promote: "at-once", ack: "async" },
  parameters: { users: 0, clients: 4, orders: 1 },
  expects: "violated",
  about: ["one-active-region-per-epoch"],
  opening: {
    at: 3900,
    question: "us-west and ap-southeast will be partitioned. How many regions take orders?",
    selects: "us-west",
  },
  card: cards.splitBrain,
  script: {
    calls: [1, 2, 3, 4].map((client) => every(400, 20, (at) => buy(at, client), 1000 + 90 * client)),
    faults: "partition:ap-southeast|us-east+us-west+eu-west@4s+4s,partition:us-west|us-east+eu-west@4s+4s",
    calmAt: 10_000,
    until: 30_000,
  },
  storm: { millis: 8000, operations: 60, faults: 10, settleMillis: 30_000, parameters: ["clients"] },
})

/**
 * Every region accepts writes, and the later timestamp wins a conflict. The clock of us-east is 200 ms fast. Its writes
 * silently overwrite writes that other regions make up to 200 ms later.
 */
const lastWriteWins = defineScenario({
  ...common,
  name: "geodns/last-write-wins",
  summary: "Last-write-wins: one region's clock is 200 ms fast, so the later of 2 writes is discarded.",
  design: { merge: "wall-clock" },
  parameters: { users: 0, documents: 1 },
  expects: "violated",
  about: ["replaced-values-never-return"],
  opening: {
    at: 1450,
    question: "The clock of us-east is fast. Which of 2 writes to one value is kept?",
    selects: "us-east",
  },
  card: cards.lastWriteWins,
  script: {
    // The calls are in order of time, so that the numbers of the changes are too.
    calls: Array.from({ length: 10 }, (_, second) => [
      change(1000 * second + 500, 1, "status"),
      change(1000 * second + 650, 2, "status"),
    ]).flat(),
    faults: "skew:us-east=+200ms@0",
    calmAt: 11_000,
    until: 20_000,
  },
  storm: { millis: 8000, operations: 60, faults: 10, settleMillis: 12_000, parameters: ["clients"] },
})

/**
 * A user updates a profile in us-east, loses the connection, and is routed to another region. The new region does not
 * have the update, and returns the old profile.
 */
const staleProfile = defineScenario({
  ...common,
  name: "geodns/stale-profile",
  summary: "Stale read after failover: a user moves to a region that lacks their latest profile update.",
  design: { session: "local" },
  parameters: { users: 0, documents: 1, ttl: 1000, probe: 500, timeout: 1000 },
  expects: "violated",
  about: ["sessions-see-their-own-changes"],
  opening: {
    at: 900,
    question: "A user saves a new name, and us-east fails. Does the user still see it?",
    selects: "us-east",
  },
  card: cards.staleProfile,
  script: {
    calls: [
      change(1000, 1, "profile"),
      change(5000, 1, "profile"),
      every(1000, 8, (at) => look(at, 1, "profile"), 6000),
    ],
    // First the next region is partitioned, which goes unnoticed because another region has a copy. Then the home
    // region fails.
    faults: "partition:us-west|us-east+eu-west+ap-southeast@4900+10s,power:us-east@5100+10s",
    calmAt: 16_000,
    until: 40_000,
  },
  storm: { millis: 8000, operations: 60, faults: 10, settleMillis: 12_000, parameters: ["clients"] },
})

const kinds: readonly DocumentKind[] = ["status", "profile", "cart", "likes"]

/** Random faults against the correct GeoDNS design. The matrix uses this scenario. */
const geodnsStorm = defineScenario({
  system: geodns,
  summary: "GeoDNS and multi-region replication run under random faults.",
  // Scale minutes down to tenths of a second, and distances to 10 %.
  parameters: {
    clients: 4,
    regions: 3,
    users: 6,
    pace: 200,
    timeout: 200,
    room: 120,
    probe: 200,
    failures: 2,
    ttl: 200,
    overstay: 50,
    negative: 4000,
    warm: 800,
    documents: 2,
    orders: 1,
    election: 250,
    rpo: 200,
  },
  topology: {
    clients: ["new-york", "los-angeles", "london", "new-york"],
    remote: [0.5, 1.5],
    earth: { ...earth, microsPerKilometre: earth.microsPerKilometre / 10 },
  },
  script: {
    calls: [
      every(
        140,
        27,
        (at, nth) => change(at, 1, kinds[(nth + 1) % 4] as DocumentKind, { slot: (nth >> 2) % 2, undo: nth % 7 === 6 }),
        50,
      ),
      every(140, 27, (at, nth) => look(at, 1, kinds[nth % 4] as DocumentKind), 120),
      change(2130, 4, "status"),
      every(140, 5, (at) => look(at, 4, "status"), 2450),
      every(170, 22, (at, nth) => change(at, 2, kinds[nth % 4] as DocumentKind, { slot: (nth >> 2) % 2 }), 60),
      every(230, 17, (at) => buy(at, 2), 130),
      every(60, 16, (at) => buy(at, 4), 60),
      every(900, 4, (at) => visit(at, 2), 300),
    ],
    // The first calls complete before any fault, which `available` needs.
    // Then us-east accepts orders while partitioned. Later us-west is partitioned while us-east, whose clock is fast,
    // fails.
    faults:
      "skew:us-east=+500ms@100+4150,partition:us-east|us-west+eu-west@100+1300,partition:us-west|us-east+eu-west@2000+1000," +
      "power:us-east@2200+700,loss:*->*=30%@3400+500,cut:prober1->*@4000+600",
    calmAt: 4800,
    until: 13_600,
  },
  storm: { millis: 2000, operations: 50, settleMillis: 9000, parameters: [] },
})

/**
 * `run geodns --tui` opens these regions. Each has room for the users of a lost neighbour, and a failover takes seconds: 3 probes of 1 s each,
 * and a TTL of 5 s.
 */
const byHand = defineScenario({
  ...common,
  name: "geodns/by-hand",
  summary: "A shop runs in 4 regions with a TTL of 5 s, for your own requests and faults.",
  parameters: { clients: 4, users: 20, timeout: 1000, room: 400, probe: 1000, ttl: 5000, warm: 5000 },
  about: ["regions-converge"],
  script: {
    calls: [
      every(2000, 10, (at, nth) => change(at, 1 + (nth % 4), "cart"), 600),
      every(2000, 10, (at, nth) => look(at, 1 + (nth % 4), "cart"), 1600),
    ],
    calmAt: 20_000,
    until: 120_000,
  },
  storm: { millis: 20_000, operations: 10, faults: 4, settleMillis: 100_000, parameters: ["clients"] },
})

export const scenarios: readonly Scenario[] = [
  regionLost,
  drill,
  ignoredTtl,
  anycastBlackHole,
  flapping,
  cascadingFailure,
  splitBrain,
  lastWriteWins,
  staleProfile,
  byHand,
  { ...geodnsStorm, inputs: geodnsStorm.inputs.map(withFrequentSnapshots) },
]
