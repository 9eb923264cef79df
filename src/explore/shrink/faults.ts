/**
 * Simpler faults in the place of intricate ones. A story told with a crash is understood sooner than one told with a
 * swizzle, and two intricate faults are often one simple one.
 */

import { type RunResult, resolve } from "#run"
import { Kind, reasons } from "#sim"
import { endOf, type Fault, type FaultKind, faultShape, groupsOf, linkEnds, nodesOf } from "#world"
import type { Reduction } from "./reduction.ts"
import { removeUnneeded } from "./removal.ts"

/** From what everybody knows to what needs an explanation; what is not listed comes after. */
export const simpleKinds: readonly FaultKind[] = ["crash", "pause", "isolate", "cut", "partition"]

const complexity = (kind: FaultKind): number => {
  const rank = simpleKinds.indexOf(kind)
  return rank < 0 ? simpleKinds.length : rank
}

interface Cluster {
  readonly nodes: readonly string[]
  readonly regionOf: (node: string) => string | undefined
}

/** The nodes that a fault is about. */
export const affectedNodes = (fault: Fault, { nodes, regionOf }: Cluster): readonly string[] => {
  switch (faultShape(fault.kind).aim) {
    case "node":
      return [fault.target]
    case "nodes":
      return nodesOf(fault.target, nodes)
    case "region":
      return nodes.filter((node) => regionOf(node) === fault.target)
    case "groups": {
      const [left, right] = groupsOf(fault.target) ?? [[], []]
      return [...left, ...right].filter((node) => nodes.includes(node))
    }
    default: {
      const ends: readonly string[] = linkEnds(fault.target) ?? []
      return ends.includes("*") ? nodes : ends.filter((end) => nodes.includes(end))
    }
  }
}

/** A fault of another kind, at the same time. */
const withKind = ({ id, at, for: lasts }: Fault, kind: FaultKind, target: string): Fault => ({
  id,
  kind,
  target,
  at,
  ...(lasts !== undefined && !faultShape(kind).instant && { for: lasts }),
})

/** What might do in a fault's place, the most familiar first. */
export const simplerThan = (fault: Fault, cluster: Cluster): readonly Fault[] => {
  const rank = complexity(fault.kind)
  const nodes = affectedNodes(fault, cluster)
  const candidates: Fault[] = []
  for (const kind of simpleKinds.slice(0, rank)) {
    if (faultShape(kind).aim === "node") for (const node of nodes) candidates.push(withKind(fault, kind, node))
  }
  if (rank > complexity("cut") && linkEnds(fault.target) !== undefined)
    candidates.push(withKind(fault, "cut", fault.target))
  // A narrower aim.
  const ends: readonly string[] | undefined = linkEnds(fault.target)
  if (ends?.some((end) => end === "*") === true) {
    const [left, right] = ends.map((end) => (end === "*" ? cluster.nodes : [end]))
    for (const from of left ?? []) {
      for (const to of right ?? []) {
        if (from !== to) candidates.push({ ...fault, target: `${from}->${to}` })
      }
    }
  }
  if (faultShape(fault.kind).aim === "nodes" && nodes.length > 1) {
    for (const node of nodes) candidates.push({ ...fault, target: node })
    for (const node of nodes) candidates.push({ ...fault, target: nodes.filter((each) => each !== node).join("+") })
  }
  if (fault.kind === "upgrade") for (const node of nodes) candidates.push(withKind(fault, "stop", node))
  if (fault.mode !== undefined) {
    const { mode: _, ...plain } = fault
    candidates.push(plain)
  }
  return candidates
}

export const clusterOf = ({ scenario, smallest }: Reduction): Cluster => {
  const nodes = resolve(scenario, smallest).flatMap((part) => part.nodes)
  const regions = new Map(nodes.map(({ id, region }) => [id, region] as const))
  return { nodes: nodes.map(({ id }) => id), regionOf: (node) => regions.get(node) }
}

const replaceAt = (faults: readonly Fault[], i: number, fault: Fault): readonly Fault[] => faults.with(i, fault)

/** Puts the most familiar fault that does in the place of each. */
export const simplifyFaults = (reduction: Reduction): void => {
  const cluster = clusterOf(reduction)
  for (let i = 0; i < reduction.smallest.faults.length; i++) {
    const fault = reduction.smallest.faults[i] as Fault
    simplerThan(fault, cluster).some((simpler) =>
      reduction.tryCandidate({ ...reduction.smallest, faults: replaceAt(reduction.smallest.faults, i, simpler) }),
    )
  }
}

/** Puts one longer fault in the place of two. */
export const mergeFaults = (reduction: Reduction): void => {
  const pairs = () => {
    const { faults } = reduction.smallest
    return faults.flatMap((kept, i) => faults.flatMap((gone, j) => (i === j ? [] : [{ kept, gone, i, j }])))
  }
  const once = (): boolean =>
    pairs().some(({ kept, gone, i, j }) => {
      const { for: _, ...forGood } = kept
      const longer = { ...forGood, at: Math.min(kept.at, gone.at) }
      const rest = (fault: Fault) => replaceAt(reduction.smallest.faults, i, fault).filter((_, at) => at !== j)
      return [{ ...forGood }, longer, { ...kept, at: gone.at }].some((fault) =>
        reduction.tryCandidate({ ...reduction.smallest, faults: rest(fault) }),
      )
    })
  while (reduction.smallest.faults.length > 1 && once());
}

/**
 * Rates become the messages they really hit. "30 % of all messages are lost" says little; "this one is lost" is a story, and
 * what is left out of a list of messages is left out for good.
 */

/** Above so many messages a rate is the shorter story. */
const maxMessages = 40

interface Hit {
  readonly at: number
  readonly from: string
  readonly to: string
  readonly key: string
}

const fullRate = 1000

const matches = (pattern: string, id: string): boolean => pattern === "*" || pattern === id

/** Why a message that such a fault hits does not arrive. */
const reasonOf: Partial<Record<Fault["kind"], string>> = { loss: "lost", corrupt: "corrupt" }

/** The messages that a fault hit: what was lost, damaged or doubled on its links while it was in force. */
const hitsOf = (fault: Fault, { trace, keyOf, world, input }: RunResult): readonly Hit[] => {
  const ends = linkEnds(fault.target)
  if (ends === undefined) return []
  const sent = new Map<number, Hit>()
  const hit: Hit[] = []
  const until = endOf(fault, input.calmAt)
  for (const { kind, at, node, peer, n, detail } of trace) {
    if (kind === Kind.send) {
      const [from, to, key] = [world.nodes[node]?.id, world.nodes[peer]?.id, keyOf(n)]
      if (from === undefined || to === undefined || key === undefined) continue
      if (at >= fault.at && at < until && matches(ends[0], from) && matches(ends[1], to))
        sent.set(n, { at, from, to, key })
      continue
    }
    const struck =
      fault.kind === "duplicate"
        ? kind === Kind.duplicate
        : (kind === Kind.drop || kind === Kind.hold) && reasons[detail] === reasonOf[fault.kind]
    const message = struck ? sent.get(n) : undefined
    if (message !== undefined) hit.push(message)
  }
  return hit
}

/** The faults that do to these messages, and to no other, what the rate did. */
const perMessageFaults = (fault: Fault, hits: readonly Hit[]): readonly Fault[] =>
  hits.map(({ at, from, to, key }, nth) => {
    const id = nth === 0 ? fault.id : `${fault.id}.${nth}`
    return fault.kind === "duplicate"
      ? { id, kind: "duplicate", target: `${from}->${to}`, at, for: 1, value: fullRate }
      : { id, kind: "drop", target: `${from}->${to}#${key}`, at }
  })

const isRate = ({ kind, value, for: lasts }: Fault): boolean =>
  faultShape(kind).unit === "permille" && !(value === fullRate && lasts === 1)

/** Puts single messages in the place of each rate, and leaves out those that do not matter. */
export const replaceRatesWithMessages = (reduction: Reduction): void => {
  for (const fault of reduction.smallest.faults.filter(isRate)) {
    const played = reduction.replay()
    const hits = hitsOf(fault, played)
    played.trace.release()
    if (hits.length === 0 || hits.length > maxMessages) continue
    const input = reduction.smallest
    const faults = input.faults.flatMap((each) => (each.id === fault.id ? perMessageFaults(fault, hits) : [each]))
    const taken = reduction.tryCandidate({ ...input, faults })
    if (taken) removeUnneeded(reduction, "faults")
  }
}

/** Lets what lasts strike for half as long, from its start or to its end, while that does. */
export const halveDurations = (reduction: Reduction): void => {
  for (let i = 0; i < reduction.smallest.faults.length; i++) {
    for (let shorter = true; shorter; ) {
      const { faults, calmAt } = reduction.smallest
      const fault = faults[i] as Fault
      const lasts = endOf(fault, calmAt) - fault.at
      if (!isRate(fault) || lasts < 2) break
      const half = lasts >> 1
      shorter = [
        { ...fault, for: half },
        { ...fault, at: fault.at + half, for: lasts - half },
      ].some((each) => reduction.tryCandidate({ ...reduction.smallest, faults: faults.with(i, each) }))
    }
  }
}
