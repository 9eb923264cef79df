/** Fencing: whoever knows of a later epoch takes nothing from the primary of an earlier one, however alive that is. */
import { type At, always, everything, facts, faults, merge } from "#kit"
import { Kind } from "#world"
import { Followed, Led, Recovered } from "../facts.ts"
import { isRequestVote, isVote } from "../protocol.ts"

interface Known {
  readonly epoch: number
  readonly at: At
  readonly how: string
}

export const epochsNeverGoBack = always(
  "A node that has voted, led or followed in an epoch never follows a primary of an older epoch.",
  ({ on, check }) => {
    const latest = new Map<string, Known>()
    const learn = (epoch: number, at: At, how: string): void => {
      if (epoch > (latest.get(at.node)?.epoch ?? 0)) latest.set(at.node, { epoch, at, how })
    }
    // A node that has lost its disk cannot know its epoch. An empty log on an intact disk is no excuse.
    const damaged = new Set<string>()
    const wipes = faults.filter(({ kind }) => kind === "wipe")
    on(merge(wipes, everything(Kind.damage)), (_, { node }) => void damaged.add(node))
    on(facts(Recovered), ({ entries, tail }, { node }) => {
      if ((entries.length === 0 && damaged.has(node)) || tail === "damaged") latest.delete(node)
    })
    // A candidate votes for itself.
    on(
      everything(Kind.send).map(({ value }) =>
        (isVote(value) && value.granted) || isRequestVote(value) ? value : undefined,
      ),
      ({ epoch }, at) => learn(epoch, at, "votes"),
    )
    on(facts(Led), ({ epoch }, at) => learn(epoch, at, "leads"))
    on(facts(Followed), ({ epoch, primary }, at) => {
      const known = latest.get(at.node)
      check(known === undefined || epoch >= known.epoch, () => ({
        because: `${at.node} was in epoch ${known?.epoch}, and follows ${primary}, the primary of epoch ${epoch}`,
        required: `a primary of epoch ${known?.epoch} or a later one`,
        seen: `${primary} in epoch ${epoch}`,
        steps: [
          [known?.at, `${at.node} ${known?.how} in epoch ${known?.epoch}`],
          [at, `${at.node} accepts entries from ${primary}, whose epoch ${epoch} is over`],
        ],
      }))
      learn(epoch, at, `follows ${primary}`)
    })
  },
)
