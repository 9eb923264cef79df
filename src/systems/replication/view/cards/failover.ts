/** The cards about failovers, and the acknowledged writes that they can lose. */
import { facts, faults } from "#simulator/kit"
import { type CardSpec, firstFaultOf, lanes, logs, mark, prose, type Recording, required } from "#simulator/run"
import { Elected, type EntryId, Truncated } from "../../algorithm/facts.ts"
import { Calls } from "../../algorithm/messages.ts"
import { majorityOf } from "../../algorithm/raft.ts"
import { entry, logsAt, replicasOf, roleChanges, roleLanes } from "./roles-and-logs.ts"

const acknowledgedWrites = (run: Recording) =>
  run.operations(Calls, "write").filter(({ outcome }) => outcome._tag === "ok")

/** The primary at the first fault, the next election, and the acknowledged writes that its winner lacks. */
const failoverOf = (run: Recording) => {
  const fault = run.first(faults)
  const election = run.first(facts(Elected), fault.at)
  const observed = logsAt(run, election.at)
  const acknowledged = acknowledgedWrites(run).flatMap(({ id, to }) => (to <= election.at ? id : []))
  const lost = acknowledged.filter((id) => observed.of(election.node).lsnOf(id) === 0)
  return { fault, old: run.last(facts(Elected), fault.at).node, election, observed, acknowledged, lost }
}

/** The logs at the election, from the last write that the new primary has, and below them the fate of each write. */
const logsAtFailover = (run: Recording, cutBelow?: string) => {
  const { old, election, observed, acknowledged, lost } = failoverOf(run)
  // The no-op entries of earlier epochs keep their places, so that a write has the same index as on the board.
  const writesOf = (node: string) =>
    observed
      .of(node)
      .entries()
      .flatMap(({ request, epoch }) => request || (epoch < election.value.epoch ? `e${epoch}` : []))
  const [first, columns] = [Math.max(1, writesOf(election.node).length), 5]
  const roles = { [old]: mark("old primary", "plain", 1), [election.node]: mark("new primary", "plain", 2) }
  const rows = replicasOf(run).map((name) => ({
    name,
    role: roles[name] ?? mark("replica", "dim"),
    isCutBelow: name === cutBelow,
    entries: writesOf(name).map((id) => entry(id, lost.includes(id) ? "bad" : "plain", acknowledged.includes(id))),
  }))
  const fates = writesOf(old).map((id) => {
    if (!acknowledged.includes(id)) return entry("no ack", "dim", false)
    return lost.includes(id) ? entry("lost", "bad") : entry("kept", "ok")
  })
  const more = lost.length >= columns ? ` (${columns - 1} of ${lost.length} lost writes)` : ""
  return logs(
    {
      title: `logs of writes at the election${more}`,
      first,
      columns,
      legend: ["acknowledged", "not acknowledged"],
    },
    [...rows, { name: "", role: mark("outcome", "plain", 3), entries: fates }],
  )
}

export const lostWrite: CardSpec = {
  concept: "Asynchronous replication",
  hook: "failover loses acknowledged writes",
  headings: ["Acknowledge after 1 disk", "Acknowledge after a quorum"],
  faults: "crash:n1@2s+3s",
  views: (run, { problem }) => {
    const from = Math.max(0, Math.floor(problem.first(faults).at - 0.5))
    // A split vote is too short for its labels, so a candidate counts as a replica.
    const changes = roleChanges(run).filter(({ value }) => typeof value === "string" || value.label !== "candidate")
    return [
      logsAtFailover(run),
      lanes({ title: "the role of each node", from, to: from + 3 }, roleLanes(run, {}, changes)),
    ]
  },
  text: (problem, fix) => {
    const { fault, old, election, lost, acknowledged } = failoverOf(problem)
    if (lost.length === 0) throw new Error("The first failover loses no write.")
    return {
      answer: prose`Yes. The failover loses ${lost.length} of ${acknowledged.length} acknowledged writes.`,
      steps: [
        prose`${old} acknowledges ${acknowledged.length} writes, and crashes.`,
        prose`${election.node} becomes primary with only ${acknowledged.length - lost.length} of them.`,
        `The failover discards ${lost.join(", ")}.`,
      ],
      times: { 1: fault.at, 2: election.at },
      why: prose`Replicas lag by ${problem.parameter("lag")} ms, so the newest acknowledged writes are only on the primary's disk.`,
      fix: prose`Acknowledge a write once a quorum (a majority) has it, and elect by quorum. The failover loses ${failoverOf(fix).lost.length} acknowledged writes.`,
      price: prose`A write takes ${fix.metric("write p50")} ms instead of ${problem.metric("write p50")} ms (p50).`,
    }
  },
  read: "Kleppmann, Designing Data-Intensive Applications (2017), chapter 5",
}

export const twoOfFive: CardSpec = {
  concept: "Quorum intersection",
  hook: "2 of 5 is not a majority",
  headings: ["Acknowledge after 2 copies", "Acknowledge after a majority"],
  views: (run) => [logsAtFailover(run, "n2")],
  text: (problem, fix) => {
    const [{ election, lost }, nodes] = [failoverOf(problem), problem.parameter("nodes")]
    // The old primary continues to acknowledge writes after the election.
    const finalLog = logsAt(problem, problem.end).of(election.node)
    const total = acknowledgedWrites(problem).filter(({ id }) => finalLog.lsnOf(id) === 0).length
    return {
      answer: prose`No: ${total} acknowledged writes are lost.`,
      steps: [
        prose`n1 acknowledges ${lost.length} writes that only n2 copies.`,
        prose`The other ${nodes - 2} nodes elect ${election.node}, which has none.`,
        prose`n1 acknowledges ${total - lost.length} more, and later deletes all.`,
      ],
      times: { 1: election.at - 0.01, 2: election.at + 0.01, 3: problem.last(facts(Truncated)).at },
      why: prose`The 2 nodes that store a write and the ${majorityOf(nodes)} that elect a primary need not overlap.`,
      fix: prose`Wait for ${majorityOf(nodes)} of ${nodes} copies. Any two majorities share a node, so the new primary has every acknowledged write.`,
      price: prose`The minority cannot acknowledge: writes stop for ${fix.metric("RTO") / 1000} s instead of ${problem.metric("RTO") / 1000} s.`,
    }
  },
  read: "Gifford, Weighted Voting for Replicated Data (1979)",
}

/** The write that waits for the failover. */
export const slowestWrite = (run: Recording) =>
  run.operations(Calls, "write").reduce((slowest, each) => (each.millis > slowest.millis ? each : slowest))

export const failover: CardSpec = {
  concept: "Leader election",
  hook: "a failover that loses no write",
  headings: ["A short election timeout", "A longer election timeout"],
  change: "election=700",
  views: (run) => {
    const [{ from, to }, { old, election }] = [slowestWrite(run), failoverOf(run)]
    const writes = [
      { from: 0, to: from, label: mark("succeed", "ok") },
      { from, to, label: mark(prose`${run.metric("RTO") / 1000} s wait`, "bad") },
      { from: to, to: run.end, label: mark("succeed", "ok", 3) },
    ]
    return [
      lanes(
        { title: "the role of each node, and the client's writes", from: 0.2, to: 3.6 },
        { ...roleLanes(run, { [old]: 1, [election.node]: 2 }), writes },
      ),
    ]
  },
  text: (problem, fix) => {
    const { fault, old, election } = failoverOf(problem)
    const timeouts = (run: Recording) => prose`${run.parameter("election")} to ${2 * run.parameter("election")} ms`
    return {
      answer: prose`For ${problem.metric("RTO") / 1000} s. The failover loses ${problem.metric("RPO")} acknowledged writes.`,
      steps: [
        `${old} crashes, and its heartbeats stop.`,
        prose`${election.node} times out, and is elected ${(election.at - fault.at) * 1000} ms later.`,
        `The client retries until it reaches ${election.node}.`,
      ],
      times: { 1: fault.at, 2: election.at },
      why: `A replica suspects a crash only after ${timeouts(problem)} without a heartbeat. Only a node with every acknowledged write can win a majority of votes.`,
      fix: `Wait ${timeouts(fix)}. A primary that only pauses briefly is then less likely to be replaced.`,
      price: prose`After a real crash, writes stop for ${fix.metric("RTO") / 1000} s instead of ${problem.metric("RTO") / 1000} s.`,
    }
  },
  read: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), §5.2",
}

/** The logs just before the first partition heals, and the acknowledged writes that n1 no longer has at the end. */
const splitOf = (run: Recording) => {
  const healsAt = Math.min(...run.bands().map(({ to }) => to))
  const acknowledged = acknowledgedWrites(run).flatMap(({ id, to }) => (to < healsAt ? id : []))
  const atEnd = logsAt(run, run.end)
  return {
    observed: logsAt(run, healsAt),
    acknowledged,
    lost: acknowledged.filter((id) => atEnd.of("n1").lsnOf(id) === 0),
  }
}

export const splitBrain: CardSpec = {
  concept: "Split brain",
  hook: "several primaries at once",
  headings: ["A replica promotes itself", "A majority elects the primary"],
  views: (run) => {
    const { observed, acknowledged, lost } = splitOf(run)
    const cell = ({ request, epoch }: EntryId) =>
      request === ""
        ? entry(`epoch ${epoch}`, "dim", false)
        : entry(request, lost.includes(request) ? "bad" : "plain", acknowledged.includes(request))
    const { from, to } = firstFaultOf(run)
    const elected = new Set(run.events(facts(Elected)).flatMap(({ node, at }) => (at > from && at < to ? node : [])))
    const steps: Readonly<Record<string, number>> = { n3: 1, n2: 2 }
    const roleOf = (name: string) => {
      if (name === "n1") return mark("old primary", "plain", 3)
      return elected.has(name) ? mark("new primary", "bad", steps[name]) : "candidate"
    }
    const rows = replicasOf(run).map((name, nth) => ({
      name,
      role: roleOf(name),
      isCutBelow: nth < 2,
      entries: observed.of(name).entries().map(cell),
    }))
    // The view starts at the last entry that all nodes have.
    const first = observed.of("n3").commonLength(observed.of("n1"))
    const roles = roleLanes(run, steps)
    return [
      logs({ title: "the logs during the partition", first, legend: ["acknowledged", "not acknowledged"] }, rows),
      lanes({ title: "the role that each node believes it has", from: 0.6, to: 3.4 }, roles),
    ]
  },
  text: (problem, fix) => {
    const { lost } = splitOf(problem)
    const [, third, second] = problem.events(facts(Elected))
    return {
      answer: prose`Three, and they lose ${lost.length} acknowledged writes.`,
      steps: [
        `n3 promotes itself without ${lost.join(", ")}.`,
        "n2 promotes itself in the same epoch.",
        "n1 reaches n3 first, and deletes those writes.",
      ],
      times: {
        1: required(third, "second election").at,
        2: required(second, "third election").at,
        3: problem.first(facts(Truncated)).at,
      },
      why: "A partition looks like a crash. Without a vote, any replica can take over, even with an outdated log, or in the epoch (Raft's term) of another.",
      fix: prose`A candidate needs 2 of 3 votes. Each node votes once per epoch, and never for an older log. The failover loses ${splitOf(fix).lost.length} writes.`,
      price: "No election succeeds until 2 nodes can reach each other.",
    }
  },
  read: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), §5.2",
}
