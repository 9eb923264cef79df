/** Fencing: whoever knows of a later epoch takes nothing from the primary of an earlier one, however alive that is. */
import { type At, always, everything, facts } from "#kit"
import { Kind } from "#world"
import { Followed, Led, Recovered } from "../facts.ts"
import { isVote } from "../protocol.ts"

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
    // Who has lost its disk cannot know, and does not vote before others have told it.
    on(facts(Recovered), ({ entries, tail }, { node }) => {
      if (entries.length === 0 || tail === "damaged") latest.delete(node)
    })
    on(
      everything(Kind.send).map(({ value }) => (isVote(value) && value.granted ? value : undefined)),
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
