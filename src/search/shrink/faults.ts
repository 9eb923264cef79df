/**
 * Shrinking passes that simplify faults. They replace a complex fault by a simple one, merge several faults into one, and
 * replace a probabilistic fault, such as 30 % loss, by faults on single messages.
 */

import { dropReasons, Kind } from "#simulator/kernel"
import type { RunResult } from "#simulator/run"
import { endOf, type Fault, type FaultKind, faultShape, groupsOf, linkEnds, linksOf, nodesOf } from "#simulator/world"
import { removalCandidates, removeUnneeded } from "./delta-debugging.ts"
import { affectedNodes, type ClusterShape, clusterOf, complexity, fullRate, isRate, simpleKinds } from "./measures.ts"
import type { ShrinkState } from "./shrink-state.ts"

/** A fault with the same id and timing, but another kind and target. */
const withKind = ({ id, at, for: lasts }: Fault, kind: FaultKind, target: string): Fault => ({
  id,
  kind,
  target,
  at,
  ...(lasts !== undefined && !faultShape(kind).instant && { for: lasts }),
})

/** Candidates to replace a fault, simplest first. */
const simplerThan = (fault: Fault, cluster: ClusterShape): readonly Fault[] => {
  // No fault is simpler than a reset or a kill, so only their targets and modes are simplified.
  const rank = fault.kind === "reset" || fault.kind === "kill" ? 0 : complexity(fault.kind)
  const nodes = affectedNodes(fault, cluster)
  const candidates: Fault[] = []
  for (const kind of simpleKinds.slice(0, rank)) {
    if (faultShape(kind).targetKind === "node") for (const node of nodes) candidates.push(withKind(fault, kind, node))
  }
  if (rank > complexity("cut") && faultShape(fault.kind).targetKind === "link")
    candidates.push(withKind(fault, "cut", fault.target))
  // A wildcard is narrowed one end at a time. All pairs of a large cluster would be hundreds of candidates.
  const [from, to] = linkEnds(fault.target) ?? []
  for (const end of fault.kind === "reset" ? [...cluster.nodes, ...cluster.clients] : cluster.nodes) {
    if (from === "*" && end !== to) candidates.push({ ...fault, target: `${end}->${to}` })
    if (to === "*" && end !== from) candidates.push({ ...fault, target: `${from}->${end}` })
  }
  if (fault.kind === "upgrade") for (const node of nodes) candidates.push(withKind(fault, "stop", node))
  if (fault.mode !== undefined) {
    const { mode: _, ...plain } = fault
    candidates.push(plain)
  }
  return candidates
}

const replaceAt = (faults: readonly Fault[], i: number, fault: Fault): readonly Fault[] => faults.with(i, fault)

/** Replaces each fault by the simplest one that preserves the violation. */
export const simplifyFaults = (state: ShrinkState): void => {
  const cluster = clusterOf(state)
  for (let i = 0; i < state.smallest.faults.length; i++) {
    const fault = state.smallest.faults[i] as Fault
    simplerThan(fault, cluster).some((simpler) =>
      state.tryCandidate({ ...state.smallest, faults: replaceAt(state.smallest.faults, i, simpler) }),
    )
  }
}

/** By kind of target: the indexes of its lists of nodes. */
const listsOfTarget: Readonly<Record<string, readonly number[]>> = { groups: [0, 1], nodes: [0] }

/** Removes nodes from each partition, and from each fault on a list of nodes. It removes halves first, so a large group needs few runs. */
export const narrowGroups = (state: ShrinkState): void => {
  const { nodes } = clusterOf(state)
  for (const { id, kind } of state.smallest.faults) {
    const { targetKind } = faultShape(kind)
    const sidesOf = ({ target }: Fault) =>
      targetKind === "nodes" ? [nodesOf(target, nodes)] : (groupsOf(target) ?? [])
    const current = () => state.smallest.faults.find((each) => each.id === id) as Fault
    for (const side of listsOfTarget[targetKind] ?? []) {
      const tryWith = (members: readonly string[]): boolean => {
        const sides = sidesOf(current()).map((each, nth) => (nth === side ? members : each).join("+"))
        const faults = state.smallest.faults.map((each) =>
          each.id === id ? { ...each, target: sides.join("|") } : each,
        )
        return members.length > 0 && state.tryCandidate({ ...state.smallest, faults })
      }
      const candidates = removalCandidates(() => sidesOf(current())[side] ?? [], false)
      for (let next = candidates.next(); next.done !== true; ) next = candidates.next(tryWith(next.value))
    }
  }
}

/** The outages that a fault can be a part of: that of a node whose links it cuts, or that of the region of its node. */
const outagesAround = ({ kind, target }: Fault, cluster: ClusterShape): readonly Pick<Fault, "kind" | "target">[] => {
  const isolations = (ends: readonly string[] = []) =>
    ends.filter((end) => cluster.nodes.includes(end)).map((node) => ({ kind: "isolate", target: node }) as const)
  const region = cluster.regionOf(target)
  if (kind === "cut") return isolations(linkEnds(target))
  // A side is a node's name only if the node is alone on it.
  if (kind === "partition") return isolations(target.split("|"))
  if (region === undefined || (kind !== "crash" && kind !== "isolate")) return []
  return [{ kind: kind === "crash" ? "power" : "sever", target: region }]
}

/** Replaces the cuts of one node's links by its isolation, and the crashes or isolations in one region by an outage of that region. */
export const mergeIntoOutages = (state: ShrinkState): void => {
  const cluster = clusterOf(state)
  const tryMerged = (outage: Pick<Fault, "kind" | "target">, group: readonly Fault[]): boolean => {
    const input = state.smallest
    const [first, second] = group
    if (first === undefined || second === undefined) return false
    if (outage.kind !== "isolate" && !state.scenario.system.spansRegions) return false
    const at = Math.min(...group.map((fault) => fault.at))
    const end = Math.max(...group.map((fault) => endOf(fault, input.calmAt)))
    const merged = { id: first.id, ...outage, at, for: end - at }
    const faults = input.faults.flatMap((fault) => {
      if (fault === first) return merged
      return group.includes(fault) ? [] : fault
    })
    return state.tryCandidate({ ...input, faults })
  }
  const once = (): boolean => {
    const { faults } = state.smallest
    const parts = faults.flatMap((fault) => outagesAround(fault, cluster).map((outage) => ({ fault, outage })))
    const groups = [...Map.groupBy(parts, ({ outage }) => `${outage.kind} ${outage.target}`).values()]
    const faultsOf = (group: typeof parts) => group.map(({ fault }) => fault)
    return groups.some((group) => group[0] !== undefined && tryMerged(group[0].outage, faultsOf(group)))
  }
  while (once());
}

/** Replaces two faults by one longer or moved fault. */
export const mergeFaults = (state: ShrinkState): void => {
  const pairs = () => {
    const { faults } = state.smallest
    return faults.flatMap((kept, i) => faults.flatMap((gone, j) => (i === j ? [] : [{ kept, gone, i, j }])))
  }
  const once = (): boolean =>
    pairs().some(({ kept, gone, i, j }) => {
      const { for: _, ...permanent } = kept
      const longer = { ...permanent, at: Math.min(kept.at, gone.at) }
      const rest = (fault: Fault) => replaceAt(state.smallest.faults, i, fault).filter((_, at) => at !== j)
      return [{ ...permanent }, longer, { ...kept, at: gone.at }].some((fault) =>
        state.tryCandidate({ ...state.smallest, faults: rest(fault) }),
      )
    })
  while (state.smallest.faults.length > 1 && once());
}

/** The limit on the nodes that are swapped. The violation may then come later, by up to `extraTime` microseconds. */
const [maxSwapped, extraTime] = [4, 1_000_000]

/** Removes the first fault, and swaps two nodes in the others. That fault often only decides which node leads. */
export const removeAndSwapNodes = (state: ShrinkState): void => {
  const input = state.smallest
  const cluster = clusterOf(state)
  const [, ...rest] = input.faults.toSorted((a, b) => a.at - b.at)
  const nodes = [...new Set(input.faults.flatMap((fault) => affectedNodes(fault, cluster)))].slice(0, maxSwapped)
  const end = input.calmAt === input.until && { calmAt: input.until + extraTime, until: input.until + extraTime }
  const trySwap = (a: string, b: string): boolean => {
    const swap = (name: string) => {
      if (name === a) return b
      return name === b ? a : name
    }
    const swapIn = (target: string) => target.split(/(->|[|+#])/).map(swap)
    const faults = rest.map((fault) => ({ ...fault, target: swapIn(fault.target).join("") }))
    return state.tryCandidate({ ...input, ...end, faults })
  }
  nodes.some((a, nth) => nodes.slice(nth + 1).some((b) => trySwap(a, b)))
}

/**
 * A probabilistic fault that affected more messages than this is kept, because a list of them would be harder to read.
 */
const maxMessages = 40

interface Hit {
  readonly at: number
  readonly from: string
  readonly to: string
  readonly key: string
}

/** The messages that a fault lost, corrupted or duplicated. */
const hitsOf = (fault: Fault, { trace, keyOf, world, input }: RunResult): readonly Hit[] => {
  const [{ messages, reason }, covers] = [faultShape(fault.kind), linksOf(fault)]
  const sent = new Map<number, Hit>()
  const hit: Hit[] = []
  const until = endOf(fault, input.calmAt)
  for (const { kind, at, node, peer, n, detail } of trace) {
    if (kind === Kind.send) {
      const [from, to, key] = [world.nodes[node], world.nodes[peer], keyOf(n)]
      if (from === undefined || to === undefined || key === undefined) continue
      if (at >= fault.at && at < until && covers(from, to)) sent.set(n, { at, from: from.id, to: to.id, key })
      continue
    }
    const isHit =
      messages === "duplicated"
        ? kind === Kind.duplicate
        : (kind === Kind.drop || kind === Kind.hold) && dropReasons[detail] === reason
    const message = isHit ? sent.get(n) : undefined
    if (message !== undefined) hit.push(message)
  }
  return hit
}

/** One single-message fault for each message that a probabilistic fault affected. */
const perMessageFaults = (fault: Fault, hits: readonly Hit[]): readonly Fault[] =>
  hits.map(({ at, from, to, key }, nth) => {
    const id = nth === 0 ? fault.id : `${fault.id}.${nth}`
    return faultShape(fault.kind).messages === "duplicated"
      ? { id, kind: "duplicate", target: `${from}->${to}`, at, for: 1, value: fullRate }
      : { id, kind: "drop", target: `${from}->${to}#${key}`, at }
  })

/**
 * Replaces each probabilistic fault by faults on single messages, and removes the unneeded ones. One lost message
 * explains more than "30 % loss".
 */
export const replaceRatesWithMessages = (state: ShrinkState): void => {
  for (const fault of state.smallest.faults.filter(isRate)) {
    const result = state.replay()
    const hits = hitsOf(fault, result)
    result.trace.release()
    if (hits.length === 0 || hits.length > maxMessages) continue
    const input = state.smallest
    const faults = input.faults.flatMap((each) => (each.id === fault.id ? perMessageFaults(fault, hits) : [each]))
    const taken = state.tryCandidate({ ...input, faults })
    if (taken) removeUnneeded(state, "faults")
  }
}

/** Repeatedly shortens each probabilistic fault to the first or second half of its duration. */
export const halveDurations = (state: ShrinkState): void => {
  for (let i = 0; i < state.smallest.faults.length; i++) {
    for (let shorter = true; shorter; ) {
      const { faults, calmAt } = state.smallest
      const fault = faults[i] as Fault
      const lasts = endOf(fault, calmAt) - fault.at
      if (!isRate(fault) || lasts < 2) break
      const half = lasts >> 1
      shorter = [
        { ...fault, for: half },
        { ...fault, at: fault.at + half, for: lasts - half },
      ].some((each) => state.tryCandidate({ ...state.smallest, faults: faults.with(i, each) }))
    }
  }
}
