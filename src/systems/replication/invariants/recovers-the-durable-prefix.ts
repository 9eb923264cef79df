/**
 * A restart brings back what the disk had confirmed, and nothing that was never written; a disk that was hurt may
 * have lost some.
 */
import { type At, always, ends, everything, facts, faults, unreadable } from "#kit"
import { Kind } from "#world"
import { Appended, type EntryId, Recovered, Synced, Truncated } from "../facts.ts"
import { Logs, same } from "../logs.ts"

const reads = ({ epoch, request }: EntryId): string =>
  request === unreadable ? "cannot be read" : `reads as ${JSON.stringify(request)} of epoch ${epoch}`

const starts = (whole: readonly EntryId[], start: readonly EntryId[]): boolean =>
  start.length <= whole.length && start.every((entry, nth) => same(entry, whole[nth]))

/** What the trace has told of a node's disk. */
interface Told {
  /** The log as it was before each truncation, which may not have reached the disk. */
  before: (readonly EntryId[])[]
  synced: { readonly lsn: number; readonly at?: At }
  /** How it was hurt last. */
  hurt?: readonly [at: At, how: "lost" | "damaged"]
}

export const recoversTheDurablePrefix = always(
  "A restarted node recovers every synced entry, unless its disk was damaged, and no entry that it never wrote.",
  ({ on, check }) => {
    const logs = new Logs<string>()
    const disks = new Map<string, Told>()
    const diskOf = (node: string): Told => {
      const disk = disks.get(node) ?? { before: [], synced: { lsn: 0 } }
      disks.set(node, disk)
      return disk
    }

    const stopped = new Map<string, At>()
    on(ends, (_, at) => void stopped.set(at.node, at))
    on(everything(Kind.damage), (_, at) => {
      diskOf(at.node).hurt = [at, "damaged"]
    })
    on(faults, ({ kind }, at) => {
      if (kind === "wipe") diskOf(at.node).hurt = [at, "lost"]
    })
    on(facts(Synced), ({ lsn }, at) => {
      diskOf(at.node).synced = { lsn, at }
    })
    on(facts(Truncated), ({ lsn }, { node }) => {
      const disk = diskOf(node)
      disk.before.push([...logs.of(node)])
      if (disk.synced.lsn > lsn) disk.synced = { ...disk.synced, lsn }
    })
    on(facts(Recovered), ({ entries, tail }, at) => {
      const { node } = at
      const disk = diskOf(node)
      const log = logs.of(node)
      const { before, hurt, synced } = disk
      const versions = [log, ...before]
      const isWritten = versions.some((version) => starts(version, entries))
      // A disk that was ever hurt may have lost what it confirmed; a wrong entry is never excused.
      const isComplete =
        hurt !== undefined || (entries.length >= synced.lsn && starts(entries, log.slice(0, synced.lsn)))
      if (log.length > 0 || !isWritten || !isComplete) {
        check(isWritten && isComplete, () => {
          const got = `${node} recovered ${entries.length} entries`
          const stranger = entries.findIndex((entry, nth) => !versions.some((version) => same(version[nth], entry)))
          const wrong = entries[stranger]
          const end = tail === "whole" ? "" : `, the end of which is ${tail}`
          return {
            because: !isWritten
              ? `${got}, including one that it never wrote`
              : `${got}, but it had synced ${synced.lsn}${entries.length >= synced.lsn ? " others" : ""}`,
            required: !isWritten
              ? `only entries in ${node}'s log that it wrote before (it had ${log.length})`
              : `the ${synced.lsn} entries that ${node} had synced`,
            seen: wrong === undefined ? `${entries.length} entries` : `entry ${stranger + 1} ${reads(wrong)}`,
            steps: [
              [synced.at, `${node} syncs its log up to entry ${synced.lsn}`],
              [stopped.get(node), `${node} goes down`],
              [hurt?.[0], `${node}'s disk is ${hurt?.[1]}`],
              [at, `${node} reads ${entries.length} entries from its disk${end}`],
            ],
          }
        })
      }
      disk.before = []
      disk.synced = { lsn: entries.length }
    })
    on(facts(Appended, Synced, Truncated, Recovered), (fact, { node }) => logs.follow(node, fact))
  },
)
