/** The explanation cards of the `replication` scenarios. */

export * from "./compare-and-set.ts"
export * from "./elections.ts"
export * from "./failover.ts"
export * from "./figure-8.ts"
export * from "./longest-log.ts"
export * from "./membership.ts"
export * from "./reads.ts"
export * from "./recovery.ts"
export * from "./snapshots.ts"
