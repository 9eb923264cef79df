/** The invariants behind linearizable reads. They fail long before an election and a write make a read stale. */
import { always, deliveriesOf, type EventOrigin, facts, sends, traceEntries, type Watch } from "#simulator/kit"
import { Kind, MessageKind } from "#simulator/world"
import { maxDrift, membersIn, parameters as ranges } from "../algorithm/config.ts"
import { Appended, Elected } from "../algorithm/facts.ts"
import { isPeerMessage, isReply, Read } from "../algorithm/messages.ts"
import { explainedEntries } from "./observed-logs.ts"
import { observeLostDisks, observeQuorums, type Quorum } from "./quorums.ts"
import { votes } from "./votes.ts"

/** A replica has accepted the primary of `epoch` at some time between `since` and `at`. */
interface Support {
  readonly epoch: number
  /** When the primary began the round of heartbeats that the replica acknowledges. */
  readonly since: EventOrigin
  readonly at: EventOrigin
}

/** Calls `handle` when a node with an intact disk acknowledges a round. */
const onSupport = (on: Watch["on"], handle: (support: Support) => void): void => {
  const lostDisks = observeLostDisks(on)
  const rounds = new Map<string, EventOrigin>()
  on(sends, ({ message }, at) => {
    if (!isPeerMessage(message) || !("round" in message)) return
    const { epoch } = message
    const round = `${epoch} ${message.round}`
    const since = rounds.get(round)
    if (message._tag === "AppendEntries" && since === undefined) rounds.set(round, at)
    if (rounds.size > explainedEntries) rounds.delete(rounds.keys().next().value ?? "")
    if (message._tag === "AppendEntriesReply" && message.success && since !== undefined && !lostDisks.has(at.node))
      handle({ epoch, since, at })
  })
}

/** How long a promise lasts on the fastest clock, in ms. */
const shortestPromise = ({ election = ranges.election.default }: Watch["parameters"]) => election / (1 + maxDrift)

/** The time by which clocks that count whole microseconds may differ, in ms. */
const rounding = 0.01

/** The replica's half of a lease. It also holds across a restart and a disk loss. */
export const promisesAreKept = always(
  "A node that has renewed a primary's lease votes for no candidate, not even for itself, until that lease has ended.",
  ({ on, check, parameters }) => {
    const promises = new Map<string, Support>()
    onSupport(on, (support) => {
      const { node } = support.at
      if (support.since.entry > (promises.get(node)?.since.entry ?? -1)) promises.set(node, support)
    })
    on(votes, ({ epoch, candidate }, at) => {
      const promise = promises.get(at.node)
      if (promise === undefined || epoch <= promise.epoch) return
      const { node } = at
      const primary = promise.since.node
      const age = at.time - promise.since.time
      check(age + rounding >= shortestPromise(parameters), () => ({
        because: `${node} votes in epoch ${epoch}, only ${Math.round(age)} ms into a lease that it has granted to ${primary}`,
        steps: [
          [promise.since, `${primary} requests a lease in epoch ${promise.epoch}`],
          [promise.at, `${node} grants the lease`],
          [at, `${node} votes for ${candidate} in epoch ${epoch}`],
        ],
      }))
    })
  },
)

interface PendingRead {
  readonly arrived: EventOrigin
  readonly isLeased: boolean
  /** The configurations that the node has used since the read arrived. */
  readonly quorums: Quorum[]
}

/** The primary's half of ReadIndex and of a lease. */
export const readsHaveAQuorum = always(
  "A primary serves a read only if a majority with intact disks has confirmed its role since the read arrived, or has granted it a lease.",
  ({ on, check, parameters }) => {
    const quorumOf = observeQuorums(on, parameters.nodes ?? 1)
    /** For each primary, when the latest round began that each replica has acknowledged. */
    const primaries = new Map<string, { epoch: number; at: EventOrigin; followers: Map<string, EventOrigin> }>()
    /** The reads by the index of their delivery, which is the cause of the response. */
    const pending = new Map<number, PendingRead>()

    on(facts(Elected), ({ epoch }, at) => void primaries.set(at.node, { epoch, at, followers: new Map() }))
    onSupport(on, ({ epoch, since, at: { node } }) => {
      const primary = primaries.get(since.node)
      if (primary?.epoch === epoch && since.entry > (primary.followers.get(node)?.entry ?? -1))
        primary.followers.set(node, since)
    })
    on(facts(Appended), ({ request }, { node }) => {
      if (membersIn(request) === undefined) return
      for (const { arrived, quorums } of pending.values()) if (arrived.node === node) quorums.push(quorumOf(node))
    })
    on(deliveriesOf(Read), ({ message }, arrived) => {
      pending.set(arrived.entry, { arrived, isLeased: message.mode === "leased", quorums: [quorumOf(arrived.node)] })
    })
    on(traceEntries(Kind.send), ({ cause, detail, value }, at) => {
      const read = detail === MessageKind.answer ? pending.get(cause) : undefined
      if (read === undefined) return
      pending.delete(cause)
      if (!isReply(value) || value._tag !== "Value") return
      const { node } = at
      const { arrived, isLeased, quorums } = read
      const covers = ({ entry, time }: EventOrigin) =>
        entry > arrived.entry || (isLeased && arrived.time - time < shortestPromise(parameters) + rounding)
      const rounds = [...(primaries.get(node)?.followers ?? [])]
      const isConfirmed = (counts: (round: EventOrigin) => boolean) => {
        const supporters = [node, ...rounds.flatMap(([follower, since]) => (counts(since) ? follower : []))]
        return quorums.some((quorum) => quorum.isMetBy(supporters))
      }
      check(isConfirmed(covers), () => {
        const latestFirst = rounds.map(([, since]) => since).sort((a, b) => b.entry - a.entry)
        const last = latestFirst.find((round) => isConfirmed(({ entry }) => entry >= round.entry))
        const age = last === undefined ? "" : ` ${Math.round(arrived.time - last.time)} ms after that heartbeat`
        const rival = [...primaries.values()].find(({ epoch }) => epoch > (primaries.get(node)?.epoch ?? 0))
        const lease = isLeased ? ` or a lease under ${Math.round(shortestPromise(parameters))} ms old` : ""
        return {
          because: `a read needs a new confirmation by a majority${lease}, but ${node} serves it without one`,
          reason: "",
          steps: [
            [last, `${node} sends the last heartbeat that a majority acknowledges`],
            [rival?.at, `${rival?.at.node} becomes primary of the later epoch ${rival?.epoch}`],
            [arrived, `${node} receives a read${age}, and serves it as the primary`],
          ],
        }
      })
    })
  },
)
