/** The explanation cards of the `replication` scenarios. */
export * from "./basics.ts"
export * from "./compare-and-set.ts"
export * from "./elections.ts"
export * from "./figure-8.ts"
export * from "./longest-log.ts"
export * from "./membership.ts"
export * from "./snapshots.ts"
