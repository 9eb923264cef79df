/** The half of a board that observes the trace. The other half draws its state. */
import type { Events } from "../invariants/events.ts"
import { type BoardWatch, type ClusterState, entryOf } from "./board-model.ts"

/** Whether messages can pass between two nodes in both directions. */
export const areConnected = (cluster: ClusterState, one: string, other: string): boolean =>
  !cluster.isCut(one, other) && !cluster.isCut(other, one)

/**
 * A subclass names the parts of its state as fields, each of which subscribes through `watch`, and its methods say what that state
 * means. Fields subscribe in their order, so the handlers of one trace entry also run in that order.
 */
export class BoardObserver<Application = void> {
  readonly watch: BoardWatch
  readonly cluster: ClusterState
  /** What the board reads of the code that uses the system. The cluster has another application than the system's own scenarios. */
  readonly application: Application

  constructor(watch: BoardWatch, application: Application) {
    this.watch = watch
    this.cluster = watch.cluster
    this.application = application
  }

  areConnected(one: string, other: string): boolean {
    return areConnected(this.cluster, one, other)
  }
}

/** `keys` emits a key for each event, such as the node that has received a request. Returns a function that counts a key's recent events. */
export const observeRecent = ({ on, keep, cluster }: BoardWatch, keys: Events<string>, windowMillis: number) => {
  const recent = keep(new Map<string, number[]>())
  on(keys, (key, { time }) => {
    const times = entryOf(recent, key, [])
    times.push(time)
    while ((times[0] ?? time) < time - windowMillis) times.shift()
  })
  return (key: string): number => recent.get(key)?.filter((time) => time > cluster.now - windowMillis).length ?? 0
}

/** Keeps a value for each node. A node loses its value at each of its `resets`, such as a crash. */
export const keepByNode = <Value>({ on, keep }: BoardWatch, resets: Events<unknown>): Map<string, Value> => {
  const values = keep(new Map<string, Value>())
  on(resets, (_, { node }) => void values.delete(node))
  return values
}

/** By node: the value of its latest event, unless one of its `resets` has followed. */
export const observeLatest = <Value>(
  watch: BoardWatch,
  events: Events<Value>,
  resets?: Events<unknown>,
): ReadonlyMap<string, Value> => {
  const latest = resets === undefined ? watch.keep(new Map<string, Value>()) : keepByNode<Value>(watch, resets)
  watch.on(events, (value, { node }) => void latest.set(node, value))
  return latest
}

/** The nodes that have had an event of `from`, and none of `until` since. */
export const observeBetween = (
  { on, keep }: BoardWatch,
  from: Events<unknown>,
  until: Events<unknown>,
): ReadonlySet<string> => {
  const nodes = keep(new Set<string>())
  on(from, (_, { node }) => void nodes.add(node))
  on(until, (_, { node }) => void nodes.delete(node))
  return nodes
}
