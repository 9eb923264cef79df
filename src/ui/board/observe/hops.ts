/** The messages between two nodes, and how far each has come. */
import type { Colour } from "#simulator/kit"

/** A message on a wire. It has covered the share `progress` of its way. */
export interface Dot {
  /** The number of the message. */
  readonly id: number
  readonly progress: number
  readonly colour?: Colour | undefined
  /** Whether the message ends here. */
  readonly isLost?: boolean
}

/** The messages from one node to another. */
export interface Hop {
  readonly from: string
  readonly to: string
  readonly state: "unsent" | "moving" | "delivered" | "dropped"
  readonly dots?: readonly Dot[]
  /** Default: that of its state. */
  readonly colour?: Colour
  /** Default: a triangle. */
  readonly arrowhead?: string
}

/** A moving message stays clear of the arrowhead. */
const maxProgress = 0.99

/** The share of its wire that a dot has covered after a part of its duration. */
export const progressOf = (elapsed: number, duration: number): number =>
  Math.min(maxProgress, elapsed / Math.max(1, duration))
