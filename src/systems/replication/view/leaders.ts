/** Which node leads each replicated log, for the boards of the systems that are built on one. */
import { type BoardWatch, deliveries, exits, facts, merge, sends } from "#kit"
import { Elected, Followed, SteppedDown } from "../facts.ts"
import { isPeerMessage, isRequestVote, isVote } from "../messages.ts"

/** Emits an epoch that a node has learned of. A node may ignore a candidate, so only its own part in an election counts. */
const epochs = merge(
  sends.map(({ message }) => (isVote(message) || isRequestVote(message) ? message.epoch : undefined)),
  deliveries.map(({ message }) =>
    isPeerMessage(message) && message._tag === "AppendEntriesReply" ? message.epoch : undefined,
  ),
)

/**
 * Returns the role of a node in one of the `groups`. A `deposed` node still acts as the leader, although its group has elected another
 * one in a later epoch.
 */
export const observeRoles = ({ on, keep }: BoardWatch, groups: readonly (readonly string[])[]) => {
  /** By node: the last epoch that it has won. */
  const won = keep(new Map<string, number>())
  const acting = keep(new Set<string>())
  on(facts(Elected), ({ epoch }, { node }) => {
    won.set(node, epoch)
    acting.add(node)
  })
  on(merge(exits, facts(Followed, SteppedDown)), (_, { node }) => void acting.delete(node))
  on(epochs, (epoch, { node }) => void (epoch > (won.get(node) ?? 0) && acting.delete(node)))
  return (node: string): "leader" | "deposed" | "follower" => {
    if (!acting.has(node)) return "follower"
    const group = groups.find((each) => each.includes(node))
    return group?.some((peer) => (won.get(peer) ?? 0) > (won.get(node) ?? 0)) ? "deposed" : "leader"
  }
}
