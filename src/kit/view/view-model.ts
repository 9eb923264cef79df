/** The default view model of a system: each node's state, the leader and any conserved sum, derived from the trace. */

import type { Entry } from "#world"
import { Kind } from "#world"
import { type Events, TraceCursor } from "../invariants/events.ts"
import type { Unnamed } from "../invariants/invariant.ts"
import { type Change, type StateFact, isStateFact, type Shape, type StateView, type StateViews } from "./state.ts"
import type { NodePicture, Picture, PictureContext, ShownState, ShownThing } from "../define/system.ts"
import { isFailed } from "../rpc/wire.ts"
import { type Labels, sayThing } from "./labels.ts"

/** The maximum number of cells that are kept. Older ones are dropped. */
const maxCells = 200

/** A named collection of items on one node. */
class Collection {
  readonly name: string
  readonly as: Shape
  /** Whether the collection is on disk and survives a crash. */
  isDurable = false
  /** Whether a storage helper reports the collection, and so reports all of it again after a restart. */
  isTold = false
  #things = new Map<string, ShownThing>()
  #shown: ShownState | undefined

  constructor(name: string, as: Shape) {
    this.name = name
    this.as = as
  }

  set(thing: ShownThing): void {
    this.#things.set(thing.key, thing)
    if (this.as === "cells" && this.#things.size > maxCells)
      this.#things.delete(this.#things.keys().next().value as string)
    this.#shown = undefined
  }

  delete(key: string): void {
    this.#things.delete(key)
    this.#shown = undefined
  }

  clear(): void {
    this.#things.clear()
    this.#shown = undefined
  }

  /** Updates or removes items from the newest backwards, until `change` returns "same". */
  back(change: (thing: ShownThing) => ShownThing | "gone" | "same"): void {
    for (const thing of [...this.#things.values()].reverse()) {
      const next = change(thing)
      if (next === "same") return
      if (next === "gone") this.delete(thing.key)
      else if (next !== thing) this.set(next)
    }
  }

  /** A snapshot. It keeps its identity until the collection changes, so renderers can compare by reference. */
  get shown(): ShownState {
    this.#shown ??= { name: this.name, as: this.as, things: [...this.#things.values()] }
    return this.#shown
  }

  copy(): Collection {
    const copy = new Collection(this.name, this.as)
    copy.isDurable = this.isDurable
    copy.isTold = this.isTold
    copy.#things = new Map(this.#things)
    copy.#shown = this.#shown
    return copy
  }
}

/** Splits a value into its elements or fields. A scalar is a single item. */
const partsOf = (name: string, value: unknown): readonly (readonly [key: string, thing: unknown])[] => {
  if (Array.isArray(value)) return value.map((thing, nth) => [String(nth + 1), thing])
  return typeof value === "object" && value !== null ? Object.entries(value) : [[name, value]]
}

const shapes = { value: "list", entries: "cells", rows: "list" } as const

/** Applies a state fact from a storage helper. */
const applyFact = (
  holding: Collection,
  { things, of, name, isAtRisk, durable }: StateFact,
  since: number,
  ownWords: Labels,
): void => {
  const is = isAtRisk === true ? "new" : "kept"
  if (durable !== undefined) holding.isDurable = true
  holding.isTold = true
  if (of === "value" || durable === "found") holding.clear()
  // Show a struct as one item only if the system has a label for it.
  const parts =
    of === "value"
      ? things.flatMap(([, value]) => (ownWords(value) === undefined ? partsOf(name, value) : [[name, value] as const]))
      : things
  for (const [key, thing] of parts) {
    if (thing === undefined) holding.delete(String(key))
    else holding.set({ key: String(key), words: ownWords(thing) ?? sayThing(thing), is, since })
  }
}

/** Converts an item of a `Change` for display. */
const itemOf = (as: Shape, key: string, thing: unknown, since: number): ShownThing => {
  const usual = { key, words: "", is: "kept", since } as const
  if (as === "bars") return { ...usual, words: `${Math.round(100 * (thing as number))} %`, share: thing as number }
  if (typeof thing === "number" && as === "pile") return { ...usual, version: thing }
  if (as === "pile") return thing === "here" ? usual : { ...usual, is: thing as ShownThing["is"] }
  if (typeof thing !== "object") return { ...usual, words: String(thing) }
  const { for: wanted, holder, value, is } = thing as Readonly<Record<string, string | undefined>>
  if (as === "waits") return { ...usual, words: String(wanted), is: "held", holder: String(holder) }
  return { ...usual, words: String(value), is: is as ShownThing["is"] }
}

/** Applies a change from one of the system's state views. */
const applyChange = (holding: Collection, change: Change, since: number): void => {
  const { as } = holding
  if (Array.isArray(change)) {
    holding.clear()
    for (const [nth, thing] of change.entries()) holding.set(itemOf(as, String(nth + 1), thing, since))
  } else if (as === "cells" && "synced" in change) {
    const synced = Number(change.synced)
    holding.isDurable = true
    holding.back((thing) => {
      const is = Number(thing.key) > synced ? "new" : "kept"
      if (thing.is !== is) return { ...thing, is }
      return is === "new" ? thing : "same"
    })
  } else {
    for (const [key, thing] of Object.entries(change)) {
      if (thing !== null) {
        const next = itemOf(as, key, thing, since)
        holding.set(as === "cells" && holding.isDurable && next.is === "kept" ? { ...next, is: "new" } : next)
      } else if (as !== "cells") holding.delete(key)
      // Truncation also removes all later cells.
      else holding.back((each) => (Number(each.key) < Number(key) ? "same" : "gone"))
    }
  }
}

class StatePicture implements Picture {
  readonly #context: PictureContext
  readonly #says: PictureSpec
  readonly #reading: TraceCursor
  readonly #readers: readonly {
    readonly kinds: readonly Kind[]
    readonly see: (entry: Entry, reading: TraceCursor) => void
  }[]
  /** The collections by node and name. */
  readonly #held = new Map<number, Map<string, Collection>>()
  /** The label of each leader, by node. */
  readonly #leaders = new Map<number, string>()
  readonly #ids = new Map<string, number>()
  #sum: number | undefined

  constructor(says: PictureSpec, context: PictureContext) {
    this.#says = says
    this.#context = context
    this.#reading = new TraceCursor({
      name: context.name,
      core: [],
      parameters: context.parameters,
      now: () => 0,
      operation: () => "",
    })
    const reader = <A>({ kinds, to }: Events<A>, tell: (value: A, entry: Pick<Entry, "node" | "at">) => void) => ({
      kinds,
      see: to((value, { entry }) => tell(value, entry ?? { node: -1, at: 0 })),
    })
    this.#readers = [
      ...Object.entries(says.views).flatMap(([name, { as, changes }]: [string, StateView]) =>
        changes.map((some) => reader(some, (change, { node, at }) => applyChange(this.#holding(node, name, as), change, at))),
      ),
      ...(says.leads === undefined ? [] : [reader(says.leads, (term, { node }) => this.#lead(node, term))]),
      ...says.sums.map((sums) =>
        reader(sums, (sum) => {
          this.#sum = sum
        }),
      ),
    ]
  }

  #holding(node: number, name: string, as: Shape): Collection {
    let held = this.#held.get(node)
    if (held === undefined) {
      held = new Map()
      this.#held.set(node, held)
    }
    let holding = held.get(name)
    if (holding === undefined) {
      holding = new Collection(name, as)
      held.set(name, holding)
    }
    return holding
  }

  #lead(node: number, term: string | null): void {
    if (term === null) this.#leaders.delete(node)
    else this.#leaders.set(node, term)
  }

  /** Removes the collections of a node that `isKept` rejects. */
  #keep(node: number, isKept: (holding: Collection) => boolean): void {
    const held = this.#held.get(node)
    for (const [name, holding] of held ?? []) if (!isKept(holding)) held?.delete(name)
  }

  see(entry: Entry): void {
    const { kind, node, value, at } = entry
    if (kind === Kind.fact && isStateFact(value))
      applyFact(this.#holding(node, value.name, shapes[value.of]), value, at, this.#says.ownWords)
    if (kind === Kind.crash || kind === Kind.stopped) {
      this.#leaders.delete(node)
      this.#keep(node, ({ isDurable }) => isDurable)
    }
    if (kind === Kind.boot) {
      this.#ids.set(this.#context.name(node), node)
      this.#keep(node, ({ isTold }) => !isTold)
    }
    // Without `leads`, infer the leader from `NotLeader` redirects.
    if (kind === Kind.send && this.#says.leads === undefined && isFailed(value)) {
      const { _tag: tag, leader } = (value.error ?? {}) as {
        readonly _tag?: string
        readonly leader?: string
      }
      if (tag === "NotLeader" && typeof leader === "string") this.#follow(leader)
    }
    this.#reading.turnTo(entry)
    for (const { kinds, see } of this.#readers) if (kinds.includes(kind)) see(entry, this.#reading)
  }

  /** Makes the target of a redirect the only leader. */
  #follow(id: string): void {
    const node = this.#ids.get(id)
    if (node === undefined || this.#leaders.has(node)) return
    this.#leaders.clear()
    this.#leaders.set(node, "")
  }

  node(index: number): NodePicture | undefined {
    if (this.#context.isClient(index)) return undefined
    const term = this.#leaders.get(index)
    const all = [...(this.#held.get(index)?.values() ?? [])]
    // The system's own views replace the automatic ones.
    const said = all.filter(({ name }) => Object.hasOwn(this.#says.views, name))
    return {
      role: term === undefined ? "" : "leader",
      isLeader: term !== undefined,
      term: term ?? "",
      holds: (said.length > 0 ? said : all).map(({ shown }) => shown),
    }
  }

  lag(): number {
    return 0
  }

  headline(): string {
    const led = [...this.#leaders].map(
      ([node, term]) => `${this.#context.name(node)} leads${term === "" ? "" : `, ${term}`}`,
    )
    const words = [...led, ...(this.#sum === undefined ? [] : [`total ${this.#sum}`])].join(" · ")
    return words === "" ? "" : `${words}.`
  }

  copy(): Picture {
    const copy = new StatePicture(this.#says, this.#context)
    for (const [node, held] of this.#held)
      copy.#held.set(node, new Map([...held].map(([name, holding]) => [name, holding.copy()])))
    for (const [node, term] of this.#leaders) copy.#leaders.set(node, term)
    for (const [id, node] of this.#ids) copy.#ids.set(id, node)
    copy.#sum = this.#sum
    return copy
  }
}

/** The parts of a system's definition that its view model uses. */
interface PictureSpec {
  readonly ownWords: Labels
  readonly views: StateViews
  readonly leads: Events<string | null> | undefined
  readonly sums: readonly Events<number>[]
}

export const pictureOf =
  (ownWords: Labels, views: StateViews, leads: Events<string | null> | undefined, invariants: readonly Unnamed[]) =>
  (context: PictureContext): Picture =>
    new StatePicture({ ownWords, views, leads, sums: invariants.flatMap(({ sum }) => sum ?? []) }, context)
