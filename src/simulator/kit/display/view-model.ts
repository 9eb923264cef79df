/** The view model of a system: each node's state and the leader, derived from the trace. */

import type { Entry } from "#simulator/world"
import { Kind } from "#simulator/world"
import type { ClusterViewModel, NodeViewModel, ShownItem, ShownState, ViewModelContext } from "../define/system.ts"
import { type Events, TraceCursor } from "../invariants/events.ts"
import { isFailed } from "../rpc/codecs.ts"
import { clone } from "./clone.ts"
import { formatPlainData, type Labels } from "./labels.ts"
import {
  type Change,
  isStateFact,
  type StateFact,
  type StateLayout,
  type StateView,
  type StateViews,
} from "./node-state.ts"

/** The maximum number of items that a sequence view, such as a log, keeps. Older ones are dropped. */
const maxCells = 200

/** A named collection of items on one node. */
class Collection {
  readonly name: string
  readonly as: StateLayout
  /** Whether the collection is on disk and survives a crash. */
  isDurable = false
  /** Whether a storage helper reports the collection, and so reports all of it again after a restart. */
  isAutomatic = false
  #items = new Map<string, ShownItem>()
  #shown: ShownState | undefined

  constructor(name: string, as: StateLayout) {
    this.name = name
    this.as = as
  }

  set(item: ShownItem): void {
    this.#items.set(item.key, item)
    if (this.as === "cells" && this.#items.size > maxCells)
      this.#items.delete(this.#items.keys().next().value as string)
    this.#shown = undefined
  }

  delete(key: string): void {
    this.#items.delete(key)
    this.#shown = undefined
  }

  clear(): void {
    this.#items.clear()
    this.#shown = undefined
  }

  /** Updates or removes items from the newest backwards, until `change` returns "same". */
  back(change: (item: ShownItem) => ShownItem | "gone" | "same"): void {
    for (const item of [...this.#items.values()].reverse()) {
      const next = change(item)
      if (next === "same") return
      if (next === "gone") this.delete(item.key)
      else if (next !== item) this.set(next)
    }
  }

  /** A snapshot. It keeps its identity until the collection changes, so renderers can compare by reference. */
  get shown(): ShownState {
    this.#shown ??= { name: this.name, as: this.as, items: [...this.#items.values()] }
    return this.#shown
  }

  copy(): Collection {
    const copy = new Collection(this.name, this.as)
    copy.isDurable = this.isDurable
    copy.isAutomatic = this.isAutomatic
    copy.#items = new Map(this.#items)
    copy.#shown = this.#shown
    return copy
  }
}

/** Splits a value into its elements or fields. A scalar is a single item. */
const partsOf = (name: string, value: unknown): readonly (readonly [key: string, thing: unknown])[] => {
  if (Array.isArray(value)) return value.map((item, nth) => [String(nth + 1), item])
  return typeof value === "object" && value !== null ? Object.entries(value) : [[name, value]]
}

const shapes = { value: "list", entries: "cells", rows: "list" } as const

/** Applies a state fact from a storage helper. */
const applyFact = (
  collection: Collection,
  { things, of, name, isAtRisk, durable }: StateFact,
  since: number,
  ownLabels: Labels,
): void => {
  const is = isAtRisk === true ? "new" : "kept"
  if (durable !== undefined) collection.isDurable = true
  collection.isAutomatic = true
  if (of === "value" || durable === "found") collection.clear()
  // Show a struct as one item only if the system has a label for it.
  const parts =
    of === "value"
      ? things.flatMap(([, value]) =>
          ownLabels(value) === undefined ? partsOf(name, value) : [[name, value] as const],
        )
      : things
  for (const [key, item] of parts) {
    if (item === undefined || durable === "deleted") collection.delete(String(key))
    else collection.set({ key: String(key), label: ownLabels(item) ?? formatPlainData(item), is, since })
  }
}

/** Converts an item of a `Change` for display. */
const itemOf = (as: StateLayout, key: string, item: unknown, since: number): ShownItem => {
  const base = { key, label: "", is: "kept", since } as const
  if (as === "bars") return { ...base, label: `${Math.round(100 * (item as number))} %`, share: item as number }
  if (typeof item === "number" && as === "pile") return { ...base, version: item }
  if (as === "pile") return item === "here" ? base : { ...base, is: item as ShownItem["is"] }
  if (typeof item !== "object") return { ...base, label: String(item) }
  const { for: resource, holder, value, is } = item as Readonly<Record<string, string | undefined>>
  if (as === "waits") return { ...base, label: String(resource), is: "held", holder: String(holder) }
  return { ...base, label: String(value), is: is as ShownItem["is"] }
}

/** Applies a change from one of the system's state views. */
const applyChange = (collection: Collection, change: Change, since: number): void => {
  const { as } = collection
  if (Array.isArray(change)) {
    collection.clear()
    for (const [nth, item] of change.entries()) collection.set(itemOf(as, String(nth + 1), item, since))
  } else if (as === "cells" && "synced" in change) {
    const synced = Number(change.synced)
    collection.isDurable = true
    collection.back((item) => {
      const is = Number(item.key) > synced ? "new" : "kept"
      if (item.is !== is) return { ...item, is }
      return is === "new" ? item : "same"
    })
  } else {
    for (const [key, item] of Object.entries(change)) {
      if (item !== null) {
        const next = itemOf(as, key, item, since)
        collection.set(as === "cells" && collection.isDurable && next.is === "kept" ? { ...next, is: "new" } : next)
      } else if (as !== "cells") collection.delete(key)
      // Truncation also removes all later cells.
      else collection.back((each) => (Number(each.key) < Number(key) ? "same" : "gone"))
    }
  }
}

class StatePicture implements ClusterViewModel {
  readonly #context: ViewModelContext
  readonly #spec: PictureSpec
  readonly #cursor: TraceCursor
  readonly #readers: readonly {
    readonly kinds: readonly Kind[]
    readonly see: (entry: Entry, cursor: TraceCursor) => void
  }[]
  /** The states of the streams that have one. */
  readonly #streams: object[] = []
  /** The collections by node and name. */
  readonly #collections = new Map<number, Map<string, Collection>>()
  /** The label of each leader, by node. */
  readonly #leaders = new Map<number, string>()
  readonly #followers = new Set<number>()
  readonly #ids = new Map<string, number>()

  constructor(spec: PictureSpec, context: ViewModelContext) {
    this.#spec = spec
    this.#context = context
    this.#cursor = new TraceCursor({
      name: context.name,
      core: [],
      parameters: context.parameters,
      now: () => 0,
      operation: () => "",
    })
    const keep = <State extends object>(state: State): State => {
      this.#streams.push(state)
      return state
    }
    const reader = <A>({ kinds, to }: Events<A>, emit: (value: A, entry: Pick<Entry, "node" | "at">) => void) => ({
      kinds,
      see: to((value, { entry }) => emit(value, entry ?? { node: -1, at: 0 }), keep),
    })
    this.#readers = [
      ...Object.entries(spec.views).flatMap(([name, { as, changes }]: [string, StateView]) =>
        changes.map((some) =>
          reader(some, (change, { node, at }) => applyChange(this.#collection(node, name, as), change, at)),
        ),
      ),
      ...(spec.leads === undefined ? [] : [reader(spec.leads, (term, { node }) => this.#lead(node, term))]),
    ]
  }

  #collection(node: number, name: string, as: StateLayout): Collection {
    let held = this.#collections.get(node)
    if (held === undefined) {
      held = new Map()
      this.#collections.set(node, held)
    }
    let collection = held.get(name)
    if (collection === undefined) {
      collection = new Collection(name, as)
      held.set(name, collection)
    }
    return collection
  }

  #lead(node: number, term: string | null): void {
    if (term !== null) this.#leaders.set(node, term)
    else {
      this.#leaders.delete(node)
      this.#followers.add(node)
    }
  }

  /** Removes the collections of a node that `isKept` rejects. */
  #keep(node: number, isKept: (collection: Collection) => boolean): void {
    const held = this.#collections.get(node)
    for (const [name, collection] of held ?? []) if (!isKept(collection)) held?.delete(name)
  }

  see(entry: Entry): void {
    const { kind, node, value, at } = entry
    if (kind === Kind.fact && isStateFact(value))
      applyFact(this.#collection(node, value.name, shapes[value.of]), value, at, this.#spec.ownLabels)
    if (kind === Kind.crash || kind === Kind.stopped) {
      this.#leaders.delete(node)
      this.#followers.delete(node)
      this.#keep(node, ({ isDurable }) => isDurable)
    }
    if (kind === Kind.boot) {
      this.#ids.set(this.#context.name(node), node)
      this.#keep(node, ({ isAutomatic }) => !isAutomatic)
    }
    // Without `leads`, infer the leader from `NotLeader` redirects.
    if (kind === Kind.send && this.#spec.leads === undefined && isFailed(value)) {
      const { _tag: tag, leader } = (value.error ?? {}) as {
        readonly _tag?: string
        readonly leader?: string
      }
      if (tag === "NotLeader" && typeof leader === "string") this.#follow(leader)
    }
    this.#cursor.moveTo(entry)
    for (const { kinds, see } of this.#readers) if (kinds.includes(kind)) see(entry, this.#cursor)
  }

  /** Makes the target of a redirect the only leader. */
  #follow(id: string): void {
    const node = this.#ids.get(id)
    if (node === undefined || this.#leaders.has(node)) return
    this.#leaders.clear()
    this.#leaders.set(node, "")
  }

  node(index: number): NodeViewModel | undefined {
    if (this.#context.isClient(index)) return undefined
    const term = this.#leaders.get(index)
    const all = [...(this.#collections.get(index)?.values() ?? [])]
    // The system's own views replace the automatic ones.
    const custom = all.filter(({ name }) => Object.hasOwn(this.#spec.views, name))
    const roleWithoutTerm = this.#followers.has(index) ? "follower" : ""
    return {
      role: term !== undefined ? "leader" : roleWithoutTerm,
      isLeader: term !== undefined,
      holds: (custom.length > 0 ? custom : all).map(({ shown }) => shown),
    }
  }

  termOf(index: number): string | undefined {
    return this.#leaders.get(index)
  }

  copy(): ClusterViewModel {
    const copy = new StatePicture(this.#spec, this.#context)
    for (const [node, held] of this.#collections)
      copy.#collections.set(node, new Map([...held].map(([name, collection]) => [name, collection.copy()])))
    for (const [node, term] of this.#leaders) copy.#leaders.set(node, term)
    for (const [nth, state] of clone(this.#streams).entries()) Object.assign(copy.#streams[nth] ?? {}, state)
    for (const [id, node] of this.#ids) copy.#ids.set(id, node)
    for (const node of this.#followers) copy.#followers.add(node)
    return copy
  }
}

/** The parts of a system's definition that its view model uses. */
interface PictureSpec {
  readonly ownLabels: Labels
  readonly views: StateViews
  readonly leads: Events<string | null> | undefined
}

export const pictureOf =
  (spec: PictureSpec) =>
  (context: ViewModelContext): ClusterViewModel =>
    new StatePicture(spec, context)
