/**
 * Describes node state as data for views. `durable`, `journal`, `table` and `memory` report their state automatically.
 * Other state is derived from events, in one of 5 shapes.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { Facts, Network } from "#simulator/world"
import type { Events } from "../invariants/events.ts"
import { snapshotOf } from "../rpc/plain-data.ts"
import { withOrigin } from "../shared-names.ts"

/** The displayed value of an item, optionally marked as in progress (`held`) or `wrong`. */
type ItemValue = string | number | { readonly value: string | number; readonly is: "held" | "wrong" }

/** The type of an item in each shape. */
export interface ItemByShape {
  /** An ordered sequence, such as a log. */
  readonly cells: ItemValue
  /**
   * An unordered set, such as keys or pending messages. A number is a version, which lets views highlight stale copies.
   */
  readonly pile: "here" | "held" | "wrong" | number
  /** Key-value pairs, such as rows or balances. */
  readonly list: ItemValue
  /** A fill level, where 1 is full. It may exceed 1. */
  readonly bars: number
  /** Waiters, each with the resource that it needs and the holder of that resource. */
  readonly waits: { readonly for: string; readonly holder: string }
}
export type StateLayout = keyof ItemByShape

/**
 * An update of a state view. A record sets items by key, and null deletes one (in `cells`, also all later ones). An
 * array replaces all items, with keys from 1. `{ synced }` gives the last durable position of a log.
 */
export type Change<Item = ItemByShape[StateLayout]> =
  Readonly<Record<string | number, Item | null>> | readonly Item[] | { readonly synced: number }

/** A view of one piece of state on each node. */
export interface StateView {
  readonly as: StateLayout
  readonly changes: readonly Events<Change>[]
}

/** State views by name, in display order. */
export type StateViews = Readonly<Record<string, StateView>>

const viewAs =
  <As extends StateLayout>(as: As) =>
  (...changes: readonly Events<Change<ItemByShape[As]>>[]): StateView => ({ as, changes })

/**
 * A state view of an ordered sequence, such as a log. It takes streams of changes. A change is an array of all items, a
 * record of items by position (null truncates the sequence there), or `{ synced }` with the last durable position.
 */
export const cells = viewAs("cells")
/**
 * A state view of an unordered set, such as pending messages. It takes streams of records that map a key to `"here"`,
 * `"held"` (in progress), `"wrong"`, a version number, or null to delete it.
 */
export const itemSet = viewAs("pile")
/**
 * A state view of key-value pairs, such as balances. It takes streams of records that map a key to a string, a number,
 * or null to delete it.
 *
 * @example
 * const state = { account: keyValueList(facts(Balance).map(({ cents }) => ({ cents }))) }
 */
export const keyValueList = viewAs("list")
/** A state view of fill levels. It takes streams of records that map a key to a number, where 1 is full. */
export const bars = viewAs("bars")
/**
 * A state view of a wait-for graph. It takes streams of records that map a waiter to `{ for, holder }`: the resource
 * that it needs, and the holder of that resource.
 */
export const waitsFor = viewAs("waits")

// State that the storage helpers report

/** A fact that reports changes to a node's state, by key. An undefined value is a deletion. */
export interface StateFact {
  readonly _tag: typeof stateTag
  readonly name: string
  /** The key of a single value is its name. The keys of entries are their positions, from 1. */
  readonly of: "value" | "entries" | "rows"
  /** Keys and plain data, which is formatted only for display. */
  readonly things: readonly (readonly [key: string | number, value: unknown])[]
  /** Set for durable state: `written` or `deleted` just now, or `found` during recovery. */
  readonly durable?: "written" | "deleted" | "found"
  /** Whether the state is visible but unsynced, so that a power loss would lose it. */
  readonly isAtRisk?: true
}
export const stateTag = "~holds"

export const isStateFact = (fact: unknown): fact is StateFact => (fact as StateFact | null)?._tag === stateTag

/** Reports a change to this node's state. A `declaration` distinguishes two states of one node that have the same name. */
export type EmitState = (fact: Omit<StateFact, "_tag">, declaration?: object) => void

/** Provides the function that reports state changes. Outside a simulation, that function does nothing. */
export const stateEmitter: Effect.Effect<EmitState> = Effect.withFiber((fiber) => {
  const facts = Context.getOrUndefined(fiber.context, Facts)
  const network = Context.getOrUndefined(fiber.context, Network)
  return Effect.succeed((fact, declaration) =>
    facts?.record(withOrigin(network, { _tag: stateTag, ...fact }, declaration)),
  )
})

/** Reports externally stored state to views, for example from a database adapter. An undefined row is a deletion. */
export const showState = (name: string, rows: Readonly<Record<string, unknown>>): Effect.Effect<void> =>
  Effect.map(stateEmitter, (emit) => {
    const things = Object.entries(rows).map(([key, row]) => [key, snapshotOf(row)] as const)
    emit({ name, of: "rows", things, durable: "written" })
  })

/** The display name of a file: its path without leading slashes. */
export const nameOf = (path: string): string => path.replace(/^\/+/, "")
