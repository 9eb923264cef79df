/** The Raft state of each node, as its messages and facts show it. */
import { type BoardWatch, deliveries, entryOf, exits, facts, observeLatest, sends, wipes } from "#simulator/kit"
import { Applied, Elected, Followed, Recovered, SnapshotInstalled, SteppedDown, Truncated } from "../algorithm/facts.ts"
import { epochOf, isPeerMessage } from "../algorithm/messages.ts"

export interface NodeState {
  epoch: number
  role: "replica" | "pre-vote" | "candidate" | "primary"
  /** The primary that it follows and the candidate that it has voted for in this epoch, or "". */
  primary: string
  votedFor: string
  /** The nodes that have granted its vote or pre-vote, including itself. */
  votes: readonly string[]
  commit: number
  /** When it last had a reason to postpone an election, in milliseconds. */
  contactAt: number
  /** After a restart, only its next message shows which epoch its disk has kept. */
  isRestarted: boolean
}

const replica = { role: "replica", primary: "", votes: [] } as const

/** Returns a function that gives the state of a node. */
export const observeStates = ({ on, keep, design }: BoardWatch) => {
  const states = keep(new Map<string, NodeState>())
  const of = (node: string) =>
    entryOf(states, node, { ...replica, epoch: 0, votedFor: "", commit: 0, contactAt: 0, isRestarted: false })
  const update = (node: string, fields: Partial<NodeState>) => void Object.assign(of(node), fields)
  const enter = (node: string, epoch: number) => {
    if (epoch > of(node).epoch) update(node, { ...replica, epoch, votedFor: "" })
  }
  const commit = (node: string, lsn: number) => update(node, { commit: Math.max(of(node).commit, lsn) })

  on(sends, ({ to, message }, { node, time }) => {
    if (!isPeerMessage(message) || message._tag === "GetStatus") return
    const { epoch } = message
    enter(node, epoch)
    // A system that reuses the log does not have this choice.
    const isUnfenced = "fence" in design && design.fence === "none" && message._tag === "AppendEntriesReply"
    if (of(node).isRestarted || isUnfenced) update(node, { epoch, isRestarted: false })
    if (epoch < of(node).epoch) return
    if (message._tag === "AppendEntries") commit(node, message.commit)
    else if (message._tag === "AppendEntriesReply") commit(node, message.applied + message.backlog)
    else if (message._tag === "Vote" && message.granted) update(node, { votedFor: to, contactAt: time })
    else if (message._tag === "PreVote") update(node, { ...replica, role: "pre-vote", votes: [node] })
    else if (message._tag === "RequestVote" && of(node).role !== "primary") {
      update(node, { ...replica, role: "candidate", votes: [node], votedFor: node })
    }
    if (of(node).role !== "replica") update(node, { contactAt: time })
  })
  on(deliveries, ({ from, message }, { node, time }) => {
    // A node that has granted a lease ignores requests for votes, so only its reply shows its epoch.
    if (!isPeerMessage(message) || message._tag === "RequestVote" || message._tag === "PreVote") return
    enter(node, epochOf(message))
    const { epoch, role, votes } = of(node)
    if (epochOf(message) !== epoch || role === "primary") return
    if (message._tag === "AppendEntries" || message._tag === "InstallSnapshot")
      update(node, { ...replica, primary: from, contactAt: time })
    else if ("granted" in message && message.granted && role === (message._tag === "Vote" ? "candidate" : "pre-vote"))
      update(node, { votes: [...new Set([...votes, from])] })
  })
  on(facts(Elected), ({ epoch }, { node }) => {
    enter(node, epoch)
    if (epoch === of(node).epoch || of(node).isRestarted) update(node, { epoch, role: "primary", isRestarted: false })
  })
  on(facts(SteppedDown), (_, { node, time }) => update(node, { ...replica, contactAt: time }))
  // Without fencing, this can be an earlier epoch.
  on(facts(Followed), ({ epoch, primary }, { node, time }) =>
    update(node, { ...replica, epoch, primary, contactAt: time }),
  )
  on(facts(Applied, SnapshotInstalled), ({ lsn }, { node }) => commit(node, lsn))
  on(facts(Truncated), ({ lsn }, { node }) => update(node, { commit: Math.min(of(node).commit, lsn) }))
  on(facts(Recovered), ({ snapshot }, { node, time }) =>
    update(node, { commit: snapshot?.lsn ?? 0, contactAt: time, isRestarted: true }),
  )
  on(exits, (_, { node }) => update(node, replica))
  on(wipes, (_, { node }) => void states.delete(node))
  return (node: string): Readonly<NodeState> => of(node)
}

/**
 * Returns the role of a node in one of the `groups`. A `deposed` node still acts as the leader, although its group has elected another
 * one in a later epoch.
 */
export const observeRoles = (watch: BoardWatch, groups: readonly (readonly string[])[]) => {
  const stateOf = observeStates(watch)
  const elections = observeLatest(watch, facts(Elected))
  const lastWonBy = (node: string) => elections.get(node)?.epoch ?? 0
  return (node: string): "leader" | "deposed" | "follower" => {
    if (stateOf(node).role !== "primary") return "follower"
    const group = groups.find((each) => each.includes(node))
    return group?.some((peer) => lastWonBy(peer) > lastWonBy(node)) ? "deposed" : "leader"
  }
}
