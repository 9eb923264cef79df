/**
 * What the nodes of a system hold, as data: who draws it is not its business. `durable`, `journal`, `table` and `memory` say it by
 * themselves; all else is read off events, in one of five shapes.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { Facts } from "#world"
import type { Events } from "../invariants/events.ts"
import { snapshotOf } from "../rpc/plain-data.ts"

/** What stands beside a name; somebody may work on it, or it may have gone wrong. */
export type ItemValue = string | number | { readonly value: string | number; readonly is: "held" | "wrong" }

/** The shapes, and what each says of a thing besides its name. */
export interface ItemByShape {
  /** In order: a log, a stream of events. */
  readonly cells: ItemValue
  /** In no order: keys, messages that wait. A number is a version, beside which an older one elsewhere stands out. */
  readonly pile: "here" | "held" | "wrong" | number
  /** A name and a value: rows, balances. */
  readonly list: ItemValue
  /** How full it is, from 0 to 1 and beyond. */
  readonly bars: number
  /** Who waits: for what, and who holds that. */
  readonly waits: { readonly for: string; readonly holder: string }
}
export type Shape = keyof ItemByShape

/**
 * By name, what is new or different, and null for what is gone; in cells, what lies behind that is gone as well. A list is all
 * there is, in order, from 1. A log may say up to where it is synced: what lies behind would go with the power.
 */
export type Change<Thing = ItemByShape[Shape]> =
  Readonly<Record<string | number, Thing | null>> | readonly Thing[] | { readonly synced: number }

/** Something that each node holds, in one shape. */
export interface StateView {
  readonly as: Shape
  readonly changes: readonly Events<Change>[]
}

/** What nodes hold, by name, from top to bottom. */
export type StateViews = Readonly<Record<string, StateView>>

const viewAs =
  <As extends Shape>(as: As) =>
  (...changes: readonly Events<Change<ItemByShape[As]>>[]): StateView => ({ as, changes })

export const cells = viewAs("cells")
export const pile = viewAs("pile")
export const list = viewAs("list")
export const bars = viewAs("bars")
export const waits = viewAs("waits")

// By themselves

/** A fact that says what a node holds from now on: what is new or different, by its key, and undefined for what is gone. */
export interface StateFact {
  readonly _tag: typeof stateTag
  readonly name: string
  /** A single value has its name for a key, and entries their positions, from 1. */
  readonly of: "value" | "entries" | "rows"
  /** Plain data. It is put into words when somebody looks. */
  readonly things: readonly (readonly [key: string | number, thing: unknown])[]
  /** Where the power does not take it: written just now, or found at a start. */
  readonly durable?: "written" | "found"
  /** Whether somebody may count on it, though it would go with the power. */
  readonly isAtRisk?: true
}
const stateTag = "~holds"

export const isStateFact = (fact: unknown): fact is StateFact => (fact as StateFact | null)?._tag === stateTag

/** Tells what this node holds from now on. */
export type EmitState = (told: Omit<StateFact, "_tag">) => void

/** Whom to tell, where anybody listens: in production nobody does. */
export const stateEmitter: Effect.Effect<EmitState> = Effect.withFiber((fiber) => {
  const facts = Context.getOrUndefined(fiber.context, Facts)
  return Effect.succeed((told) => facts?.record({ _tag: stateTag, ...told }))
})

/**
 * Says what a service holds that keeps its state elsewhere, as an adapter of a database does: rows by their names, undefined for
 * what is gone.
 */
export const showState = (name: string, rows: Readonly<Record<string, unknown>>): Effect.Effect<void> =>
  Effect.map(stateEmitter, (tell) => {
    const things = Object.entries(rows).map(([key, row]) => [key, snapshotOf(row)] as const)
    tell({ name, of: "rows", things, durable: "written" })
  })

/** A file by the name that a picture shows. */
export const nameOf = (path: string): string => path.replace(/^\/+/, "")
