/** The cards about stale reads, from a replica or under an expired lease. */
import { facts, faults, isOneOf, sends } from "#simulator/kit"
import {
  type CardSpec,
  type Label,
  lanes,
  mark,
  prose,
  type Recording,
  sequence,
  type ViewContext,
} from "#simulator/run"
import { timing } from "../../algorithm/config.ts"
import { Applied } from "../../algorithm/facts.ts"
import { AppendEntries, Calls, isReply, isRequest } from "../../algorithm/messages.ts"
import { driftMargin } from "../../extensions/lease.ts"
import { roleLanes } from "./roles-and-logs.ts"

const isAppendEntries = isOneOf(AppendEntries)

/** The write and the read of a read-your-writes violation. */
const writeAndRead = (run: Recording, subjects: readonly string[]) => {
  const [write, read] = run.operations(Calls).filter(({ id }) => subjects.includes(id))
  if (write === undefined || read === undefined) throw new Error("The violation is not about a write and a read.")
  return { write, read, version: (write.outcome._tag === "ok" && write.outcome.value.wrote?.lsn) || 0 }
}

/** The messages of that write and that read. A value's version is the position of its write in the log. */
const readAfterWrite = (run: Recording, { subjects }: ViewContext, band: string) => {
  const { read, version } = writeAndRead(run, subjects)
  const actors = { c1: "client", n2: "replica", n1: "primary" }
  return sequence(
    run,
    { actors, about: subjects, to: read.to + 0.1, bands: run.bands(band).slice(0, 1) },
    sends.map(({ message }, { operation }): Label | undefined => {
      if (!subjects.includes(operation)) return undefined
      if (isRequest(message)) {
        if (message._tag !== "Read") return "write"
        return mark(message.token > 0 ? `read ≥ v${message.token}` : "read", "plain", 2)
      }
      if (!isReply(message)) return undefined
      if (message._tag === "Written") return mark(`saved as version ${message.lsn}`, "plain", 1)
      if (message._tag === "Behind") return mark(`only at v${message.applied}`, "info")
      if (message._tag !== "Value") return undefined
      return message.lsn < version ? mark(`v${message.lsn}: stale`, "bad", 3) : mark(`v${message.lsn}: fresh`, "ok")
    }),
    sends
      .filter(({ to }) => to === "n2")
      .mapAccum(
        () => false,
        (isSent, { message }) => {
          const hasWrite = isAppendEntries(message) && message.entries.some(({ lsn }) => lsn === version)
          return [isSent || hasWrite, hasWrite && !isSent ? [`copy v${version}`] : []]
        },
      ),
    facts(Applied).map(({ lsn }, { node }) => (node === "n2" && lsn === version ? `applies v${lsn}` : undefined)),
  )
}

const readMillis = (run: Recording, subjects: readonly string[]) => writeAndRead(run, subjects).read.millis

export const readYourWrites: CardSpec = {
  concept: "Read-your-writes",
  hook: "a timer cannot bound replication lag",
  headings: [prose`Use the primary for ${timing.cookie / 1000} s after a write`, "Send a session token"],
  views: (run, context) => [readAfterWrite(run, context, "replica is partitioned from its peers")],
  text: (problem, fix, { subjects }) => {
    const { write, read, version } = writeAndRead(problem, subjects)
    return {
      answer: prose`No: ${read.from - write.to} s later, it reads the old value.`,
      steps: [
        prose`The client saves version ${version}. n2 misses it.`,
        prose`The ${timing.cookie / 1000} s are over, so the client reads from n2.`,
        "n2 returns the version before the write.",
      ],
      why: prose`The client assumes that every replica catches up within ${timing.cookie / 1000} s. A partition makes the lag longer.`,
      fix: "Send the last version written (a session token) with each read. A replica that is behind refuses, and the client retries on the primary.",
      price: prose`This read takes ${readMillis(fix, subjects)} ms instead of ${read.millis} ms.`,
    }
  },
  read: "Terry et al., Session Guarantees for Weakly Consistent Replicated Data (1994)",
}

export const staleness: CardSpec = {
  concept: "Replication lag",
  hook: "the author reads a stale value",
  headings: ["Read from any node", "Send a session token"],
  views: (run, context) => [readAfterWrite(run, context, "the link from primary to replica is slow")],
  text: (problem, fix, { subjects }) => {
    const { write, read, version } = writeAndRead(problem, subjects)
    const [own, others] = ["stale reads of one's own write", "stale reads of others' writes"]
    return {
      answer: prose`No: ${problem.metric(own)} % of its reads are stale.`,
      steps: [
        prose`The client saves version ${version} on the primary.`,
        prose`${(read.from - write.from) * 1000} ms later, it reloads from a replica.`,
        "The copy is still on its way to that replica.",
      ],
      why: prose`A reload comes right after the write, so it always falls within the lag. Only ${problem.metric(others)} % of another client's reads do.`,
      fix: prose`Send the last version written with each read. A replica that is behind refuses. Stale reads: ${fix.metric(own)} % for the author, ${fix.metric(others)} % for others.`,
      price: prose`The reload takes ${readMillis(fix, subjects)} ms instead of ${read.millis} ms.`,
    }
  },
  read: "Bailis et al., Probabilistically Bounded Staleness for Practical Partial Quorums (2012)",
}

/** When the lease of n1 ends: it starts with the last heartbeat that a replica receives. */
const leaseEnd = (run: Recording) => {
  const heartbeats = sends.filter(({ message }) => isAppendEntries(message) && message.heartbeat)
  return run.last(heartbeats, run.first(faults).at).at + (run.parameter("election") * driftMargin) / 1000
}

export const expiredLease: CardSpec = {
  concept: "Leader lease",
  hook: "the wall clock jumps back",
  headings: ["Time it by the wall clock", "Time it by a monotonic clock"],
  prefer: "read=lease",
  views: (run, { subjects }) => {
    const [{ write, read, version }, end, to] = [writeAndRead(run, subjects), leaseEnd(run), 3.4]
    const { n1 = [], n2 = [] } = roleLanes(run)
    const jump = run.first(faults.filter(({ kind }) => kind === "jump"))
    const isFooled = run.uses("read=wall-clock-lease")
    const versionsRead = sends.map(({ message }, { operation }) =>
      operation === read.id && isReply(message) && message._tag === "Value" ? message.lsn : undefined,
    )
    const { node: source, value: versionRead } = run.last(versionsRead, read.to)
    const isNew = versionRead >= version
    return [
      lanes(
        { title: "two primaries, and one lease", from: 0.5, to, bands: run.bands("n1 is partitioned").slice(0, 1) },
        {
          n1,
          "its clock": [{ from: jump.at, label: mark("the wall clock jumps back", "warn") }],
          "its lease": [
            { from: 0, to: end, label: mark("valid", "ok") },
            { from: end, to, label: isFooled ? mark("expired, but looks valid", "bad", 1) : mark("expired", "dim") },
          ],
          n2,
          write: [{ from: write.to, label: mark("new value, on n2", "ok", 2) }],
          read: [
            { from: read.to, label: mark(`${isNew ? "new value" : "old"}, from ${source}`, isNew ? "ok" : "bad", 3) },
          ],
        },
      ),
    ]
  },
  text: (problem, fix, { subjects }) => {
    const { read } = writeAndRead(problem, subjects)
    return {
      answer: "The value from before its own write.",
      steps: [
        "After the jump, n1's lease still looks valid.",
        "n2 is elected, and saves the client's write.",
        prose`n1 serves a read ${read.to - leaseEnd(problem)} s after its lease ended.`,
      ],
      why: "A lease lets a primary serve reads alone, because no other node is elected before it ends. That holds only if its clock measures elapsed time.",
      fix: "A monotonic clock never jumps. n1 sees that its lease has expired, and serves no read without a quorum. The client times out, and retries on n2.",
      price: prose`This read takes ${readMillis(fix, subjects)} ms instead of ${read.millis} ms.`,
    }
  },
  read: "Gray and Cheriton, Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency (1989)",
}
