/**
 * Survival must not be luck: when a primary is replaced, not only the node that was chosen has every acknowledged write, but
 * each that might have been.
 */
import { formatEntry } from "#consistency"
import { type At, always, answers, ends, facts } from "#kit"
import { majorityOf } from "../design.ts"
import { Appended, Led, Rebuilt, Recovered, Truncated } from "../facts.ts"
import { and, Logs } from "../logs.ts"
import { Log, type Version } from "../protocol.ts"

export const everySuccessorIsComplete = always(
  "At a failover, every node that a majority could have elected has all acknowledged writes.",
  ({ on, check, parameters: { nodes = 1 } }) => {
    const logs = new Logs<string>()
    const acknowledged = new Map<string, { readonly wrote: Version; readonly at: At }>()
    /** Who may vote: it is up, and has not lost its disk. */
    const voters = new Set<string>()

    on(answers(Log), ({ id, answer: { wrote } }, at) => void (wrote && acknowledged.set(id, { wrote, at })))
    on(ends, (_, { node }) => void voters.delete(node))
    on(facts(Appended, Truncated, Recovered), (fact, { node }) => {
      logs.follow(node, fact)
      if (fact._tag === "Recovered") voters.add(node)
      // Nothing is left: it begins to rebuild its disk.
      if (fact._tag === "Truncated" && fact.lsn === 0) voters.delete(node)
    })
    on(facts(Rebuilt), (_, { node }) => void voters.add(node))

    /** Whether a node's log is as good as another's, so that the other would vote for it. */
    const isUpToDate = (candidate: string, voter: string): boolean => {
      const [own, theirs] = [logs.of(candidate), logs.of(voter)]
      const [epoch, other] = [own.at(-1)?.epoch ?? 0, theirs.at(-1)?.epoch ?? 0]
      return epoch > other || (epoch === other && own.length >= theirs.length)
    }
    /** An acknowledged write that a node does not have. */
    const missing = (node: string) => [...acknowledged].find(([id]) => !logs.hold(node, id))

    on(facts(Led), ({ epoch }, at) => {
      // What the chosen one lacks is lost indeed, which is another invariant's to tell.
      if (acknowledged.size === 0 || missing(at.node) !== undefined) return
      for (const node of voters) {
        if (node === at.node) continue
        const supporters = [...voters].filter((voter) => isUpToDate(node, voter))
        if (supporters.length < majorityOf(nodes)) continue
        const [id = "", write] = missing(node) ?? []
        check(write === undefined, () => ({
          because: `${and(supporters)} could have elected ${node} instead of ${at.node}, and ${node} does not have ${id}, which is acknowledged`,
          required: `${id} in every log that a majority would vote for`,
          seen: `${id} on ${and(logs.holders(id))}`,
          steps: [
            [write?.at, `${write?.at.node} gets an ack for ${id} as ${write && formatEntry(write.wrote)}`],
            [at, `${at.node} becomes primary of epoch ${epoch}, but ${node} could have won without ${id}`],
          ],
        }))
      }
    })
  },
)
