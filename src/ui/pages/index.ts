export { detailOf } from "./detail.ts"
export { aboutInvariant } from "./invariant.ts"
export { measuredIn } from "./measured.ts"
