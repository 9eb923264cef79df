/** The invariant of votes: a node cannot take one back, not even by losing its disk. */
import type { Version } from "#consistency"
import { type At, always, facts, sends } from "#kit"
import { Rebuilt } from "../facts.ts"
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

/**
 * A node that has lost its disk cannot know its votes. So by the time it is rebuilt, each of them must be harmless: either
 * the node follows a primary of that epoch or a later one, or the candidate can no longer win.
 */
export const votesAreBinding = always(
  "A node votes once per epoch. After a disk loss, it takes part again only when no forgotten vote can elect a primary.",
  ({ on, check, parameters: { nodes = 1 } }) => {
    const quorumOf = observeQuorums(on, nodes)
    const lostDisks = observeLostDisks(on)
    const logs = new ObservedLogs()
    /** The votes of each node, by epoch. */
    const cast = new Map<string, Map<number, { readonly candidate: string; readonly at: At }>>()
    /** What the voters know of a candidate, and how many it needs, by epoch and candidate. */
    const campaigns = new Map<string, { readonly end: Version; readonly quorum: Quorum }>()

    on(logChanges, (fact, { node }) => logs.update(node, fact))
    on(votes, ({ epoch, candidate, end }, at) => {
      const { node } = at
      if (end !== undefined) campaigns.set(`${epoch} ${node}`, { end, quorum: quorumOf(node) })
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
    on(facts(Rebuilt), (_, at) => {
      const { node } = at
      const current = logs.of(node).end.epoch
      for (const [epoch, vote] of cast.get(node) ?? []) {
        const campaign = campaigns.get(`${epoch} ${vote.candidate}`)
        if (epoch <= current || campaign === undefined) continue
        const { end, quorum } = campaign
        const voters = quorum.among(logs.nodes.filter((each) => each === node || isAtLeast(end, logs.of(each).end)))
        check(!quorum.isMetBy(voters), () => ({
          because: `${node} is rebuilt in epoch ${current}, but with its forgotten vote, ${formatNames(voters)} can still elect ${vote.candidate} in epoch ${epoch}`,
          reason: "a forgotten vote can count",
          steps: [
            [vote.at, `${node} votes for ${vote.candidate} in epoch ${epoch}`],
            [at, `${node} counts towards quorums in epoch ${current} again`],
          ],
        }))
        cast.get(node)?.delete(epoch)
      }
    })
  },
)
