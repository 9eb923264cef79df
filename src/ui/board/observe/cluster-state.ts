/** What a board knows about any system, as data. */
import type { Colour } from "#simulator/kit"
import type { Fault } from "#simulator/world"
import { noCalls } from "./calls.ts"
import type { Members } from "./members.ts"
import type { Reachability } from "./reachability.ts"

/** The state of a node's process. */
export type ProcessHealth = "up" | "down" | "paused"

/** A sentence about a notable event, at a time in microseconds. */
export interface Caption {
  readonly at: number
  readonly text: string
  readonly colour: Colour
}

/** What later captions depend on. */
interface NarrationState {
  /** The index of the last entry that shuts nodes down for good: a promotion, or the start of the recovery phase. */
  shutdownEntry?: number
  /** When each large region has last lost or regained its power. One caption then stands for those of its nodes. */
  readonly powerChanges: Map<string, number>
}

/** All that entries change. A snapshot of a board copies it. */
export const initialState = () => ({
  /** The displayed time. */
  micros: 0,
  /** By server, from its first boot on. */
  health: new Map<string, ProcessHealth>(),
  /** The active faults, by the index of their entry. */
  faults: new Map<number, Fault>(),
  /** The latest ones, oldest first. */
  captions: [] as Caption[],
  narration: { powerChanges: new Map() } as NarrationState,
  ...noCalls(),
})

/** A cluster at the displayed time. */
export interface ObservedCluster {
  readonly members: Members
  readonly state: ReturnType<typeof initialState>
  readonly reachability: Reachability
}
