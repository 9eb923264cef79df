/** The cards of the scenarios about pre-vote and check-quorum. */
import { deliveries, facts, faults, sends } from "#simulator/kit"
import { type CardSpec, firstFaultOf, lanes, mark, prose, type Recording, spansOf } from "#simulator/run"
import { Elected } from "../../algorithm/facts.ts"
import { Calls, epochOf } from "../../algorithm/messages.ts"
import { slowestWrite } from "./failover.ts"
import { roleLanes } from "./roles-and-logs.ts"

/** A write that takes more milliseconds than this is drawn as an outage. */
const outageMillis = 100

/** The lane of a client's writes. `step` is pinned at the outage. */
const writesLane = (run: Recording, step?: number) => {
  const slow = run.operations(Calls, "write").filter(({ millis }) => millis > outageMillis)
  const [from, to] = [slow[0]?.from, slow.at(-1)?.to]
  if (from === undefined || to === undefined) return [{ from: 0, to: run.end, label: mark("succeed", "ok") }]
  return [
    { from: 0, to: from, label: mark("succeed", "ok") },
    { from, to, label: mark(prose`${to - from} s wait`, "bad", step) },
    { from: to, to: run.end, label: mark("succeed", "ok") },
  ]
}

const epochsOfN3 = sends.map(({ message }, { node }) => (node === "n3" && epochOf(message)) || undefined)
/** The epoch that n3 has reached when it returns. */
const isolatedEpoch = (run: Recording): number => run.last(epochsOfN3, firstFaultOf(run).to).value
const laterEpochsAtN1 = deliveries.filter(({ message }, { node }) => node === "n1" && epochOf(message) > 1)

export const disruptiveFollower: CardSpec = {
  concept: "Pre-vote",
  hook: "a returning replica deposes a healthy primary",
  headings: ["Raise the epoch at once", "Hold a pre-vote first"],
  prefer: "guard=both",
  views: (run, { problem }) => {
    const reached = isolatedEpoch(problem)
    const epochs = run.events(epochsOfN3).map(({ at, value }) => ({
      at,
      value: mark(`${value}`, value > 1 ? "bad" : "dim", value === reached ? 1 : undefined),
    }))
    const roles = roleLanes(run)
    const [deposed] = run.events(laterEpochsAtN1)
    const [first, second, ...later] = roles.n1 ?? []
    if (deposed && first && second) {
      const gap = { from: deposed.at, to: second.from, label: mark("deposed", "bad", 2) }
      roles.n1 = [{ ...first, to: deposed.at }, gap, second, ...later]
    }
    return [
      lanes(
        { title: "the role of each node", from: 0.4, to: 2.4, bands: run.bands("n3 is isolated") },
        { ...roles, "n3's epoch": spansOf(epochs), writes: writesLane(run, 3) },
      ),
    ]
  },
  text: (problem, fix) => {
    const epoch = isolatedEpoch(problem)
    return {
      answer: prose`Yes. Writes stop for ${slowestWrite(problem).millis / 1000} s.`,
      steps: [
        prose`n3 keeps timing out, and reaches epoch ${epoch}.`,
        "n3 returns. Its later epoch deposes n1.",
        "Writes wait for a new election.",
      ],
      why: "A node raises its epoch for every election that it starts, and any later epoch makes a primary step down, even if its sender cannot win.",
      fix: prose`A node first checks whether a majority has lost the primary too. n3 stays in epoch ${fix.last(epochsOfN3).value}, and the slowest write takes ${slowestWrite(fix).millis} ms.`,
      price: "Every real election takes 1 more round trip.",
    }
  },
  read: "Ongaro, Consensus: Bridging Theory and Practice (2014), §9.6",
}

export const oneWayLinks: CardSpec = {
  concept: "Check-quorum",
  hook: "a primary that can send but not receive",
  headings: ["Keep sending heartbeats", "Step down without a majority"],
  prefer: "guard=both",
  views: (run) => {
    const { from, to } = firstFaultOf(run)
    const net = [{ from, to, label: mark("no reply reaches n1", "warn", 1) }]
    const roles = roleLanes(run, { n1: 2 })
    return [
      lanes({ title: "the role of each node", from: 0.2, to: 5.5 }, { net, ...roles, writes: writesLane(run, 3) }),
    ]
  },
  text: (problem, fix) => {
    const { from, to } = firstFaultOf(problem)
    const successor = fix.first(facts(Elected), fix.first(faults).at)
    return {
      answer: prose`No. Writes stop for the whole ${to - from} s.`,
      steps: [
        "The links to n1 fail in one direction.",
        "n1's heartbeats still prevent an election.",
        "n1 receives no reply, so nothing commits.",
      ],
      times: { 1: from, 2: from + 0.7, 3: from + 1.5 },
      why: "n2 and n3 are a healthy majority, but a replica starts an election only when the heartbeats stop.",
      fix: prose`A primary steps down after ${2 * fix.parameter("election")} ms without replies from a majority. ${successor.node} is elected ${successor.at - from} s after the links fail.`,
      price: "Replies that are only slow, for example behind a stalled disk, now cause an election too.",
    }
  },
  read: "Ongaro, Consensus: Bridging Theory and Practice (2014), §6.2",
}
