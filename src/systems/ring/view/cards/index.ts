/** The explanation cards of the `ring` scenarios. */
export * from "./extensions.ts"
export * from "./placement.ts"
export * from "./resharding.ts"
