/** Explains runs as text: a timeline, and the card with the cause and the fix of a violation. */
export {
  type CardOptions,
  cardOf,
  formatCard,
  formatRun,
} from "#report"
export type { Card } from "#run"
