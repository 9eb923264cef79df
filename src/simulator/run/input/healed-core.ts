/** The core of a run: the nodes that are healed when the faults stop. All others stay down, so the core must contain a quorum. */

import { Prng } from "#simulator/kernel"
import type { Quorum } from "#simulator/kit"
import { inPart, type ResolvedPart } from "../resolve.ts"

/** The quorum of a part, with qualified names. It has no members if no node may stay down. */
const quorumOf = ({ as, system, parameters }: ResolvedPart): Quorum => {
  const { members = [], needed = 0 } = system.quorum?.(parameters) ?? {}
  if (needed >= members.length) return { members: [], needed: 0 }
  return { members: members.map((nodes) => nodes.map((id) => inPart(as, id))), needed }
}

/** Whether enough members of a part's quorum have none of their nodes among the `lost` ones. */
export const hasQuorum = (part: ResolvedPart, lost: ReadonlySet<string>): boolean => {
  const { members, needed } = quorumOf(part)
  return members.filter((nodes) => !nodes.some((id) => lost.has(id))).length >= needed
}

/** Whether these nodes suffice for progress: they include a quorum, and every node that is not a member of it. */
export const isCore = (part: ResolvedPart, core: readonly string[]): boolean => {
  const [healed, optional] = [new Set(core), new Set(quorumOf(part).members.flat())]
  const lost = part.nodes.flatMap(({ id }) => (healed.has(id) ? [] : id))
  return lost.every((id) => optional.has(id)) && hasQuorum(part, new Set(lost))
}

/** With up to this many members, all cores are listed, and are equally likely. Each member doubles that list. */
const maxListed = 9

/** A random core of a part. `draw` and `seed` are random natural numbers, and only a large quorum needs both. */
export const drawCore = (part: ResolvedPart, draw: number, seed: number): readonly string[] => {
  const { members, needed } = quorumOf(part)
  const spare = members.length - needed
  const fromList = () => {
    const subsets = Array.from({ length: 1 << members.length }, (_, up) =>
      members.filter((_, nth) => ((up >> nth) & 1) === 0),
    )
    const allowed = subsets.filter(({ length }) => length <= spare)
    return allowed[draw % allowed.length] ?? []
  }
  const oneByOne = () => {
    const [prng, rest] = [new Prng(seed, draw), [...members]]
    return Array.from({ length: draw % (spare + 1) }, () => rest.splice(prng.below(rest.length), 1).flat())
  }
  const down = new Set((members.length <= maxListed ? fromList() : oneByOne()).flat())
  return part.nodes.flatMap(({ id }) => (down.has(id) ? [] : id))
}
