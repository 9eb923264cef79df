/** A scenario: a run worth having, named by what goes wrong. */
import type { Arbitrary } from "fast-check"
import type { Design, Size, System } from "#kit"
import type { Topology } from "#world"
import type { Input } from "../input/input.ts"

/** One system in a scenario. */
export interface Part {
  // A scenario holds systems of any vocabulary; each call passes its own system's Schema before it is performed.
  // biome-ignore lint/suspicious/noExplicitAny: existential over a system's Call and Session
  readonly system: System<any, any>
  /** What differs from the system's defaults. */
  readonly parameters: Size
  readonly design: Design
  readonly topology: Topology
  /** How many clients ask on behalf of other parts' nodes; without it, none. */
  readonly proxies?: number
}

/** Where the screen opens: it stops just before something happens, and asks about it. */
export interface Opening {
  /** In microseconds. */
  readonly at: number
  /** What the next seconds answer. */
  readonly question: string
  /** The node that it is about, or the link as `a->b`. Without it, the node that the others look to. */
  readonly selects?: string
}

export interface Scenario {
  /** `system/story`. */
  readonly name: string
  /** Names that it had before, by which it is found as well. */
  readonly aliases?: readonly string[]
  readonly summary: string
  /** Off for one that is another one with something added: who wants it knows its name. */
  readonly isListed?: false
  /** Where it is defined, if somebody brought it along. */
  readonly file?: string | undefined
  /** By name; the empty name for the only part, whose nodes then need no prefix. */
  readonly parts: Readonly<Record<string, Part>>
  /** The verdict of `shake` at the scenario's own design. */
  readonly expects: "holds" | "violated"
  /** Set if the scripted run violates nothing by itself: the violation needs a fault that the user or `shake` injects. */
  readonly needsFault?: true
  /** The parameters that `withParameters` has fixed. Random runs and shrinking keep these values. */
  readonly fixed?: Size
  /** The invariants it is about; `part.name` where there are several parts. */
  readonly about: readonly string[]
  /**
   * The story that is told: the seed fills only the dice. Held open until an instant (microseconds), it goes on as it
   * began, or breaks off; what comes before is the same however long it is held.
   */
  readonly story: (seed: number, heldUntil?: number) => Input
  /** Without it, the screen opens on the first fault. */
  readonly opening?: Opening
  /** The inputs that `shake` draws from. */
  readonly inputs: Arbitrary<Input>
}

/** The one of that name, or the one that had it before. */
export const named = <A extends { readonly name: string; readonly aliases?: readonly string[] }>(
  all: readonly A[],
  name: string,
): A | undefined => all.find((each) => each.name === name || each.aliases?.includes(name))
