/** Two runs compared. */
export type { Pair } from "./align.ts"
export { type Difference, diff, type Side } from "./diff.ts"
export { formatDiff, sayTold } from "./format.ts"
export { inputDifferences } from "./inputs.ts"
export type { SharedEntry } from "./entry-identity.ts"
export { type DiffRow, firstThatMatters, type Mark, readable } from "./rows.ts"
