/** The events of a violation, and what precedes them by the happened-before relation (Lamport, 1978). */

import { Kind, type Trace } from "#simulator/kernel"
import type { InvariantResult } from "#simulator/run"

export type ViolatedInvariant = InvariantResult & { readonly violation: NonNullable<InvariantResult["violation"]> }

/** Whether the passing of time has violated an invariant. The violation's entry and its node are then arbitrary. */
export const missesDeadline = ({ kind, violation }: ViolatedInvariant): boolean =>
  kind === "eventually" || violation.waitsSince !== undefined

/**
 * The entries that prove a violation: the checker's evidence, and the entry that triggered it. A missed deadline has
 * no trigger, so its proof may be empty.
 */
export const proofOf = ({ kind, violation }: ViolatedInvariant): readonly number[] => {
  const { evidence, entry, steps = [], since, waitsSince } = violation
  const all = new Set([...evidence, ...steps.map((step) => step.entry), ...(since === undefined ? [] : [since])])
  if (waitsSince !== undefined) {
    all.delete(entry)
    all.add(waitsSince)
  } else if (kind !== "eventually") all.add(entry)
  return [...all].sort((a, b) => a - b)
}

/**
 * Every entry that may have contributed to a violation. An entry precedes another if it caused it, or happened earlier on the same node. A
 * message that was lost on its way to a node belongs to that node's past too.
 */
export const causalPastOf = (trace: Trace, violated: ViolatedInvariant): ReadonlySet<number> => {
  const proof = proofOf(violated)
  const past = new Set([...proof, violated.violation.entry])
  // The walk goes backwards. Once it has met a node, all earlier entries of that node are in the past.
  const nodes = new Set<number>()
  for (let index = violated.violation.entry; index >= 0; index--) {
    const { kind, node, cause } = trace.entry(index)
    const isOfNetwork = kind === Kind.drop || kind === Kind.hold || kind === Kind.duplicate
    const affectedNode = isOfNetwork ? trace.entry(cause).peer : node
    // Without a proof, nothing can be ruled out.
    const isInPast = proof.length === 0 || past.has(index) || nodes.has(affectedNode)
    if (!isInPast) continue
    past.add(index)
    if (cause >= 0) past.add(cause)
    if (!isOfNetwork && node >= 0) nodes.add(node)
  }
  return past
}

/** The last delivery to an entry's node at the same time as the entry, or -1. */
const deliveryBefore = (trace: Trace, index: number): number => {
  const { node, at } = trace.entry(index)
  for (let before = index - 1; before >= 0; before--) {
    const entry = trace.entry(before)
    if (entry.at < at) return -1
    if (entry.node === node && entry.kind === Kind.deliver) return before
  }
  return -1
}

/**
 * The given entries and their transitive causes. A return also follows the delivery before it, which carried the
 * response.
 */
export const causalChainOf = (trace: Trace, from: readonly number[]): ReadonlySet<number> => {
  const trail = new Set<number>()
  const open = [...from]
  for (let index = open.pop(); index !== undefined; index = open.pop()) {
    if (index < 0 || trail.has(index)) continue
    trail.add(index)
    const { kind, cause } = trace.entry(index)
    open.push(cause)
    if (kind === Kind.return) open.push(deliveryBefore(trace, index))
  }
  return trail
}
