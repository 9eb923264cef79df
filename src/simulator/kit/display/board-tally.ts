/** Builds the terms of a board's tally from the state of each item, such as a key or a message. */
import type { BoardTally, BoardText } from "./board-model.ts"

type Terms = BoardTally["terms"]

/** A term without its count. */
type TermStyle = Omit<Terms[number], "count">

/** How many of the items are in a state. */
export const countIn = <State>(states: readonly State[], state: NoInfer<State>): number =>
  states.filter((each) => each === state).length

/** A term for every state, in the order of `styles`. `states` has the state of each item. */
export const termsOf = <State extends string>(
  states: readonly State[],
  styles: Readonly<Record<NoInfer<State>, TermStyle>>,
): Terms =>
  Object.entries<TermStyle>(styles).map(([state, style]) => ({ ...style, count: countIn<string>(states, state) }))

/** A term for lost or wrong data, which appears once it counts any. It explains a violation of these `invariants`. */
export const damageTerm = (label: BoardText, ...invariants: readonly string[]): TermStyle => ({
  label,
  colour: "bad",
  isOptional: true,
  explains: invariants,
})
