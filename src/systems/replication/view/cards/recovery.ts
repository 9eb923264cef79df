/** The cards about a replica that must catch up: with a backlog, or after a torn write. */
import { type Events, exits, facts, merge, returns } from "#simulator/kit"
import { type CardSpec, chart, logs, mark, prose, type Recording } from "#simulator/run"
import { timing } from "../../algorithm/config.ts"
import { Appended, Applied, type EntryId, isSameEntry, Recovered, Synced } from "../../algorithm/facts.ts"
import { Calls } from "../../algorithm/messages.ts"
import { entry, logsAt } from "./roles-and-logs.ts"

/** The entries that the primary has appended, and that n2 has not applied yet. */
const backlogOfN2 = merge(
  facts(Appended).map((_, { node }) => (node === "n1" ? 1 : undefined)),
  facts(Applied).map((_, { node }) => (node === "n2" ? -1 : undefined)),
).scan(0, (backlog, change) => backlog + change)

export const backlog: CardSpec = {
  concept: "Backpressure",
  hook: "replication lag without a limit",
  headings: ["Accept every write", "Reject writes while a node lags"],
  views: (run) => {
    const writes = (outcome: boolean) =>
      run.events(returns(Calls, "write").map(({ outcome: { _tag } }) => Number((_tag === "ok") === outcome)))
    const limit = { value: 1000 / run.parameter("apply"), label: "what a node can apply" }
    return [
      chart(
        { title: "writes that n2 has not applied yet", to: 8, pins: { 2: run.recoveryAt, 3: 7.8 } },
        { label: "backlog", tone: "info", level: run.events(backlogOfN2) },
      ),
      chart(
        { title: "writes per second", to: 8, every: 0.5, pins: { 1: 1 }, limit },
        { label: "accepted", tone: "ok", rate: writes(true) },
        { label: "rejected", tone: "bad", rate: writes(false) },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`By ${problem.metric("longest backlog")} writes, or ${(problem.metric("longest backlog") * problem.parameter("apply")) / 1000} s of work.`,
    steps: [
      prose`A node applies only ${1000 / problem.parameter("apply")} writes per second.`,
      "The backlog grows until the writes stop.",
      prose`${problem.end - problem.recoveryAt} s later, n2 is still ${problem.last(backlogOfN2).value} writes behind.`,
    ],
    why: "The primary acknowledges a write when it is stored, not when it is applied. Nothing slows the client down.",
    fix: prose`Reject writes while a node has ${timing.backlog} left to apply. The lag stays at ${fix.metric("replica lag p99")} ms (p99).`,
    price: prose`The primary rejects ${fix.events(returns(Calls, "write").filter(({ outcome }) => outcome._tag !== "ok")).length} of ${fix.operations(Calls, "write").length} writes.`,
  }),
  read: "Welsh, Culler and Brewer, SEDA: An Architecture for Well-Conditioned, Scalable Internet Services (2001)",
}

const atNode = <A>(node: string, events: Events<A>) => events.filter((_, event) => event.node === node)

/** The log of the node that loses power: before the crash, on its disk, and after the restart. */
const recoveryOf = (run: Recording) => {
  const { node, at } = run.first(exits)
  const recovery = run.first(facts(Recovered), at)
  const synced = run.last(atNode(node, facts(Synced)), at).value.lsn
  return { node, written: logsAt(run, at).of(node).entries(), synced, recovery }
}

export const tornTail: CardSpec = {
  concept: "Torn write",
  hook: "recovery replays half a record",
  headings: ["Check each record's length", "Check each record's checksum"],
  views: (run) => {
    const { node, written, synced, recovery } = recoveryOf(run)
    const nameOf = ({ request }: EntryId) => (request ? request.replace("w", "write ") : "start")
    const compared = (log: readonly EntryId[]) =>
      log.map((each, nth) => (isSameEntry(each, written[nth]) ? nameOf(each) : entry("garbage", "bad")))
    const intact = written.slice(0, synced).map(nameOf)
    const discarded = recovery.value.entries.length <= synced ? [entry("dropped", "ok", false)] : []
    return [
      logs(
        {
          title: `the write-ahead log of ${node}`,
          columns: written.length,
          legend: ["on disk", "not, or only partly"],
        },
        [
          {
            name: "",
            role: mark("while writing", "plain", 1),
            entries: written.map((each, nth) => entry(nameOf(each), "plain", nth < synced)),
          },
          {
            name: "",
            role: mark("power loss", "warn", 2),
            entries: [...intact, { ...entry("torn", "plain", false), tone: "warn" }],
          },
          {
            name: "",
            role: mark("after recovery", "plain", 3),
            entries: [...compared(recovery.value.entries), ...discarded],
          },
          {
            name: "",
            role: mark("at the end", "dim"),
            entries: compared(logsAt(run, run.end).of(node).entries().slice(0, written.length)),
          },
        ],
      ),
    ]
  },
  text: (problem, fix) => {
    const [{ node, synced, recovery }, after] = [recoveryOf(problem), recoveryOf(fix)]
    const crash = problem.first(exits)
    const refetched = fix.first(atNode(node, facts(Appended)), after.recovery.at)
    return {
      answer: "An entry that no client wrote.",
      steps: [
        prose`${node} is writing record ${synced + 1} to its disk.`,
        `${node} loses power. Only a part reaches the disk.`,
        `Its length is valid, so ${node} recovers it.`,
      ],
      times: { 1: crash.at - 0.0001, 2: crash.at, 3: recovery.at },
      why: "A disk write is not atomic. After a power loss, the last record can have the right length and the wrong contents.",
      fix: prose`Verify a checksum in each record, and truncate the log at the torn one. ${node} never confirmed that record, and the primary sends it again.`,
      price: prose`Every record needs a checksum. ${node} lacks the entry for ${(refetched.at - after.recovery.at) * 1000} ms after its recovery.`,
    }
  },
  read: "Pillai et al., All File Systems Are Not Created Equal (2014)",
}
