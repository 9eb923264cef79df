/**
 * Two logs that hold an entry of the same epoch and LSN are the same up to it: hashes chain each log, so that one
 * comparison tells (Log Matching of Raft, Ongaro and Ousterhout, 2014).
 */
import { formatEntry } from "#consistency"
import { type At, always, type Explanation, facts } from "#kit"
import { hashText, join } from "#world"
import { Appended, type EntryId, Recovered, Truncated } from "../facts.ts"

/** An entry of a log, with all before it. */
interface Link extends EntryId {
  readonly hash: number
  readonly before: Link | undefined
  readonly lsn: number
  readonly at: At
}

/** Where two logs differ that end at the same LSN: the first entry of each that the other does not have. */
const fork = (one: Link, other: Link): readonly [Link, Link] => {
  let [left, right] = [one, other]
  while (left.before !== undefined && right.before !== undefined && left.before.hash !== right.before.hash) {
    left = left.before
    right = right.before
  }
  return [left, right]
}

const sayLink = (link: Link): string =>
  `${formatEntry(link)} (${link.request === "" ? "the start of the epoch" : link.request})`

const disagree = (known: Link, link: Link): Explanation => {
  const place = formatEntry(link)
  const [one, other] = [known.at.node, link.at.node]
  const [left, right] = fork(known, link)
  return {
    because: `${one} and ${other} both have ${place}, and their logs differ at or before it`,
    required: `the same entry ${left.lsn} in the logs of ${one} and ${other}, since both have ${place}`,
    seen: `${sayLink(left)} on ${one}, ${sayLink(right)} on ${other}`,
    steps: [
      [left.at, `${one} has ${sayLink(left)}`],
      [right.at, `${other} has ${sayLink(right)}`],
      [known.at, `${one} has ${place}`],
      [link.at, `${other} accepts ${place} too, after a different entry ${left.lsn}`],
    ],
  }
}

export const logsAgree = always(
  "If two logs have an entry with the same epoch and index, they are identical up to that entry.",
  ({ on, check }) => {
    const logs = new Map<string, Link[]>()
    /** Who was the first to hold an entry, by epoch and LSN. */
    const first = new Map<string, Link>()
    const hold = (lsn: number, { epoch, request }: EntryId, at: At) => {
      const log = logs.get(at.node) ?? []
      logs.set(at.node, log)
      const before = log[lsn - 2]
      const hash = join(before?.hash ?? 0, join(epoch, hashText(request)))
      const link: Link = { hash, before, lsn, epoch, request, at }
      log[lsn - 1] = link
      const place = `${epoch}/${lsn}`
      const known = first.get(place)
      if (known === undefined) first.set(place, link)
      else check(known.hash === hash, () => disagree(known, link))
    }
    on(facts(Appended), (fact, at) => hold(fact.lsn, fact, at))
    on(facts(Truncated), ({ lsn }, { node }) => void logs.get(node)?.splice(lsn))
    on(facts(Recovered), ({ entries }, at) => {
      logs.delete(at.node)
      for (const [nth, entry] of entries.entries()) hold(nth + 1, entry, at)
    })
  },
)
