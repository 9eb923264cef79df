/** What the `cluster` system uses to run this system as one of its tiers. */

export { isPeerMessage, isPeriodic } from "./algorithm/messages.ts"
export { designs } from "./designs/choices.ts"
export { logsAgree, onePrimaryPerEpoch, stateIsAPrefix } from "./invariants/consensus.ts"
export { commitsSurviveAnyElection } from "./invariants/durability.ts"
export type { Placed } from "./invariants/observed-logs.ts"
export { board } from "./view/board.ts"
export { observeDisks } from "./view/disks.ts"
