/** The invariants of leadership: only one majority can elect a primary, which keeps its role exactly while it has one. */

import {
  always,
  deliveries,
  deliveriesOf,
  type EventOrigin,
  type Explanation,
  exits,
  facts,
  faults,
  listed,
  sends,
  sendsOf,
  type Watch,
} from "#simulator/kit"
import { faultShape } from "#simulator/world"
import { maxDrift, membersIn, parameters as ranges, timing } from "../algorithm/config.ts"
import { Appended, Elected, Followed } from "../algorithm/facts.ts"
import { AppendEntries, AppendEntriesReply, epochOf, isPeerMessage } from "../algorithm/messages.ts"
import { ObservedLogs } from "./observed-logs.ts"
import { observeQuorums, observeVoters, type Quorum, supportersOf } from "./quorums.ts"

/**
 * All of Raft's guarantees rest on this. It is violated as soon as 2 elections are possible, which is long before an
 * unlucky partition lets both happen.
 */
export const majoritiesOverlap = always(
  "At an election or a change of members, no 2 nodes could be elected by majorities that share no node.",
  ({ on, check, parameters: { nodes = 1 } }) => {
    const quorumOf = observeQuorums(on, nodes)
    const logs = new ObservedLogs()
    const voters = observeVoters(on, logs)
    /** When each node last appended a configuration. */
    const changed = new Map<string, EventOrigin>()

    const candidateOf = (node: string): Candidate => {
      const quorum = quorumOf(node)
      return { node, quorum, supporters: quorum.among(supportersOf(node, voters, logs)), changed: changed.get(node) }
    }
    const checkCandidates = (at: EventOrigin): void => {
      const electable = [...voters].map(candidateOf).filter(({ supporters, quorum }) => quorum.isMetBy(supporters))
      for (const [nth, one] of electable.entries()) {
        // Each has enough supporters, so they can be shared out exactly if there are enough for both together.
        const isRival = ({ supporters, quorum }: Candidate) =>
          new Set([...one.supporters, ...supporters]).size >= one.quorum.majority + quorum.majority
        const rival = electable.slice(nth + 1).find(isRival)
        check(rival === undefined, () => explainRivals(one, rival ?? one, at))
      }
    }

    on(facts(Elected), (_, at) => checkCandidates(at))
    on(facts(Appended), ({ request }, at) => {
      if (membersIn(request) === undefined) return
      changed.set(at.node, at)
      checkCandidates(at)
    })
  },
)

interface Candidate {
  readonly node: string
  readonly quorum: Quorum
  readonly supporters: readonly string[]
  readonly changed: EventOrigin | undefined
}

const explainRivals = (one: Candidate, other: Candidate, at: EventOrigin): Explanation => {
  const isShared = (voter: string) => Number(other.supporters.includes(voter))
  const first = one.supporters.toSorted((a, b) => isShared(a) - isShared(b)).slice(0, one.quorum.majority)
  const second = other.supporters.filter((voter) => !first.includes(voter)).slice(0, other.quorum.majority)
  return {
    because: `majorities must overlap, but ${listed(first.sort())} could elect ${one.node}, while ${listed(second.sort())} elect ${other.node}`,
    reason: "",
    steps: [one, other].map(({ node, changed = at, quorum: { members, size, majority } }) => [
      changed,
      `${node} counts ${members ? listed(members) : `all ${size} nodes`} as members, so it needs ${majority} votes`,
    ]),
  }
}

/**
 * An election begins with the first pre-vote request for it, or else with the first message of its epoch. It is needless
 * if so many other nodes have been in contact with the primary since then that the rest are no majority.
 */
export const healthyPrimaryStays = always(
  "A node deposes a primary only if a majority has lost contact with that primary.",
  ({ on, check, parameters: { nodes = 1, election = ranges.election.default } }) => {
    // This is the shortest election timeout on the fastest clock.
    const contacts = new Contacts(on, observeQuorums(on, nodes), election / (1 + maxDrift))

    // 1. A node that enters a new epoch ends the primary's claim, unless its election is needless.
    on(sends, ({ message }, at) => {
      const epoch = epochOf(message)
      if (epoch > contacts.latestEpoch) {
        const [{ primary }, inContact] = [contacts, contacts.objectorsTo(at, epoch)]
        if (primary !== undefined && inContact !== undefined) primary.disruption ??= { at, epoch, inContact }
        else contacts.primary = undefined
      }
      contacts.onSend(message, epoch, at)
      // A pre-vote that must fail exercises the invariant.
      const isPreVote = isPeerMessage(message) && message._tag === "PreVote"
      if (isPreVote && contacts.objectorsTo(at, epoch + 1) !== undefined) check(true)
    })

    // 2. After a needless election has begun, no later epoch may reach the primary.
    on(deliveries, ({ from, message }, at) => {
      const { primary } = contacts
      if (primary === undefined || !isPeerMessage(message)) return
      const { elected, epoch, disruption } = primary
      if (message._tag === "AppendEntries" && message.epoch === epoch) contacts.renew(at)
      if (at.node !== elected.node || epochOf(message) <= epoch || disruption === undefined) return
      check(false, () => explainDisruption(primary, disruption, from, epochOf(message), at))
    })
  },
)

/** An election that began although too many nodes were in contact with the primary. */
interface Disruption {
  readonly at: EventOrigin
  readonly epoch: number
  readonly inContact: readonly string[]
}

interface Primary {
  readonly elected: EventOrigin
  readonly epoch: number
  /** For each node, the latest period in which no gap between the primary's messages was as long as an election timeout. */
  readonly contacts: Map<string, { since: number; last: number }>
  /** The first disruption. */
  disruption?: Disruption
}

/** Which nodes are in contact with the latest primary, and since when each candidate has tried to replace it. */
class Contacts {
  primary: Primary | undefined = undefined
  /** The highest epoch in any message so far. */
  latestEpoch = 0
  /** The pre-vote of each node: the epoch that it is for, when it was first requested, and who can grant it. */
  readonly #polls = new Map<string, { readonly epoch: number; readonly since: number; readonly quorum: Quorum }>()
  readonly #quorumOf: (node: string) => Quorum
  readonly #timeout: number

  constructor(on: Watch["on"], quorumOf: (node: string) => Quorum, timeout: number) {
    this.#quorumOf = quorumOf
    this.#timeout = timeout
    on(facts(Elected), ({ epoch }, at) => {
      if (epoch < this.latestEpoch) return
      this.primary = { elected: at, epoch, contacts: new Map([[at.node, { since: at.time, last: at.time }]]) }
    })
    on(facts(Followed), ({ epoch }, { node, time }) => {
      if (epoch === this.primary?.epoch) this.primary.contacts.set(node, { since: time, last: time })
    })
    on(exits, (_, { node }) => void this.primary?.contacts.delete(node))
  }

  onSend(message: unknown, epoch: number, at: EventOrigin): void {
    this.latestEpoch = Math.max(this.latestEpoch, epoch)
    if (!isPeerMessage(message)) return
    if (message._tag === "AppendEntries" && message.heartbeat && epoch === this.primary?.epoch) this.renew(at)
    if (message._tag !== "PreVote") return
    const poll = this.#polls.get(at.node)
    const since = poll?.epoch === epoch + 1 ? poll.since : at.time
    this.#polls.set(at.node, { epoch: epoch + 1, since, quorum: this.#quorumOf(at.node) })
  }

  renew({ node, time }: EventOrigin): void {
    const contact = this.primary?.contacts.get(node)
    if (contact === undefined) return
    if (time - contact.last >= this.#timeout) contact.since = time
    contact.last = time
  }

  /** The nodes that make a candidate's election needless, if there are enough of them. */
  objectorsTo({ node, time }: EventOrigin, epoch: number): readonly string[] | undefined {
    const poll = this.#polls.get(node)
    const { since, quorum } = poll?.epoch === epoch ? poll : { since: time, quorum: this.#quorumOf(node) }
    const steady = [...(this.primary?.contacts ?? [])].filter(
      ([other, contact]) => other !== node && contact.since <= since && time - contact.last < this.#timeout,
    )
    const members = quorum.among(steady.map(([other]) => other))
    return quorum.size - members.length < quorum.majority ? members : undefined
  }
}

const explainDisruption = (
  { elected, epoch }: Primary,
  disruption: Disruption,
  from: string,
  received: number,
  at: EventOrigin,
): Explanation => {
  const [candidate, inContact] = [disruption.at.node, listed(disruption.inContact.toSorted())]
  return {
    because: `a primary that has the support of ${inContact} must keep its role, but ${candidate} deposes ${at.node}`,
    reason: "",
    steps: [
      [elected, `${at.node} becomes primary of epoch ${epoch}`],
      [disruption.at, `${candidate} starts epoch ${disruption.epoch}, although ${inContact} still support ${at.node}`],
      [at, `${at.node} sees the later epoch ${received} in a message from ${from}, which forces it to step down`],
    ],
  }
}

/** The heartbeats of a primary prevent elections, so it must stop sending them when it cannot commit. */
export const isolatedPrimaryStepsDown = always(
  "A primary stops sending heartbeats once no majority has replied to it for the longest election timeout.",
  ({ on, check, parameters: { nodes = 1, election = ranges.election.default } }) => {
    const quorumOf = observeQuorums(on, nodes)
    /** The longest election timeout on the slowest clock. */
    const timeout = (2 * election) / (1 - maxDrift)
    const primaries = new Map<
      string,
      { readonly epoch: number; readonly elected: EventOrigin; replies: Map<string, EventOrigin> }
    >()
    /** When each primary first sent a heartbeat after the timeout. A read can cause one before the next timer fires. */
    const overdue = new Map<string, number>()

    on(facts(Elected), ({ epoch }, at) => void primaries.set(at.node, { epoch, elected: at, replies: new Map() }))

    on(faults, ({ kind }, { node }) => void (faultShape(kind).process === "frozen" && overdue.delete(node)))
    on(deliveriesOf(AppendEntriesReply), ({ from, message }, at) => {
      const primary = primaries.get(at.node)
      if (!message.rebuilding && message.epoch === primary?.epoch) primary.replies.set(from, at)
    })
    on(sendsOf(AppendEntries), ({ message }, at) => {
      const primary = primaries.get(at.node)
      if (primary === undefined || !message.heartbeat) return
      const { node, time } = at
      const { epoch, elected, replies } = primary
      const quorum = quorumOf(node)
      // The primary counts itself, if it is a member.
      const needed = quorum.majority - quorum.among([node]).length
      const latestFirst = quorum.among(replies.keys()).flatMap((peer) => replies.get(peer) ?? [])
      const lastQuorum = latestFirst.sort((a, b) => b.time - a.time)[needed - 1] ?? elected
      const silence = time - lastQuorum.time
      if (silence < timeout) overdue.delete(node)
      else if (!overdue.has(node)) overdue.set(node, time)
      if (silence < election) return
      check(time - (overdue.get(node) ?? time) < 2 * timing.heartbeat, () => ({
        because: `a primary must step down after about ${Math.round(timeout)} ms without a majority, but ${node} keeps its role`,
        steps: [
          [lastQuorum, `${node} has the support of a majority for the last time`],
          [at, `${node} still sends heartbeats of epoch ${epoch}, after ${Math.round(silence)} ms without a majority`],
        ],
      }))
    })
  },
)
