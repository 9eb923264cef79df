/**
 * Interception lets the user decide the fate of each message on a link. The link is clogged, and each decision is a single-message
 * fault, so the input records everything.
 */
import type { Run } from "#run"
import { type Entry, Kind } from "#sim"
import type { Fault } from "#world"
import type { View } from "./view.ts"

/** An intercepted message that waits for the user's decision. */
export interface PendingMessage {
  /** The index of its `send` entry. */
  readonly entry: number
  /** The fault target that identifies the message. */
  readonly target: string
}

export class Intercept {
  readonly target: string
  readonly #from: number
  readonly #to: number
  /** Whether a message has been held since the last call of `takeHeld`. */
  #held = false

  constructor({ cast }: Run, from: string, to: string) {
    this.target = `${from}->${to}`
    this.#from = cast.findIndex(({ id }) => id === from)
    this.#to = cast.findIndex(({ id }) => id === to)
  }

  /** Whether an entry holds a message on this link, which pauses the run. */
  awaits({ kind, node, peer }: Entry): boolean {
    const isHeld = kind === Kind.hold && node === this.#from && peer === this.#to
    this.#held ||= isHeld
    return isHeld
  }

  takeHeld(): boolean {
    const held = this.#held
    this.#held = false
    return held
  }

  /** Returns the clog fault while it is active. */
  clog({ troubles }: View): Fault | undefined {
    return troubles.findLast(({ fault }) => fault.kind === "clog" && fault.target === this.target)?.fault
  }

  /** Returns the oldest held message. */
  pending(view: View, run: Run): PendingMessage | undefined {
    if (this.clog(view) === undefined) return undefined
    for (const { from, to, held, number, entry } of view.flights) {
      if (held !== undefined && from === this.#from && to === this.#to)
        return { entry, target: `${this.target}#${run.world.transport.keyOf(number)}` }
    }
    return undefined
  }
}
