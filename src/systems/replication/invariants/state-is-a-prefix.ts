/** A replica shows a prefix of its primary's log: nothing else, nothing twice, nothing left out. */
import { formatEntry } from "#consistency"
import { type At, always, facts, starts } from "#kit"
import { Appended, Applied, type EntryId, Followed, Led, Recovered, Reset, Truncated } from "../facts.ts"
import { Logs, same } from "../logs.ts"

const skipped = (from: number, until: number): string =>
  until <= from
    ? `though it has applied ${from - 1} already`
    : `and skips ${from === until - 1 ? from : `${from} to ${until - 1}`}`

const sayEntry = (entry: EntryId | undefined, lsn: number): string =>
  entry === undefined
    ? "nothing"
    : `${formatEntry({ ...entry, lsn })}${entry.request === "" ? "" : ` (${entry.request})`}`

/** A primary in its epoch, and its log. */
interface Leadership {
  readonly epoch: number
  readonly primary: string
  readonly log: EntryId[]
}

export const stateIsAPrefix = always(
  "A replica applies only the entries of its primary's log, in log order.",
  ({ on, check }) => {
    const logs = new Logs<string>()
    const leaderships = new Map<string, Leadership>()
    /** Whom each node follows. */
    const follows = new Map<string, string>()
    /** Up to where each node shows its log, and since when. */
    const shown = new Map<string, { readonly lsn: number; readonly at: At }>()
    const leadershipOf = (epoch: number, primary: string) => `${epoch} ${primary}`

    on(starts, (_, at) => {
      shown.set(at.node, { lsn: 0, at })
      follows.delete(at.node)
    })
    on(facts(Appended, Truncated, Recovered), (fact, { node }) => logs.follow(node, fact))
    on(facts(Led), ({ epoch }, { node }) => {
      const leadership = leadershipOf(epoch, node)
      leaderships.set(leadership, { epoch, primary: node, log: [...logs.of(node)] })
      follows.set(node, leadership)
    })
    on(facts(Appended), (fact, { node }) => {
      if (fact.author === node) leaderships.get(leadershipOf(fact.epoch, node))?.log.push(fact)
    })
    on(facts(Followed), ({ epoch, primary }, { node }) => void follows.set(node, leadershipOf(epoch, primary)))
    on(facts(Reset), ({ lsn }, at) => void shown.set(at.node, { lsn, at }))
    on(facts(Applied), (fact, at) => {
      const { lsn } = fact
      const { node } = at
      const before = shown.get(node)
      const next = (before?.lsn ?? 0) + 1
      shown.set(node, { lsn, at })
      const earlier = [before?.at, `${node} has applied its log up to entry ${next - 1}`] as const
      if (lsn !== next) {
        check(false, () => ({
          because: `${node} applied entry ${lsn}, but entry ${next} was next`,
          required: `${node} applies entry ${next} next`,
          seen: `${node} applies ${sayEntry(fact, lsn)}`,
          steps: [earlier, [at, `${node} applies entry ${lsn}, ${skipped(next, lsn)}`]],
        }))
        return
      }
      const leadership = leaderships.get(follows.get(node) ?? "")
      if (leadership === undefined) return
      const { epoch, primary, log } = leadership
      const theirs = log[lsn - 1]
      check(same(theirs, fact), () => {
        const whose = `the log of ${primary}, which ${node} follows in epoch ${epoch}`
        return {
          because: `${node} applied ${formatEntry(fact)}, which is not entry ${lsn} in the log of its primary ${primary} (epoch ${epoch})`,
          required:
            theirs === undefined
              ? `nothing yet: ${whose}, has no entry ${lsn}`
              : `${sayEntry(theirs, lsn)}, as in ${whose}`,
          seen: `${node} applies ${sayEntry(fact, lsn)}`,
          steps: [
            earlier,
            [
              at,
              `${node}, which follows ${primary}, applies ${sayEntry(fact, lsn)}, where ${primary} has ${sayEntry(theirs, lsn)}`,
            ],
          ],
        }
      })
    })
  },
)
