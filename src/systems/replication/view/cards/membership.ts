/** The cards of the scenarios about membership change. */
import { facts, faults } from "#simulator/kit"
import {
  type CardSpec,
  firstFaultOf,
  lanes,
  logs,
  mark,
  prose,
  type Recording,
  required,
  spansOf,
} from "#simulator/run"
import { membersIn } from "../../algorithm/config.ts"
import { Appended, Elected, type EntryId, Truncated } from "../../algorithm/facts.ts"
import { AllCalls, Calls } from "../../algorithm/messages.ts"
import { majorityOf } from "../../algorithm/raft.ts"
import { entry, logsAt, replicasOf, roleLanes } from "./roles-and-logs.ts"

/** Formats members by their numbers, as "{1,2,4}". */
const formatMembers = (members: readonly string[]): string => `{${members.join().replaceAll("n", "")}}`

/** A configuration is shown by its members, and the no-op entry of an epoch by that epoch. */
const labelOf = ({ request, epoch }: EntryId): string => {
  const members = membersIn(request)
  if (members) return formatMembers(members)
  return request ? "write" : `epoch ${epoch}`
}

const configurationsOfN1 = facts(Appended).map(({ request }, { node }) =>
  node === "n1" ? membersIn(request) : undefined,
)

const lastWrite = (run: Recording) => run.operations(Calls, "write").at(-1)

/** The logs of some nodes at a time, after their common entries. Each role says which majority the node needs. */
const divergedLogs = (run: Recording, time: number, order: readonly string[], steps: Record<string, number>) => {
  const [observed, write] = [logsAt(run, time), lastWrite(run)]
  const isAcknowledged = write?.outcome._tag === "ok" && write.to <= time
  const rows = order.map((name, nth) => {
    const log = observed.of(name).entries()
    const members = log.flatMap(({ request }) => [membersIn(request)]).findLast(Boolean) ?? replicasOf(run)
    const cell = (each: EntryId) =>
      each.request === write?.id && isAcknowledged
        ? entry("acked", "bad")
        : entry(labelOf(each), each.request ? "plain" : "dim", each.request !== write?.id)
    return {
      name,
      role: mark(`needs ${majorityOf(members.length)} of ${formatMembers(members)}`, "plain", steps[name]),
      isCutBelow: nth === 1,
      entries: log.map(cell),
    }
  })
  const title = "the logs on both sides of the partition"
  return logs({ title, first: 3, columns: 3, legend: ["in the log", "write without an ack"] }, rows)
}

export const twoMajorities: CardSpec = {
  concept: "Membership change",
  hook: "the old and the new majority do not overlap",
  headings: ["Switch all members at once", "Change 1 member at a time"],
  prefer: "change=one-at-a-time",
  views: (run) => [divergedLogs(run, firstFaultOf(run).to - 0.01, replicasOf(run), { n1: 1, n2: 2, n4: 3 })],
  text: (problem) => ({
    answer: "No. An acknowledged write is lost.",
    steps: [
      "n1 makes n1, n2 and n3 the only members.",
      "n1 and n2 are 2 of 3, and acknowledge a write.",
      `The others are 3 of 5, and elect ${problem.last(facts(Elected)).node} without it.`,
    ],
    times: {
      1: problem.last(configurationsOfN1, problem.last(facts(Elected)).at).at,
      2: required(lastWrite(problem), "write").to,
    },
    why: "Nodes learn of a change at different times. Until all have, a majority of the old members and one of the new need not overlap.",
    fix: "Remove 1 node first. 3 of 4 always overlaps 3 of 5, so n1 and n2 alone cannot commit, and acknowledge nothing.",
    price: "Each added or removed node needs its own entry, and a majority to commit it.",
  }),
  read: "Ongaro, Consensus: Bridging Theory and Practice (2014), §4.1",
}

export const competingChanges: CardSpec = {
  concept: "Membership change",
  hook: "the bug that was found in Raft in 2015",
  headings: ["Change right after the election", "Commit an entry first"],
  prefer: "change=one-at-a-time",
  views: (run, { problem }) => {
    const time = problem.first(facts(Truncated)).at - 0.001
    return [divergedLogs(run, time, ["n1", "n3", "n2", "n4"], { n1: 1, n2: 2, n3: 3 })]
  },
  text: (problem) => ({
    answer: "No. An acknowledged write is lost.",
    steps: [
      "n1 removes n4, but is partitioned at once.",
      "n2 is elected, removes n1, and acks with n4.",
      "n3 elects n1 again, without that write.",
    ],
    times: {
      1: problem.first(configurationsOfN1, problem.first(faults).at).at,
      2: problem.last(facts(Elected)).at - 0.01,
    },
    why: "Each change differs by 1 node from {1,2,3,4}, but they differ by 2 from each other, so their majorities need not overlap.",
    fix: "n2 first commits an entry on 3 of the 4 old members. That would stop n1 from winning. Here n2 reaches only n4, so it changes and acknowledges nothing.",
    price: "After an election, a change waits for 1 round of replication.",
  }),
  read: "Ongaro, bug in single-server membership changes (raft-dev mailing list, 2015)",
}

const membershipFrame = { from: 0.3, to: 3.6 }

export const membership: CardSpec = {
  concept: "Membership change",
  hook: "replacing a failed node",
  headings: ["Which nodes are up", "Which nodes are members"],
  views: (run) => {
    const changes = run.events(configurationsOfN1)
    const { n1 = [], n2 = [], n3 = [], n4 = [] } = roleLanes(run)
    const pinned = (spans: typeof n1, step: number) =>
      spans.map((span, nth) => (nth === 1 ? { ...span, label: mark("down", "warn", step) } : span))
    const operator = [{ from: changes[1]?.at ?? 0, label: mark("replaces n3", "info", 2) }]
    return [
      lanes(
        { title: "the role of each node", ...membershipFrame },
        { n1, n2: pinned(n2, 3), n3: pinned(n3, 1), n4, operator },
      ),
    ]
  },
  otherViews: (run) => {
    const changes = run.events(configurationsOfN1)
    const laneOf = (node: string) =>
      spansOf(
        changes.map(({ at, value }) => ({
          at,
          value: value.includes(node) ? mark("member", "ok") : mark("learner", "dim"),
        })),
      )
    const members = Object.fromEntries(replicasOf(run).map((node) => [node, laneOf(node)]))
    return [lanes({ title: "the configuration in the primary's log", ...membershipFrame }, members)]
  },
  text: (run) => {
    const writes = run.operations(Calls, "write").filter(({ from }) => from > run.last(faults).at)
    const succeeded = writes.filter(({ outcome }) => outcome._tag === "ok")
    return {
      answer: prose`Yes: ${succeeded.length} of ${writes.length} later writes succeed.`,
      steps: [
        "n3 fails. One more failure would stop writes.",
        "The operator replaces n3 with the spare n4.",
        "n2 fails, and n1 and n4 are still a majority.",
      ],
      why: "A majority is counted among the members. A failed node counts against it until it is removed.",
      fix: "The primary adds n4, waits until that entry is committed, and then removes n3. As a learner, n4 has the log already.",
      price: prose`The replacement takes 2 entries and ${run.operations(AllCalls, "change-members").at(-1)?.millis ?? 0} ms, and needs a majority.`,
    }
  },
  read: "Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 4",
}
