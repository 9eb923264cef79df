/** The core of a run: the nodes that are healed when the faults stop. All others stay down, so the core must contain a quorum. */

import { Prng } from "#simulator/kernel"
import type { Quorum } from "#simulator/kit"
import type { ResolvedSetup } from "../resolve.ts"

/** The system's quorum. It has no members if no node may stay down. */
const quorumOf = ({ system, parameters }: ResolvedSetup): Quorum => {
  const { members = [], needed = 0 } = system.quorum?.(parameters) ?? {}
  return needed < members.length ? { members, needed } : { members: [], needed: 0 }
}

/** Whether enough members of the quorum have none of their nodes among the `lost` ones. */
export const hasQuorum = (setup: ResolvedSetup, lost: ReadonlySet<string>): boolean => {
  const { members, needed } = quorumOf(setup)
  return members.filter((nodes) => !nodes.some((id) => lost.has(id))).length >= needed
}

/** Whether these nodes suffice for progress: they include a quorum, and every node that is not a member of it. */
export const isCore = (setup: ResolvedSetup, core: readonly string[]): boolean => {
  const [healed, optional] = [new Set(core), new Set(quorumOf(setup).members.flat())]
  const lost = setup.nodes.flatMap(({ id }) => (healed.has(id) ? [] : id))
  return lost.every((id) => optional.has(id)) && hasQuorum(setup, new Set(lost))
}

/** With up to this many members, all cores are listed, and are equally likely. Each member doubles that list. */
const maxListed = 9

/** A random core. `draw` and `seed` are random natural numbers, and only a large quorum needs both. */
export const drawCore = (setup: ResolvedSetup, draw: number, seed: number): readonly string[] => {
  const { members, needed } = quorumOf(setup)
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
  return setup.nodes.flatMap(({ id }) => (down.has(id) ? [] : id))
}
