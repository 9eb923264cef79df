/** The nodes and links that the current faults leave intact. It follows from the injected faults, never from a node's own opinion. */
import { type Fault, type FaultKind, faultShape, Kind, linksOf, nodesOf } from "#simulator/world"
import { type EventOrigin, type Events, exits, traceEntries } from "./event-streams.ts"
import type { Watch } from "./invariant.ts"

/** The state of the nodes and links under the current faults. A function throws if it gets an unknown node. */
export interface Health {
  /** The ids of the nodes that have a role. The clients have the role `client`. */
  readonly nodes: (role: string) => readonly string[]
  /**
   * Whether no fault affects these nodes or clients, and all of them reach each other in both directions, without loss or added delay.
   * A clock jump affects its node for the rest of the run, and so does a damaged disk that is not repaired.
   */
  readonly connected: (...nodes: readonly string[]) => boolean
  /** Whether no message gets from one node to another, because the link is down, or because either node is down or paused. */
  readonly isCut: (from: string, to: string) => boolean
  /** The members that can lead a group: those that are not cut off from a majority. If `leads` shows a stable leader among them, only that one. */
  readonly leaders: (group: readonly string[]) => readonly string[]
  /** Whether a group has `leaders`, and each of them is in a connected majority, and is connected to every caller. */
  readonly reachesLeader: (group: readonly string[], ...callers: readonly string[]) => boolean
}

/** These faults stop a node or a link completely. The others only degrade it. */
const outages: readonly FaultKind[] = [
  "crash",
  "kill",
  "stop",
  "pause",
  "power",
  "cut",
  "clog",
  "partition",
  "isolate",
  "sever",
]

/** The trace does not show when the effect of these faults ends. */
const isPermanent = ({ kind }: Fault): boolean =>
  faultShape(kind).class === "damage" || kind === "jump" || kind === "drop" || kind === "late"

const isOnLinks = ({ kind }: Fault): boolean =>
  kind === "sever" || kind === "degrade" || (faultShape(kind).family === "network" && kind !== "swizzle")

const majorityOf = ({ length }: readonly string[]): number => Math.floor(length / 2) + 1

/** Whether `size` of the nodes are all connected to each other. */
const hasClique = (nodes: readonly string[], size: number, connected: Health["connected"]): boolean =>
  size <= 0 ||
  nodes.some((node, nth) => {
    const neighbours = nodes.slice(nth + 1).filter((other) => connected(node, other))
    return neighbours.length >= size - 1 && hasClique(neighbours, size - 1, connected)
  })

/**
 * Tracks the faults of a run, and calls `onChange` just before each change, with the milliseconds for which its effect can linger.
 * A leader is stable once `leads` has shown it for `stableMillis`.
 */
export const observeHealth = (
  { on, now, aftermath, nodes }: Watch,
  { leads, repairs }: { readonly leads?: Events<unknown>; readonly repairs?: Events<unknown> },
  stableMillis: number,
  onChange: (at: EventOrigin, lingers: number) => void,
): Health => {
  const active = new Map<number, Fault>()
  /** The nodes that the recovery phase or a promotion has shut down for good, without a fault of their own. */
  const gone = new Set<string>()
  let shutdown: number | undefined
  on(traceEntries(Kind.fault, Kind.heal), ({ kind, n, value }, at) => {
    const fault = value as Fault
    onChange(at, aftermath(fault))
    if (fault.kind === "promote") shutdown = at.entry
    if (isPermanent(fault) || (kind === Kind.fault && !faultShape(fault.kind).instant)) active.set(n, fault)
    else active.delete(n)
  })
  on(traceEntries(Kind.crash), ({ cause }, { node }) => void (cause === shutdown && gone.add(node)))
  on(traceEntries(Kind.calm), ({ value }, at) => {
    const { core } = value as { readonly core: readonly string[] }
    const lost = nodes.filter(({ id, client }) => !client && !core.includes(id))
    if (lost.length > 0) onChange(at, 0)
    for (const { id } of lost) gone.add(id)
  })

  if (repairs !== undefined) {
    on(repairs, (_, at) => {
      onChange(at, 0)
      for (const [n, { kind, target }] of active)
        if (target === at.node && faultShape(kind).class === "damage") active.delete(n)
    })
  }

  const electedAt = new Map<string, number>()
  if (leads !== undefined) {
    on(leads, (role, { node, time }) => void (role ? electedAt.set(node, time) : electedAt.delete(node)))
    on(exits, (_, { node }) => void electedAt.delete(node))
  }

  const nodeOf = (id: string) => {
    const node = nodes.find((each) => each.id === id)
    if (node === undefined) throw new RangeError(`there is no node or client "${id}"`)
    return node
  }
  const hits = ({ kind, target }: Fault, { id, region, client }: Watch["nodes"][number]): boolean =>
    kind === "power" ? !client && region === target : nodesOf(target, client ? [] : [id]).includes(id)
  /** The kinds of the faults that affect two nodes, or the link from the first to the second. */
  const between = (from: string, to: string): readonly FaultKind[] => {
    const [one, other] = [nodeOf(from), nodeOf(to)]
    if (gone.has(from) || gone.has(to)) return ["crash"]
    return [...active.values()]
      .filter((fault) =>
        isOnLinks(fault)
          ? from !== to && linksOf(fault, undefined)(one, other)
          : hits(fault, one) || hits(fault, other),
      )
      .map(({ kind }) => kind)
  }
  const isCut: Health["isCut"] = (from, to) => between(from, to).some((kind) => outages.includes(kind))
  const connected: Health["connected"] = (...all) =>
    all.every((from) => all.every((to) => between(from, to).every((kind) => kind === "duplicate")))

  const leaders: Health["leaders"] = (group) => {
    const electable = group.filter(
      (node) => group.filter((peer) => !isCut(node, peer) && !isCut(peer, node)).length >= majorityOf(group),
    )
    const stable = electable.filter((node) => now() - (electedAt.get(node) ?? now()) > stableMillis)
    return stable.length > 0 ? stable : electable
  }

  return {
    connected,
    isCut,
    leaders,
    nodes: (role) => nodes.filter((node) => node.role === role).map(({ id }) => id),
    reachesLeader: (group, ...callers) => {
      const serves = (leader: string) => {
        const followers = group.filter((peer) => peer !== leader && connected(leader, peer))
        const isReached = [leader, ...callers].every((caller) => connected(caller, leader))
        return isReached && hasClique(followers, majorityOf(group) - 1, connected)
      }
      const all = leaders(group)
      return all.length > 0 && all.every(serves)
    },
  }
}
