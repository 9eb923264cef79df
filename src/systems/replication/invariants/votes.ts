/** The invariant of votes: a vote counts only in its own epoch, and a node cannot take one back, not even by losing its disk. */
import type { LogPosition } from "#simulator/consistency"
import { always, type EventOrigin, facts, sends } from "#simulator/kit"
import { Elected, Rebuilt, Recovered } from "../facts.ts"
import { isPeerMessage } from "../messages.ts"
import { formatNames } from "./consensus.ts"
import { logChanges, ObservedLogs } from "./observed-logs.ts"
import { isAtLeast, observeLostDisks, observeQuorums, type Quorum } from "./quorums.ts"

/** Emits each vote when it leaves its node. A candidate votes for itself, and `end` is then where its log ends. */
export const votes = sends.map(({ to, message }, { node }) => {
  if (!isPeerMessage(message)) return undefined
  if (message._tag === "Vote" && message.granted) return { epoch: message.epoch, candidate: to, end: undefined }
  if (message._tag !== "RequestVote") return undefined
  return { epoch: message.epoch, candidate: node, end: { epoch: message.lastEpoch, lsn: message.lastLsn } }
})

/** A request for votes: where the candidate's log ends, and whose votes it needs. */
interface Campaign {
  readonly epoch: number
  readonly end: LogPosition
  readonly quorum: Quorum
  readonly at: EventOrigin
}

/**
 * No node can know how a lost disk has voted. So by the time it is rebuilt, every vote that it could have cast must be harmless:
 * either the node follows a primary of that epoch or a later one, or the candidate can no longer win.
 */
export const votesAreBinding = always(
  "A node votes once per epoch, and a vote counts only in its epoch. After a disk loss, it rejoins once its lost votes can elect no primary.",
  ({ on, check, parameters: { nodes = 1 } }) => {
    const quorumOf = observeQuorums(on, nodes)
    const lostDisks = observeLostDisks(on)
    const logs = new ObservedLogs()
    /** The votes of each node, by epoch. */
    const cast = new Map<string, Map<number, { readonly candidate: string; readonly at: EventOrigin }>>()
    const campaigns = new Map<string, Campaign>()
    /** The nodes that have ever voted for a candidate, by the same keys as `campaigns`. */
    const supporters = new Map<string, Set<string>>()
    /** The nodes that are being rebuilt: when each restarted, and where its log ended before that. */
    const losses = new Map<string, { readonly at: EventOrigin; readonly end: LogPosition }>()

    on(facts(Recovered), (_, at) => {
      if (lostDisks.has(at.node) && !losses.has(at.node)) losses.set(at.node, { at, end: logs.of(at.node).end })
    })
    on(logChanges, (fact, { node }) => logs.update(node, fact))
    on(votes, ({ epoch, candidate, end }, at) => {
      const { node } = at
      if (end !== undefined) campaigns.set(`${epoch} ${node}`, { epoch, end, quorum: quorumOf(node), at })
      supporters.set(`${epoch} ${candidate}`, (supporters.get(`${epoch} ${candidate}`) ?? new Set<string>()).add(node))
      const own = cast.get(node) ?? new Map()
      const first = own.get(epoch) ?? { candidate, at }
      cast.set(node, own.set(epoch, first))
      const step = [at, `${node} votes for ${candidate} in epoch ${epoch}`] as const
      check(!lostDisks.has(node), () => ({
        because: `${node} votes before it has rebuilt its disk`,
        steps: [[lostDisks.get(node), `${node} loses its data`], step],
      }))
      check(first.candidate === candidate, () => ({
        because: `${node} votes for both ${first.candidate} and ${candidate} in epoch ${epoch}`,
        steps: [[first.at, `${node} votes for ${first.candidate} in epoch ${epoch}`], step],
      }))
    })
    // An election without a majority is caught here, also if no rival happens to win the same epoch.
    on(facts(Elected), ({ epoch }, at) => {
      const campaign = campaigns.get(`${epoch} ${at.node}`)
      if (campaign === undefined) return
      const voters = [...(supporters.get(`${epoch} ${at.node}`) ?? [])]
      check(campaign.quorum.isMetBy(voters), () => ({
        because: `${at.node} becomes the primary of epoch ${epoch}, in which it has the votes of only ${formatNames(voters)}`,
        reason: "a primary lacks a majority of the votes",
        steps: [
          [campaign.at, `${at.node} requests votes in epoch ${epoch}`],
          [at, `${at.node} becomes the primary`],
        ],
      }))
    })
    on(facts(Rebuilt), (_, at) => {
      const { node } = at
      const [loss, own, current] = [losses.get(node), cast.get(node), logs.of(node).end.epoch]
      if (loss === undefined) return
      losses.delete(node)
      for (const { epoch, end, quorum, at: began } of campaigns.values()) {
        if (epoch <= current || began.entry > loss.at.entry) continue
        const candidate = began.node
        const vote = own?.get(epoch)?.candidate === candidate ? own?.get(epoch) : undefined
        if (vote === undefined && !isAtLeast(end, loss.end)) continue
        const voters = quorum.among(logs.nodes.filter((each) => each === node || isAtLeast(end, logs.of(each).end)))
        check(!quorum.isMetBy(voters), () => ({
          because:
            `${node} is rebuilt in epoch ${current}, but it ${vote ? "has" : "may have"} voted for ${candidate} ` +
            `in epoch ${epoch}, and ${formatNames(voters)} can still elect ${candidate}`,
          reason: "a forgotten vote can count",
          steps: [
            [began, `${candidate} requests votes in epoch ${epoch}`],
            [vote?.at, `${node} votes for ${candidate}`],
            [loss.at, `${node} restarts without its votes`],
            [at, `${node} counts towards quorums in epoch ${current} again`],
          ],
        }))
      }
      for (const epoch of own?.keys() ?? []) if (epoch > current) own?.delete(epoch)
    })
  },
)
