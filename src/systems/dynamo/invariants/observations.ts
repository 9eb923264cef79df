/** What the invariants observe: the writes that clients send, and the values on each disk. */
import {
  type EventOrigin,
  entryOf,
  facts,
  keptState,
  listed,
  merge,
  stored,
  successes,
  type TraceObserver,
  wipes,
} from "#simulator/kit"
import { epochMillis } from "#simulator/world"
import { positionOf, ring, ringSize } from "#systems/ring/algorithm/placement"
import { nodeNames, type Parameters, vnodes } from "../algorithm/config.ts"
import { Stamped, Writing } from "../algorithm/facts.ts"
import { Calls, HintsFile, RowsFile } from "../algorithm/messages.ts"
import { emptyRow, type Row } from "../algorithm/versions.ts"

/** A write that a client has sent. The links follow from the values that clients have read, not from version vectors. */
export interface Write {
  readonly key: string
  /** Values are unique. Null is a delete. */
  readonly value: number | null
  readonly sent: EventOrigin
  readonly replaces: readonly Write[]
  readonly replacedBy: Write[]
  acknowledged?: EventOrigin
  /** Only last-write-wins has timestamps. */
  timestamp?: number
  /** The first acknowledged write that replaces this one, directly or through other writes. */
  obsoletedBy?: Write
}

export const formatValues = (key: string, values: readonly number[]): string =>
  values.length === 0 ? `no ${key}` : `${key} = ${values.join(" and ")}`

export const formatTimestamp = (time: number): string => `timestamp ${Math.round(time - epochMillis)} ms`

export const formatWrite = ({ key, value, timestamp }: Pick<Write, "key" | "value" | "timestamp">): string =>
  `${value === null ? `the delete of ${key}` : `${key} = ${value}`}${timestamp === undefined ? "" : ` (${formatTimestamp(timestamp)})`}`

/** The history of all writes. Create it before other subscriptions, so that it sees each event first. */
export class Writes {
  readonly byValue: Map<number, Write>
  /** The acknowledged values that are not obsolete. */
  readonly #current: Set<Write>

  constructor(observer: TraceObserver) {
    const { on } = observer
    this.byValue = keptState(observer, new Map())
    this.#current = keptState(observer, new Set())
    /** The write of each client's current operation. */
    const byClient = keptState(observer, new Map<string, Write>())
    on(facts(Writing), ({ key, value, replaces: values }, sent) => {
      const replaces = values.flatMap((each) => this.byValue.get(each) ?? [])
      const write: Write = { key, value, sent, replaces, replacedBy: [] }
      for (const earlier of replaces) earlier.replacedBy.push(write)
      if (value !== null) this.byValue.set(value, write)
      byClient.set(sent.node, write)
    })
    on(facts(Stamped), ({ value, time }, { operation }) => {
      for (const write of byClient.values())
        if (write.value === value && (value !== null || write.sent.operation === operation)) write.timestamp = time
    })
    on(successes(Calls, "put", "delete"), (_, at) => {
      const write = byClient.get(at.node) as Write
      write.acknowledged = at
      if (write.value !== null && write.obsoletedBy === undefined) this.#current.add(write)
      this.#obsolete(write.replaces, write)
    })
  }

  current(key: string): readonly Write[] {
    return [...this.#current].filter((write) => write.key === key)
  }

  /** Formats the values that a read has returned or a node has stored. */
  format(key: string, values: readonly number[]): string {
    return (
      listed(values.map((value) => formatWrite({ ...this.byValue.get(value), key, value }))) || `no value of ${key}`
    )
  }

  #obsolete(writes: readonly Write[], by: Write): void {
    for (const write of writes) {
      if (write.obsoletedBy !== undefined) continue
      write.obsoletedBy = by
      this.#current.delete(write)
      this.#obsolete(write.replaces, by)
    }
  }
}

/** The values of a key in one place on a disk: the node's own row, or a hint for `owner`. */
export interface Copy {
  readonly key: string
  readonly owner: string
  readonly row: Row
  readonly values: readonly number[]
  readonly at: EventOrigin
}

const copyOf = (key: string, owner: string, row: Row, at: EventOrigin): Copy => ({
  key,
  owner,
  row,
  values: row.siblings.map(({ value }) => value),
  at,
})

/** Each copy when it becomes durable, and again after a restart. */
export const copies = merge(
  stored(RowsFile).map(({ key, value }, at) => copyOf(key, at.node, value ?? emptyRow, at)),
  stored(HintsFile).map(({ value: { key, owner, row } }, at) => copyOf(key, owner, row, at)),
)

/** Returns the latest copies on all disks, by key and then by place. */
export const watchDisks = (observer: TraceObserver): ReadonlyMap<string, ReadonlyMap<string, Copy>> => {
  const disks = keptState(observer, new Map<string, Map<string, Copy>>())
  observer.on(copies, (copy, { node }) => {
    disks.set(copy.key, (disks.get(copy.key) ?? new Map<string, Copy>()).set(`${node} ${copy.owner}`, copy))
  })
  observer.on(wipes, (_, { node }) => {
    for (const places of disks.values())
      for (const [place, { at }] of places) if (at.node === node) places.delete(place)
  })
  return disks
}

/** Returns a function that gives the N nodes that must own a key: those whose virtual nodes follow it most closely, nearest first. */
export const requiredOwners = (parameters: Partial<Parameters>): ((key: string) => readonly string[]) => {
  const virtualNodes = ring(nodeNames(parameters), { vnodes }).vnodes
  const known = new Map<string, readonly string[]>()
  const find = (start: number): readonly string[] => {
    const distanceTo = (position: number) => (position - start + ringSize) % ringSize
    const clockwise = virtualNodes.toSorted((a, b) => distanceTo(a.position) - distanceTo(b.position))
    return [...new Set(clockwise.map(({ node }) => node))].slice(0, parameters.n)
  }
  return (key) => known.get(key) ?? entryOf(known, key, find(positionOf(key)))
}
