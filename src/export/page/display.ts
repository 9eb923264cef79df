/// <reference lib="dom" />
import type { Display, Fate, Playable } from "#lessons"
import type { Family } from "#world"
import type { Reader } from "./viewer.ts"

/** Playback starts this many microseconds before the time of interest, to show what led to it. */
const before = 250_000

/** The instructions for injecting a fault of this family with the page's controls. */
const strikes = (family: Family | undefined): string => {
  if (family === "network") return "Isolate a node, or type a link fault such as latency:n1->n2=100ms@1s+2s."
  if (family === "node") return "Crash or pause a node, or type a fault such as crash:n1@1s+500."
  return "Crash, pause or isolate a node, or type a fault such as isolate:n1@1s+500."
}

export class PageStage implements Display {
  readonly #reader: Reader
  readonly #invariant: string
  readonly #line: string

  /** `invariant` is the lesson's invariant. `line` is the terminal command that the page shows while a run is paused. */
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

  /** The faults as of the displayed time. Future faults and future end times are hidden, although the page knows them. */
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
