/** What a system says of itself. Only its nodes, what clients may ask, and its invariants are never left out. */
import type * as Effect from "effect/Effect"
import type * as Layer from "effect/Layer"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type * as Scope from "effect/Scope"
import type { Arbitrary } from "fast-check"
import type { FaultKind } from "#world"
import type { Events } from "../invariants/events.ts"
import type { Unnamed } from "../invariants/invariant.ts"
import type { Neighbours } from "../rpc/neighbour.ts"
import type { StateViews } from "../view/state.ts"
import type { Budget, Machine, System } from "./system.ts"
import type { Figures, Measure } from "../view/metrics.ts"
import type { Labels } from "../view/labels.ts"

/** A number that differs from run to run, and shrinks to its least. */
export interface Parameter {
  readonly description?: string
  readonly min: number
  readonly max: number
  /** Without it, `min`. */
  readonly default?: number
}

/** A choice between ways to build the system, one of them sound. */
export interface ChoiceSpec {
  /** The question that it answers. */
  readonly description?: string
  /** Without it, the first value. */
  readonly default?: string
  /** By name: what it does, and what it breaks if it is unsound. */
  readonly values: Readonly<Record<string, string | DesignValueSpec>>
}

export interface DesignValueSpec {
  readonly description: string
  /** The invariants that this flawed design is known for violating. `matrix` expects a random search to find each violation. */
  readonly breaks?: readonly string[]
  /**
   * The invariants that do not apply to this design, each with the reason as one sentence. Runs do not check them.
   *
   * @example
   * unspecified: { linearizable: "A replica may serve a stale value to another client." }
   */
  readonly unspecified?: Readonly<Record<string, string>>
  /** Earlier names of this value. Commands, tokens and saved inputs may still use them. */
  readonly aliases?: readonly string[]
}

export type Designs = Readonly<Record<string, ChoiceSpec>>

/** The value that was chosen for each design. */
export type ChosenDesign<D extends Designs> = { readonly [Name in keyof D]: keyof D[Name]["values"] & string }

/** Designs whose defaults are among their values. */
export type WithDefaults<D extends Designs> = {
  readonly [Name in keyof D]: { readonly default?: keyof D[Name]["values"] }
}

/** The invariants that designs name: there must be such invariants. */
type ReferencedInvariants<D extends Designs> = {
  readonly [Name in keyof D]: {
    readonly [Each in keyof D[Name]["values"]]: ViolatedBy<D[Name]["values"][Each]> | UnspecifiedBy<D[Name]["values"][Each]>
  }[keyof D[Name]["values"]]
}[keyof D]
type ViolatedBy<Value> = Value extends { readonly breaks: readonly (infer Name extends string)[] } ? Name : never
type UnspecifiedBy<Value> = Value extends { readonly unspecified: infer Reasons } ? keyof Reasons & string : never

/**
 * Tokens of runs that violate more invariants than their design lists in `breaks`: by design, then by invariant. A design is spelled
 * as `choice=value`, and several choices are separated by spaces. The tokens are runs of the system's `storm` scenario.
 *
 * @example
 * { "ack=local": { "read-your-writes": "sg1.…" } }
 */
export type Counterexamples = Readonly<Record<string, Readonly<Record<string, string>>>>

/** Values of several designs that break together what none of them breaks by itself. What they break alone need not be said again. */
export interface PairSpec<D extends Designs> extends Omit<DesignValueSpec, "description" | "aliases"> {
  readonly values: Partial<ChosenDesign<D>>
}

/** What a node or a client knows of itself. */
export interface Self<Parameters extends string, D extends Designs, Roles extends string> {
  readonly id: string
  /** Its place among those of its role, from 0. */
  readonly index: number
  /** The ids of all nodes, by role. */
  readonly nodes: Readonly<Record<Roles, readonly string[]>>
  readonly parameters: Readonly<Record<Parameters, number>>
  readonly design: ChosenDesign<D>
  /** Whether the system starts for the first time: disks are empty, and none was lost. */
  readonly bootstrap: boolean
  /** Whether its disk was ever replaced by an empty one. */
  readonly replaced: boolean
  /** The other systems of the run, each by the clients through which it can be asked. */
  readonly neighbours: Neighbours
  /** The nodes of those systems. */
  readonly others: readonly string[]
}

/** Something, or what makes it for a node or a client. */
export type ValueOrFactory<Self, A> = A | ((self: Self) => A)

/** A node's program. One that fails, as an unreachable database makes it, is started again after a second. */
export type NodeProgram = Effect.Effect<unknown, unknown, Machine | Scope.Scope> | Layer.Layer<never, unknown, Machine>

/** Nodes alike: so many, or those of these names, which may depend on the parameters. */
export type NodeGroup<Self extends { readonly parameters: Readonly<Record<string, number>> }, Count> = (
  | { readonly count: Count; readonly names?: never }
  | { readonly names: ValueOrFactory<Self["parameters"], readonly string[]>; readonly count?: never }
) & {
  /** Where each of them stands. */
  readonly region?: (index: number) => string
  readonly program: ValueOrFactory<Self, NodeProgram>
  /** Whether it is started again after a defect as well: an `orDie`, a bug. Without it, a defect ends the run. */
  readonly restart?: boolean
  /** The kinds of damage to these disks that the system withstands. Without it, those of `tolerates`. */
  readonly damages?: ValueOrFactory<Self["parameters"], readonly FaultKind[]>
}

/** How a client asks for what the group names. `id` names the operation, and stays the same however often it is tried. */
export type ClientHandlers<R extends Rpc.Any, Services = Machine> = {
  readonly [Request in R as Request["_tag"]]: (
    payload: Rpc.Payload<Request>,
    id: string,
  ) => Effect.Effect<Rpc.Success<Request>, unknown, Services>
}

/** Handlers, or what makes them once for each client. */
export type ClientProgram<R extends Rpc.Any, Services> =
  | ClientHandlers<R, Machine | Services>
  | Effect.Effect<ClientHandlers<R, Machine | Services>, unknown, Machine | Scope.Scope | Services>

/** Payloads by request. (Partial, and not with a `?` here: TypeScript would not know the parameters.) */
type Arbitraries<R extends Rpc.Any, Parameters extends string> = {
  readonly [Request in R as Request["_tag"]]: (
    parameters: Readonly<Record<Parameters, number>>,
  ) => Arbitrary<Rpc.Payload<Request>>
}

export interface Outline<
  Parameters extends string,
  D extends Designs,
  Roles extends string,
  Calls extends Rpc.Any,
  Services,
> {
  readonly name: string
  readonly description: string
  readonly parameters?: Readonly<Record<Parameters, Parameter>>
  readonly designs?: D & WithDefaults<NoInfer<D>>
  readonly pairs?: readonly PairSpec<NoInfer<D>>[]
  /** Further violations that were found in flawed designs. `list` shows them as "can break", and `matrix` replays them. */
  readonly counterexamples?: Counterexamples
  /** By role. A node that is always alone has its role for a name; others are numbered from 1. */
  readonly nodes: {
    readonly [Role in Roles]:
      | ValueOrFactory<Self<NoInfer<Parameters>, NoInfer<D>, NoInfer<Roles>>, NodeProgram>
      | NodeGroup<Self<NoInfer<Parameters>, NoInfer<D>, NoInfer<Roles>>, number | NoInfer<Parameters>>
  }
  /** What runs on each node of the run's other systems as well, beside its own program: how one system monitors others. */
  readonly agent?: ValueOrFactory<
    Self<NoInfer<Parameters>, NoInfer<D>, NoInfer<Roles>>,
    Effect.Effect<unknown, unknown, Machine | Scope.Scope>
  >
  /** What clients may ask. */
  readonly calls: RpcGroup.RpcGroup<Calls>
  /**
   * How they ask it. A function with a body takes its argument, as in `({ nodes }) => { … }`: without one TypeScript does
   * not know the types of what its handlers are given.
   */
  readonly client: NoInfer<ValueOrFactory<Self<Parameters, D, Roles>, ClientProgram<Calls, Services>>>
  /** Services that clients use besides their machine: what your own callers are given in production. */
  readonly clientLayer?: Layer.Layer<Services, unknown, Machine>
  /** How many clients there are. Without it, two. */
  readonly clients?: number | NoInfer<Parameters>
  /** Payloads that are not drawn from their Schema alone. */
  readonly arbitraries?: Partial<Arbitraries<Calls, NoInfer<Parameters>>>
  /** How often storms ask for each request, against once for the others. */
  readonly weights?: ValueOrFactory<
    Readonly<Record<NoInfer<Parameters>, number>>,
    Readonly<Partial<Record<NoInfer<Calls["_tag"]>, number>>>
  >
  /** By name, in kebab case. */
  readonly invariants: Readonly<Record<string, Unnamed>> & Readonly<Record<NoInfer<ReferencedInvariants<D>>, Unnamed>>
  /** The role of which a majority is needed to make progress. Without it, every node is. */
  readonly quorum?: NoInfer<Roles>
  /** What differs from that: how many disks may be damaged and how, how wrong clocks may be. */
  readonly tolerates?: Partial<Budget>
  /** Whether nodes do work that takes time on a processor: storms slow it down then. */
  readonly hasWork?: boolean
  /** What nodes hold that no file of theirs says. */
  readonly state?: StateViews
  /** Who leads from now on, in a few words (`term 3`); null for a node that does not any more. */
  readonly leads?: Events<string | null>
  /** What is worth a line of its own where a run is told in short. Without it, who leads. */
  readonly turningPoints?: Events<unknown>
  /** Words for messages: the first that has any. Without it, a request's name and payload. */
  readonly labels?: Labels | readonly Labels[]
  /** What is measured besides how calls ended and how long they took. */
  readonly figures?: Figures
  /** What is measured besides, where that is more than sums. */
  readonly measure?: Measure
  /** What the screen of today shows besides. */
  readonly picture?: System["picture"]
}
