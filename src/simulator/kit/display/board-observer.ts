/** The half of a board that observes the trace. The other half draws its state. */
import type { Events } from "../invariants/event-streams.ts"
import { type BoardWatch, type ClusterState, entryOf } from "./board-model.ts"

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

  /** Whether messages can pass between two nodes in both directions. */
  areConnected(one: string, other: string): boolean {
    return !this.cluster.isCut(one, other) && !this.cluster.isCut(other, one)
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
