/** The phases of the first minute. Each follows at most one order, and has one instruction. */
import type { Colour, Design, Milestone } from "#simulator/kit"
import type { NamedJourney } from "#ui/board"
import type { Action } from "../../session/actions.ts"

/** The sentence with which a phase ends. The run pauses at it. */
export interface PhaseEnding {
  readonly text: string
  readonly colour: Colour
}

/** The order that an outage puts at risk. */
export interface Risk {
  /** The index of the trace entry at which the outage began. */
  readonly faultEntry: number
  /** It is undefined if every confirmed order had a copy in another region. */
  readonly orderId: string | undefined
}

/** A run that has lost an order. */
export interface Loss {
  readonly journey: NamedJourney
  readonly actions: readonly Action[]
  readonly design: Design
}

interface Narration {
  /** The order that the board follows, once it has been placed. */
  readonly journey?: NamedJourney | undefined
  /** Its milestones up to the displayed time that get a caption, in order. */
  readonly steps: readonly Milestone[]
  /** It is present once the phase has reached its end. */
  readonly conclusion?: PhaseEnding | undefined
}

type Situation =
  /** One order crosses the five columns. */
  | { readonly _tag: "intro" }
  /** The run plays until the next chance. */
  | { readonly _tag: "waiting" }
  /** Only `region` has a confirmed order, so an outage there would lose it. */
  | { readonly _tag: "chance"; readonly region: string }
  /** The user has taken out a region. A miss or a loss follows. */
  | { readonly _tag: "outage"; readonly risk: Risk }
  /** The outage of `region` has lost nothing. */
  | { readonly _tag: "miss"; readonly risk: Risk; readonly region: string }
  /** A confirmed order is lost. */
  | { readonly _tag: "loss"; readonly journey: NamedJourney }
  /** The faults of `loss` are replayed with another design. */
  | { readonly _tag: "fix"; readonly loss: Loss }
  /** The run that a search has found is playing, and has lost nothing so far. */
  | { readonly _tag: "counterexample" }
  /** The user has left the tour, with other faults or another design. */
  | { readonly _tag: "free" }

export type Phase = Situation & Narration
