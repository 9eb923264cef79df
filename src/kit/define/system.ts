/**
 * The shape of a system: what it offers to whoever runs it.
 *
 * A system does not know that it is simulated. It sees Effect's own Clock, Random and FileSystem, and the Network and
 * Facts of `#world`; everything that decides which run it is in lies outside.
 */
import type * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import type * as Schema from "effect/Schema"
import type { Arbitrary } from "fast-check"
import type { Invariant, Outcome, Returned } from "#consistency"
import type { Entry, Facts, FaultKind, Network, Processor } from "#world"
import type { Neighbours } from "../rpc/neighbour.ts"
import type { Shape } from "../view/state.ts"

/** What every node and client has. */
export type Machine = Network | FileSystem.FileSystem | Facts | Processor

/** A chosen value for each choice. */
export type Design = Readonly<Record<string, string>>

/** A chosen number for each parameter. */
export type ParameterValues = Readonly<Record<string, number>>

/** What a design declares about the invariants of its system. It promises every invariant that is not named here. */
export interface Declaration {
  /** The invariants that it is known for violating. A random search finds each violation. */
  readonly breaks: readonly string[]
  /** Further invariants that it has violated, each with the token of such a run. */
  readonly canBreak: Readonly<Record<string, string>>
  /** The invariants that do not apply to it, each with the reason. */
  readonly unspecified: Readonly<Record<string, string>>
}

export interface DesignValue extends Declaration {
  /** What it does, as one sentence. */
  readonly description: string
  /** Earlier names of this value. */
  readonly aliases?: readonly string[]
}

export interface Choice {
  /** The question it answers. */
  readonly description: string
  /** Always a sound value. */
  readonly default: string
  readonly values: Readonly<Record<string, DesignValue>>
}

export interface ParameterRange {
  readonly description: string
  readonly min: number
  readonly max: number
  readonly default: number
}

/** Values of several choices that break together what none of them breaks by itself. */
export interface Pair extends Declaration {
  readonly values: Design
}

/** A node that a system asks for. */
export interface NodeSpec {
  readonly id: string
  readonly role: string
  readonly region: string
  /** Whether it is started again after a defect, which ends the run else. */
  readonly survivesDefects?: boolean
}

/** What a node knows of itself when it starts. */
export interface Boot {
  readonly id: string
  /** Every node of the part, in order, itself included. */
  readonly peers: readonly string[]
  /** Whether the cluster starts for the first time: an operator says so once, when disks are empty and none was lost. */
  readonly bootstrap: boolean
  /** Whether its disk was ever replaced by an empty one: an operator knows, the node cannot. */
  readonly replaced: boolean
  readonly parameters: ParameterValues
  readonly design: Design
  /** Where the run has other parts that can be used. */
  readonly neighbours?: Neighbours
  /** The nodes of the run's other parts. */
  readonly others?: readonly string[]
}

/** A client as an operation finds it. */
export interface ClientSpec {
  readonly id: string
  readonly peers: readonly string[]
  readonly parameters: ParameterValues
  readonly design: Design
  /** Where the run has other parts that can be used. */
  readonly neighbours?: Neighbours
}

/** How much of each class of faults a design withstands. */
export interface Budget {
  /** Nodes absent at the same time. */
  readonly absent: number
  /** Nodes ever damaged; a damaged node counts as absent until it was rebuilt from a quorum. */
  readonly damaged: number
  /** The kinds of damage it withstands: everywhere, or by node. One that is not named withstands none. */
  readonly damages: readonly FaultKind[] | Readonly<Record<string, readonly FaultKind[]>>
  /** The largest drift of a clock, in parts per million. */
  readonly drift: number
  /** The largest skew or jump of a clock, in microseconds. */
  readonly jump: number
}

/** A figure that a run measured. */
export interface Figure {
  readonly name: string
  readonly value: number
  readonly unit: string
}

/** Measures a run, entry by entry. */
export interface Meter {
  see(entry: Entry): void
  figures(): readonly Figure[]
}

/** How far a node's log has come: positions, the last entry in memory first. */
export interface LogMarks {
  readonly last: number
  readonly durable: number
  readonly commit: number
  readonly applied: number
}

/** One of the things that a node holds, as the screen shows it. */
export interface ShownThing {
  readonly key: string
  /** What it is, in a few words; empty where its key says it all. */
  readonly words: string
  /** `new` would go with the power, and somebody counts on it; `held` is being worked on. */
  readonly is: "kept" | "new" | "held" | "wrong"
  /** When it came or changed, in microseconds. */
  readonly since: number
  /** How full it is, from 0 to 1 and beyond. */
  readonly share?: number
  /** A larger one is newer. */
  readonly version?: number
  /** Who holds what it waits for. */
  readonly holder?: string
}

/** Something that a node holds, as the screen shows it. */
export interface ShownState {
  readonly name: string
  readonly as: Shape
  /** In the order in which they came. */
  readonly things: readonly ShownThing[]
}

/** A node as the screen shows it. */
export interface NodePicture {
  /** Its role, in one word. */
  readonly role: string
  /** Whether it is the leader, or whatever the others look to. */
  readonly isLeader: boolean
  /** The latest term that it knows of, in its system's word: an epoch, a term, a generation. */
  readonly term: string
  readonly log?: LogMarks
  readonly holds?: readonly ShownState[]
}

/** What a picture may know of its part besides the trace. */
export interface PictureContext {
  readonly name: (node: number) => string
  readonly isClient: (node: number) => boolean
  readonly parameters: ParameterValues
}

/** A part as the screen shows it, followed entry by entry. It can be copied, so that a moment that is past can be drawn. */
export interface Picture {
  see(entry: Entry): void
  /** A node, where there is something to say of it. */
  node(index: number): NodePicture | undefined
  /** By how much the slowest copy that is up shows less than it should, in microseconds. */
  lag(at: number): number
  /** How things stand, as one sentence. */
  headline(): string
  copy(): Picture
}

export interface System<Call = unknown, Session = unknown> {
  readonly name: string
  readonly description: string
  /** Where it is defined, if somebody brought it along. */
  readonly file?: string | undefined
  readonly designs: Readonly<Record<string, Choice>>
  readonly pairs?: readonly Pair[]
  readonly parameters: Readonly<Record<string, ParameterRange>>
  /** The nodes of a part of this size. */
  readonly nodes: (size: ParameterValues) => readonly NodeSpec[]
  /** How many clients it has. */
  readonly clients: (size: ParameterValues) => number
  /** A node's program, run again after each restart. */
  readonly boot: (boot: Boot) => Effect.Effect<void, unknown, Machine>
  /** What runs on every node of the run's other parts, beside its program and with an id of that node: a part that monitors them. */
  readonly agent?: (boot: Boot) => Effect.Effect<void, unknown, Machine>
  /** The words between nodes; in check mode every message takes the way through it. */
  readonly message: Schema.Codec<unknown, unknown>
  readonly call: Schema.Codec<Call, unknown>
  readonly calls: (size: ParameterValues) => Arbitrary<Call>
  /** A call of a story as inputs hold it, where it is told in other words. */
  readonly keep?: (call: Call) => Call
  readonly session: (client: ClientSpec) => Session
  /** Carries out one call for a client; `id` names the operation. */
  readonly perform: (call: Call, session: Session, id: string) => Effect.Effect<Outcome, never, Machine>
  /** Whether clients begin only once every node serves; they wait a moment at most. */
  readonly isAwaited?: boolean
  /** Whether nodes do work that takes time on a processor: storms slow it down then. */
  readonly hasWork?: boolean
  /** What the first client does once faults have stopped and every operation has ended, knowing how they ended. */
  readonly check?: (session: Session, history: readonly Returned[]) => Effect.Effect<Outcome, never, Machine>
  readonly invariants: readonly Invariant[]
  readonly tolerates: (size: ParameterValues, design: Design) => Budget
  /** The sets of nodes large enough to make progress, from which a core is drawn. */
  readonly cores: (size: ParameterValues) => readonly (readonly string[])[]
  readonly measure: (context: {
    readonly name: (node: number) => string
    readonly parameters: ParameterValues
  }) => Meter
  /** What its nodes hold and who leads, as the screen shows it. */
  readonly state?: (context: PictureContext) => Picture
  /** What the screen shows of a part besides what it shows of every one. */
  readonly picture?: (context: PictureContext) => Picture
  /** A message, call, answer (an `ok` outcome, with its call) or fact in a few words. */
  readonly say: (thing: unknown, call?: unknown, size?: ParameterValues) => string
  /** Whether a fact is worth a line of its own when a run is told in short; absent where none ever is. */
  readonly isTurningPoint?: (fact: unknown) => boolean
}
