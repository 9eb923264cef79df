/**
 * A machine: an id, a place, a clock and a disk that outlive what runs on it, and at most one incarnation at a time.
 *
 * Faults overlap, so a node counts what keeps it down or frozen, and comes back when the last of them ends.
 */
import type * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import { HardwareClock, hashText } from "#sim"
import type { End } from "./connection.ts"
import type { Disk } from "./disk.ts"
import type { Hardware } from "./network-service.ts"
import { Slowness } from "./slowness.ts"
import type { Topology } from "./topology.ts"

/** What runs on a node; told whether this is its first incarnation, and whether its disk was ever replaced by an empty one. */
export type Program = (bootstrap: boolean, replaced: boolean) => Effect.Effect<void, unknown, Hardware>

export interface NodeOptions {
  readonly id: string
  readonly region: string
  /** A client asks, and is never broken by faults on nodes. */
  readonly client: boolean
  /** The part it belongs to. */
  readonly part: string
  readonly topology: Topology
  /** One that fails is started again a second later. */
  readonly program: Program
  /** Whether that goes for defects too; without it, a defect is its author's mistake and ends the run. */
  readonly survivesDefects?: boolean
}

export class Node<Running extends End = End> {
  readonly index: number
  readonly id: string
  readonly region: string
  readonly client: boolean
  readonly part: string
  readonly topology: Topology
  readonly program: Program
  readonly survivesDefects: boolean
  /** Names its dice. */
  readonly name: number
  readonly clock = new HardwareClock()
  readonly disk: Disk
  incarnation: Running | undefined = undefined
  /** The fiber of its program, while it lives. */
  main: Fiber.Fiber<void, unknown> | undefined = undefined
  incarnations = 0
  /** The time of its latest boot, in microseconds. */
  bootedAt = 0
  /** Whether any of its incarnations has installed a request handler. A send-only node never does. */
  hasServed = false
  /** How many faults keep it down, and how many freeze it. */
  downs = 0
  pauses = 0
  /** Its disk was replaced: what was durable is gone. */
  replaced = false
  /** How many times longer its processor needs for work. */
  readonly slowness = new Slowness()
  /** Switched off for good when faults have stopped. */
  gone = false

  constructor(index: number, options: NodeOptions, disk: Disk) {
    this.index = index
    this.id = options.id
    this.region = options.region
    this.client = options.client
    this.part = options.part
    this.topology = options.topology
    this.program = options.program
    this.survivesDefects = options.survivesDefects === true
    this.name = hashText(options.id)
    this.disk = disk
  }

  get up(): boolean {
    return this.incarnation !== undefined
  }
}
