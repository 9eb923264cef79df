/** The nodes and clients that a board shows. */
import type { NodeInfo } from "#simulator/run"

/** A node or client, with its index in the run. */
export interface Member extends NodeInfo {
  readonly index: number
}

/** The members of a board, by id. A zoom has only some of those of the run. */
export type Members = ReadonlyMap<string, Member>

/** The ids of the members that pass a test, in the order of the run. */
export const idsOf = (members: Members, passes: (member: Member) => boolean): readonly string[] =>
  [...members.values()].filter(passes).map(({ id }) => id)

export const serversIn = (members: Members, region: string): readonly string[] =>
  idsOf(members, (member) => member.region === region && !member.client)
