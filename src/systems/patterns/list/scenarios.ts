/** The scenarios of the `list` system. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import * as cards from "./cards.ts"
import { list } from "./index.ts"

/**
 * The flawed flush from the post-mortem "Why Architecture Matters", section "The Weekend From Hell"
 * (https://www.raushanai.dev/writing/why-architecture-matters). Events are pushed to the head of a list. Every 5 s, a
 * job reads a range from the head, stores it, and trims that many events from the head. The scale is 1 % of the
 * original: 100 events per second instead of 10,000, and 10 per read instead of 1,000.
 */
const trimRace = defineScenario({
  system: list,
  name: "list/trim-race",
  summary: "Race condition: events pushed between LRANGE and LTRIM are trimmed before they are stored.",
  design: { flush: "lrange-ltrim" },
  parameters: { batch: 10, flush: 5000 },
  expects: "violated",
  about: ["pushed-is-stored-or-queued"],
  opening: {
    at: 4900,
    question: "A job reads a list, stores the events, and trims it. Is any lost?",
    selects: "list",
  },
  card: cards.trimRace,
  script: {
    calls: [every(50, 220, (at) => ({ at, client: 1, call: { _tag: "push", count: 5 } }), 20)],
    calmAt: 11_500,
    until: 40_000,
  },
  storm: { parameters: ["clients"] },
})

/** Random faults against the correct flush of a list. The matrix uses this scenario. */
const listStorm = defineScenario({
  system: list,
  summary: "Two jobs flush a list under random faults.",
  // Slow disks make crashes likely to interrupt a write.
  parameters: { flushers: 2 },
  topology: { sync: [2, 20] },
  script: {
    calls: [
      every(100, 30, (at, nth) => ({ at, client: 1 + (nth % 2), call: { _tag: "push", count: 1 } }), 40),
      every(900, 4, (at) => ({ at, client: 2, call: { _tag: "read" } }), 500),
    ],
    faults: "crash:list=torn@800+300,loss:*->*=10%@1500+600,pause:f1@1800+500,crash:db@2500+300",
    calmAt: 3300,
    until: 30_000,
  },
  storm: { parameters: ["clients"] },
})

export const scenarios: readonly Scenario[] = [trimRace, listStorm]
