/// <reference lib="dom" />
/** The stage of a page as lessons use it. */
import type { Display, Fate, Playable } from "#lessons"
import type { Family } from "#world"
import type { Reader } from "./reader.ts"

/** So long before the instant that matters a run is seen, in microseconds: one sees how it came to that. */
const before = 250_000

/** How faults are made below the picture. */
const strikes = (family: Family | undefined): string => {
  if (family === "network") return "Isolate a node, or type a link fault such as latency:n1->n2=100ms@1s+2s."
  if (family === "node") return "Crash or pause a node, or type a fault such as crash:n1@1s+500."
  return "Crash, pause or isolate a node, or type a fault such as isolate:n1@1s+500."
}

export class PageStage implements Display {
  readonly #reader: Reader
  readonly #invariant: string
  readonly #line: string

  /** Runs are about this invariant. While one stands still, the page has this line for a terminal. */
  constructor(reader: Reader, invariant: string, line: string) {
    this.#reader = reader
    this.#invariant = invariant
    this.#line = line
  }

  show(playable: Playable, at: number, plays = false): void {
    const from = Math.max(0, at - before)
    const held = plays ? {} : { until: at, line: this.#line }
    this.#reader.show({ ...playable, from, about: [this.#invariant], isSecret: true, ...held })
  }

  showBreak(playable: Playable, { invariant, at }: NonNullable<Fate["broken"]>): void {
    this.#reader.show({ ...playable, from: Math.max(0, at - before), about: [invariant], isSecret: true })
  }

  turn(isPlaying: boolean): void {
    this.#reader.turn(isPlaying)
  }

  get isBroken(): boolean {
    return this.#reader.seen.broken !== undefined
  }

  get isOver(): boolean {
    return this.#reader.seen.isOver
  }

  get head(): number {
    return this.#reader.seen.at
  }

  get breaks(): number {
    return this.isBroken ? 1 : 0
  }

  /** As they stand at the instant that is seen, though the page knows when they end. */
  get faults() {
    const { faults, at: now } = this.#reader.seen
    return faults.flatMap(({ for: lasting, ...fault }) => {
      if (fault.at > now) return []
      return lasting === undefined || fault.at + lasting > now ? fault : { ...fault, for: lasting }
    })
  }

  strikes(family: Family | undefined) {
    return { says: strikes(family), hints: [] }
  }
}
