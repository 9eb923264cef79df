/** Boards: the fold of a trace into the live picture of a system, and its layout as marks that any painter can draw. */
export { signOf } from "./boxes.ts"
export { regionalFaults } from "./cluster.ts"
export { type NamedJourney, RunBoard } from "./fold.ts"
export { layOutRing } from "./hash-ring.ts"
export { findPhrase } from "./highlights.ts"
export {
  formatBoardTime,
  type Layout,
  type LayoutOptions,
  layOut,
  layOutCaptions,
  layOutPage,
  nodeAt,
  type PageLayout,
} from "./layout.ts"
export type { Mark, Point, Rect } from "./marks.ts"
export { crossingSeconds } from "./traffic.ts"
