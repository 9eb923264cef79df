/** The explanation cards about snapshots and log compaction. */
import { exits, facts, isOneOf, sends } from "#simulator/kit"
import {
  type CardSpec,
  chart,
  type Label,
  lanes,
  logs,
  mark,
  prose,
  type Recording,
  sequence,
  spansOf,
} from "#simulator/run"
import {
  Appended,
  Applied,
  Compacted,
  Elected,
  lastRecovered,
  Recovered,
  SnapshotInstalled,
  SnapshotSaved,
  SnapshotTaken,
} from "../../algorithm/facts.ts"
import { AppendEntries, Calls, InstallSnapshot, isReply, isRequest } from "../../algorithm/messages.ts"

const raftPaper =
  "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), extended version, §7"

/** The number of entries that a node has after its latest snapshot, over time. */
const logLengths = (run: Recording, name: string) => {
  let [last, compacted] = [0, 0]
  const changes = run.events(facts(Appended, Compacted)).filter(({ node }) => node === name)
  return changes.map(({ at, value }) => {
    if (value._tag === "Appended") last = value.lsn
    else compacted = value.lsn
    return { at, value: last - compacted }
  })
}

const longestLog = (run: Recording) => Math.max(...logLengths(run, "n1").map(({ value }) => value))

const isTransfer = isOneOf(AppendEntries, InstallSnapshot)

/** The restart of n3, how many entries it has missed, and when it has applied them. */
const catchUpOf = (run: Recording) => {
  const restart = run.first(facts(Recovered), run.first(exits).at)
  const needed = run.last(facts(Appended), restart.at).value.lsn
  const progress = facts(Applied, SnapshotInstalled).filter(({ lsn }, { node }) => node === "n3" && lsn >= needed)
  return { restart, has: lastRecovered(restart.value), needed, caughtUp: run.first(progress).at }
}

export const installSnapshot: CardSpec = {
  concept: "Log compaction",
  hook: "a replica that is too far behind",
  headings: ["Take snapshots, and compact the log", "Keep the whole log"],
  change: "snapshot=10000",
  views: (run) => {
    const { restart, has, needed, caughtUp } = catchUpOf(run)
    const pins = { 1: run.events(facts(Compacted))[0]?.at ?? 0 }
    return [
      chart(
        { title: "entries in the log of the primary n1", to: 3, bands: run.bands("n3 is down"), pins },
        { label: "entries", tone: "ok", level: logLengths(run, "n1") },
      ),
      sequence(
        run,
        { actors: { n1: "primary", n3: "replica" }, from: restart.at, to: caughtUp },
        facts(Recovered).map(() => mark(`has ${has} of ${needed} entries`, "warn", 2)),
        sends.map(({ message }): Label | undefined => {
          if (!isTransfer(message)) return undefined
          if (message._tag === "InstallSnapshot") return mark(`snapshot of 1–${message.snapshot.lsn}`, "ok", 3)
          const [first, last] = [message.entries[0], message.entries.at(-1)]
          return first && last && first.lsn <= needed ? `entries ${first.lsn}–${last.lsn}` : undefined
        }),
      ),
    ]
  },
  text: (problem, fix) => {
    const [{ has, needed }, { lsn }] = [catchUpOf(problem), problem.first(facts(SnapshotInstalled)).value]
    return {
      answer: prose`Yes. A snapshot replaces ${lsn - has} deleted entries.`,
      steps: [
        prose`n1 compacts its log every ${problem.parameter("snapshot")} entries.`,
        prose`n3 restarts with ${has} of ${needed} entries.`,
        "n1 sends its snapshot, and then the rest.",
      ],
      why: "A snapshot stores the state that a prefix of the log has produced, so a node can delete that prefix. A replica that needs it receives the snapshot instead (InstallSnapshot).",
      fix: "Without compaction, the primary can always send the missing entries, and needs no InstallSnapshot.",
      price: prose`The log grows forever: it has ${longestLog(fix)} entries here, instead of at most ${longestLog(problem)}.`,
    }
  },
  read: raftPaper,
}

/** The first power loss, the writes that were acknowledged before it, and the log of the next primary. */
const outageOf = (run: Recording) => {
  const { at } = run.first(exits)
  const election = run.first(facts(Elected), at)
  const recovery = facts(Recovered).filter((_, { node }) => node === election.node)
  const kept = lastRecovered(run.last(recovery, election.at).value)
  const positions = run
    .operations(Calls, "write")
    .flatMap(({ outcome, to }) => (outcome._tag === "ok" && to <= at && outcome.value.wrote?.lsn) || [])
  return { at, election, acknowledged: positions.length, lost: positions.filter((lsn) => lsn > kept).length }
}

export const earlyCompaction: CardSpec = {
  concept: "Crash consistency",
  hook: "the log is deleted before the snapshot is durable",
  headings: ["Truncate the log first", "Save the snapshot first"],
  views: (run, { problem }) => {
    const changes = run.events(facts(Appended, Compacted, SnapshotSaved))
    const contentsOf = (name: string) => {
      let hasSnapshot = false
      return changes
        .filter(({ node, value }) => node === name && (value._tag !== "Appended" || value.lsn === 1))
        .map(({ at, value: { _tag } }, nth) => {
          hasSnapshot ||= _tag === "SnapshotSaved"
          if (hasSnapshot) return { at, value: mark("snapshot", "ok") }
          if (_tag === "Compacted") return { at, value: mark("nothing", "bad", name === "n1" ? 1 : undefined) }
          return { at, value: nth === 0 ? mark("log", "ok") : mark("new log", "dim") }
        })
    }
    const { at, election } = outageOf(problem)
    const { acknowledged, lost } = outageOf(run)
    const power = run
      .bands()
      .slice(0, 1)
      .map((band) => ({ ...band, label: mark("off", "warn", 2) }))
    const outcome = lost === 0 ? mark(`all ${acknowledged} kept`, "ok") : mark(`${lost} lost`, "bad", 3)
    const writes = [
      { from: 0, to: at, label: mark(`${acknowledged} acked`, "plain") },
      { from: outageOf(run).election.at, to: run.end, label: outcome },
    ]
    const disks = Object.fromEntries(["n1", "n2", "n3"].map((name) => [name, spansOf(contentsOf(name))]))
    return [lanes({ title: "what is on each disk", from: 0.3, to: election.at + 0.5 }, { ...disks, power, writes })]
  },
  text: (problem, fix) => {
    const { election, acknowledged, lost } = outageOf(problem)
    const { lsn } = problem.first(facts(SnapshotTaken)).value
    return {
      answer: prose`No: ${lost} of ${acknowledged} acknowledged writes are lost.`,
      steps: [
        prose`The nodes delete entries 1 to ${lsn} from disk.`,
        "Power fails before a snapshot is synced.",
        `${election.node} is elected with an empty log.`,
      ],
      why: "Between the two disk writes, the entries exist only in memory. All nodes compact at the same entry, so replication does not help against a common power loss.",
      fix: prose`Sync the snapshot first, so that the disk always has the entries or their snapshot. The power loss then loses ${outageOf(fix).lost} writes.`,
      price: "For a moment, the disk needs room for both the snapshot and the log.",
    }
  },
  read: "Pillai et al., All File Systems Are Not Created Equal (2014)",
}

/** The value that the last read returns. */
const finalValue = (run: Recording) => {
  const outcome = run.operations(Calls, "read").at(-1)?.outcome
  return (outcome?._tag === "ok" && outcome.value.saw?.value) || "nothing"
}

export const retryAfterSnapshot: CardSpec = {
  concept: "Exactly-once semantics",
  hook: "a snapshot forgets a request",
  headings: ["A snapshot has only the state", "It also has the request table"],
  views: (run) => {
    const snapshot = run.first(facts(SnapshotTaken))
    const appended = run.events(facts(Appended)).filter(({ node }) => node === "n1")
    const entries = appended.map(({ value: { request, lsn } }, nth) => {
      const isRepeated = appended.findIndex(({ value }) => value.request === request) < nth
      const usualTone = request === "" ? "dim" : "plain"
      const tone = isRepeated ? "bad" : usualTone
      return {
        label: request === "" ? "start" : `a = ${request}`,
        tone,
        isCommitted: lsn > snapshot.value.lsn,
      } as const
    })
    const messages = sends.map(({ to, message }, { time }): Label | undefined => {
      if (isReply(message) && message._tag === "Written" && to === "c1")
        return mark(`saved as entry ${message.lsn}`, "plain", 1)
      if (!isRequest(message) || message._tag !== "Write") return undefined
      return time / 1000 > snapshot.at ? mark(`retry a = ${message.value}`, "warn", 3) : `write a = ${message.value}`
    })
    return [
      sequence(
        run,
        { actors: { c1: "client", n1: "primary", c2: "client" } },
        messages,
        facts(SnapshotTaken).map(({ lsn }) => mark(`compacts entries 1–${lsn}`, "plain", 2)),
      ),
      logs({ title: `the log at the end, when a = ${finalValue(run)}`, legend: ["in the log", "in the snapshot"] }, [
        { name: "n1", role: "primary", entries },
      ]),
    ]
  },
  text: (problem, fix) => ({
    answer: `Yes. The retry of ${finalValue(problem)} overwrites the newer value ${finalValue(fix)}.`,
    steps: [
      "The acknowledgement of w1 is lost.",
      "n1 replaces w1 and w2 with a snapshot.",
      "c1 retries w1, which n1 no longer recognizes.",
    ],
    why: "A primary recognizes a retry by finding its request id in the log. Compaction has deleted that entry, so the retry looks like a new write.",
    fix: `Keep a table of request ids with the snapshot. The retry gets its first result, and the value stays ${finalValue(fix)}.`,
    price: "Snapshots grow with the table, so old requests must expire, and their retries must be rejected.",
  }),
  read: "Ongaro, Consensus: Bridging Theory and Practice (2014), §6.3",
}
