/** The explanation cards of the `dynamo` scenarios. */
import { type Events, facts, faults, responses, sentRequests, stored, successes } from "#simulator/kit"
import {
  type CardSpec,
  type Label,
  lanes,
  mark,
  prose,
  type Recording,
  type Sample,
  sequence,
  spansOf,
} from "#simulator/run"
import { timing } from "../algorithm/config.ts"
import { preferenceLists } from "../algorithm/dynamo.ts"
import { Repaired } from "../algorithm/facts.ts"
import { Calls, HintsFile, NodeRpcs, RowsFile } from "../algorithm/messages.ts"
import { type Row, valuesOf } from "../algorithm/versions.ts"
import { isPending } from "../extensions/hinted-handoff.ts"
import { root } from "../extensions/merkle-tree.ts"
import { formatValues } from "../invariants/observations.ts"

/** The owners of the key x, and then its stand-ins, on a ring of this many nodes. */
export const preferenceListOfX = (nodes: number) =>
  preferenceLists(Array.from({ length: nodes }, (_, nth) => `n${nth + 1}`))("x") as readonly [
    string,
    string,
    string,
    ...string[],
  ]

const replicasOf = (run: Recording) => preferenceListOfX(run.parameter("nodes"))

const formatX = (row: Row): string => formatValues("x", valuesOf(row))

const lastOf = <A>(all: readonly A[]): A => all.reduce((_, each) => each)

/** The successful reads of a run, with their results. */
const readsOf = (run: Recording) =>
  run
    .operations(Calls, "get")
    .flatMap((read) => (read.outcome._tag === "ok" ? { ...read, values: read.outcome.value } : []))

const firstRead = (run: Recording) => readsOf(run).reduce((first) => first)

/** A state that lasts for fewer seconds is too short to draw. */
const shortestSpan = 0.05

/** What each node has of x on its disk over time, as a row or as a hint. */
const diskLanes = (run: Recording, label: (row: Row | null, change: { node: string; at: number }) => Label | null) => {
  const rows = run.events(stored(RowsFile))
  const hints = run.events(stored(HintsFile))
  const changesOf = (name: string): readonly Sample<Label | null>[] => [
    ...rows.flatMap(({ node, at, value }) => (node === name ? { at, value: label(value.value, { node, at }) } : [])),
    ...hints.flatMap(({ node, at, value: { value: hint } }) =>
      node === name ? { at, value: isPending(hint) ? mark(`hint: ${formatX(hint.row)}`, "info") : null } : [],
    ),
  ]
  return Object.fromEntries(
    replicasOf(run).map((name) => [
      name,
      spansOf(changesOf(name)).filter(({ from, to = from }) => to - from > shortestSpan),
    ]),
  )
}

/** A note whenever a node stores a row. */
const diskNotes: Events<Label> = stored(RowsFile).map(({ value }) =>
  value === null ? undefined : mark(`has ${formatX(value)}`, "dim"),
)

const writeRequests = (step?: number): Events<Label> =>
  sentRequests(NodeRpcs, "write").map(({ request }) => mark(`write x = ${request.value}`, "plain", step))

/** The rows that replicas return to the coordinator of a client's read. */
const fetchedRows = (run: Recording): Events<Label> => {
  const reads = readsOf(run).map(({ id }) => id)
  return responses(NodeRpcs, "fetch").map((reply, { operation }) =>
    reply.isOk && reads.includes(operation) ? mark(formatX(reply.response), "dim") : undefined,
  )
}

/** The result of each read of a client, as its coordinator sends it. */
const readResults = (run: Recording, label: (values: readonly number[], nth: number) => Label): Events<Label> => {
  const reads = readsOf(run).map(({ id }) => id)
  return responses(NodeRpcs, "read").map((reply, { operation }) =>
    reply.isOk && reads.includes(operation) ? label(valuesOf(reply.response), reads.indexOf(operation)) : undefined,
  )
}

const acknowledgements = (step?: number): Events<Label> =>
  responses(NodeRpcs, "write").map(({ isOk }) => (isOk ? mark("acknowledged", "ok", step) : undefined))

export const staleRead: CardSpec = {
  concept: "Quorum intersection",
  hook: "R + W ≤ N allows stale reads",
  headings: ["R + W ≤ N", "R + W > N"],
  views: (run) => {
    const [a, b, c] = replicasOf(run)
    const actors = { c2: "writer", [a]: "replica", [b]: "replica", [c]: "replica", c1: "reader" }
    const frame = { actors, from: run.first(faults).at, to: firstRead(run).to, bands: run.bands(`${a} → ${c} is slow`) }
    const result = (values: readonly number[]) =>
      mark(`read: ${formatValues("x", values)}`, values.includes(2) ? "ok" : "bad", 2)
    return [
      sequence(run, frame, writeRequests(), diskNotes, acknowledgements(1), fetchedRows(run), readResults(run, result)),
    ]
  },
  text: (problem, fix) => {
    const [a, , c] = replicasOf(problem)
    const sum = (run: Recording) => prose`${run.parameter("r")} + ${run.parameter("w")}`
    const write = (run: Recording) => lastOf(run.operations(Calls, "put")).millis
    const stale = formatValues("x", firstRead(problem).values)
    return {
      answer: `No. It returns ${stale} after x = 2 was acknowledged.`,
      steps: [`${a} acknowledges x = 2 from its own disk.`, `${c} responds from its own disk: ${stale}.`],
      why: prose`R + W ≤ N (${sum(problem)} ≤ ${problem.parameter("n")}), so the replicas that a read waits for need not include any that the write waited for.`,
      fix: prose`Choose R + W > N (${sum(fix)} > ${fix.parameter("n")}). Every read quorum then shares a replica with every write quorum, and the newer version wins.`,
      price: prose`The write takes ${write(fix)} ms instead of ${write(problem)} ms, and a request fails if ${fix.parameter("n") - fix.parameter("w") + 1} replicas are down.`,
    }
  },
  read: "Gifford, Weighted Voting for Replicated Data (1979)",
}

export const notLinearizable: CardSpec = {
  concept: "Linearizability",
  hook: "quorums alone let reads go back in time",
  headings: ["Respond, then repair", "Repair, then respond"],
  views: (run) => {
    const [a, b, c] = replicasOf(run)
    const actors = { c2: "writer", [a]: "replica", [c]: "replica", [b]: "replica", c1: "reader" }
    const bands = run.bands(({ kind }) => (kind === "stall" ? `${c}'s disk is slow` : `${a} cannot reach ${b}`))
    const frame = { actors, from: run.first(faults).at, to: lastOf(readsOf(run)).to, bands }
    const result = (values: readonly number[], nth: number) =>
      mark(`read: ${formatValues("x", values)}`, values.includes(2) ? "ok" : "bad", nth + 2)
    return [sequence(run, frame, writeRequests(1), diskNotes, fetchedRows(run), readResults(run, result))]
  },
  text: (problem, fix) => {
    const [a, b, c] = replicasOf(problem)
    const [before, after] = readsOf(problem).map(({ values }) => formatValues("x", values))
    return {
      answer: `Yes: ${before}, and then ${after}.`,
      steps: [
        `x = 2 is in progress, and only ${a} has it.`,
        `A read of ${a} and ${c} returns ${before}.`,
        `The next read, of ${b} and ${c}, returns ${after}.`,
      ],
      times: { 1: firstRead(problem).from },
      why: "R + W > N protects only a write that has reached W replicas. Until then, one read quorum can include it and the next can miss it.",
      fix: "A read writes its result back to W replicas before it responds (ABD). Reads and writes are then linearizable. That covers neither deletes nor compare-and-set.",
      price: prose`The first read takes ${firstRead(fix).millis} ms instead of ${firstRead(problem).millis} ms, and fails without W replicas.`,
    }
  },
  read: "Attiya, Bar-Noy and Dolev, Sharing Memory Robustly in Message-Passing Systems (1995)",
}

const byValue = (row: Row | null): Label | null => row && mark(formatX(row), valuesOf(row).includes(2) ? "ok" : "dim")

export const sloppyQuorum: CardSpec = {
  concept: "Sloppy quorum",
  hook: "available in a partition, but stale",
  headings: ["Stand-ins count in a quorum", "Only owners count in a quorum"],
  views: (run, { isFix }) => {
    const write = lastOf(run.operations(Calls, "put"))
    const isWritten = write.outcome._tag === "ok"
    const reads = readsOf(run).map(({ from, values }, nth) => {
      const tone = isFix || values.includes(2) ? "ok" : "bad"
      return { from, label: mark(formatValues("x", values), tone, nth + 2) }
    })
    const frame = {
      title: "x on each disk, and the clients' results",
      to: run.recoveryAt + 1,
      bands: run.bands("partition"),
    }
    const outcome = isWritten
      ? { label: mark("x = 2 acknowledged", "ok", 1) }
      : { to: write.to, label: mark("fails", "warn") }
    const [a, b, c, ...standIns] = replicasOf(run)
    const disks = diskLanes(run, byValue)
    const lanesOf = (nodes: readonly string[]) =>
      Object.fromEntries(
        nodes.map((node) => [`${node} ${standIns.includes(node) ? "stand-in" : "owner"}`, disks[node] ?? []]),
      )
    return [
      lanes(frame, { writer: [{ from: write.from, ...outcome }], ...lanesOf([a, ...standIns, b, c]), reader: reads }),
    ]
  },
  text: (problem, fix) => {
    const [a, b, c, ...standIns] = replicasOf(problem)
    const stale = formatValues("x", firstRead(problem).values)
    return {
      answer: `Stale data: ${stale}, after x = 2 was acknowledged.`,
      steps: [
        `x = 2 goes to ${a} and the stand-ins ${standIns.join(", ")}.`,
        `Across the partition, ${b} and ${c} return ${stale}.`,
        "After the partition, hints deliver x = 2.",
      ],
      why: "A write quorum with stand-ins need not share a node with a read quorum of owners, although R + W > N.",
      fix: "Count only the N owners (a strict quorum). The side with 1 owner cannot acknowledge the write, so no read is stale.",
      price: prose`That side is unavailable during the partition: the write fails after ${lastOf(fix.operations(Calls, "put")).millis / 1000} s.`,
    }
  },
  read: "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store (2007), §4.6",
}

export const lastWriteWins: CardSpec = {
  concept: "Last write wins",
  hook: "a concurrent write is silently lost",
  headings: ["Keep the later timestamp", "Keep both as siblings"],
  views: (run) => {
    const [a, b, c] = replicasOf(run)
    const actors = { c1: "client", [a]: "replica", [c]: "replica", [b]: "replica", c2: "client" }
    const result = (values: readonly number[]) =>
      mark(`read: ${formatValues("x", values)}`, values.length > 1 ? "ok" : "bad", 3)
    return [sequence(run, { actors }, writeRequests(1), diskNotes, acknowledgements(2), readResults(run, result))]
  },
  text: (problem, fix) => {
    const { values } = firstRead(problem)
    const written = problem.events(successes(Calls, "put")).map(({ value }) => value.response)
    const lost = formatValues(
      "x",
      written.filter((value) => !values.includes(value)),
    )
    return {
      answer: `No. Both are acknowledged, and ${lost} is lost.`,
      steps: [
        "c1 and c2 write x without seeing each other.",
        "Both writes are acknowledged.",
        `Every replica keeps only ${formatValues("x", values)}.`,
      ],
      why: "A timestamp cannot show whether a write has seen another. The later one replaces a value that no client has read, such as an item in a cart.",
      fix: `Version vectors detect concurrent writes, and keep both as siblings. The read returns ${formatValues("x", firstRead(fix).values)}.`,
      price: "The application must merge siblings, and must read a key before it writes it.",
    }
  },
  read: "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store (2007), §4.4",
}

export const resurrection: CardSpec = {
  concept: "Tombstones",
  hook: "a deleted value returns",
  headings: ["Forget it after a timeout", "Fold it into a version vector"],
  views: (run) => {
    const deletedAt = run.first(successes(Calls, "delete")).at
    const [a, , c] = replicasOf(run)
    const label = (row: Row | null, { node, at }: { node: string; at: number }): Label => {
      const step = (number: number) => (node === a ? number : undefined)
      if (row === null)
        return run.uses("tombstones=horizon") ? mark("known deleted", "ok") : mark("forgotten", "plain", step(2))
      if (row.siblings.length === 0) return mark("tombstone", "info", step(1))
      return at > deletedAt && node !== c ? mark(formatX(row), "bad", step(3)) : mark(formatX(row), "dim")
    }
    const reads = readsOf(run).map(({ from, values }) => ({
      from,
      label: mark(formatValues("x", values), values.length === 0 ? "ok" : "bad"),
    }))
    const frame = { title: "x on each disk, and the reads", to: run.recoveryAt, bands: run.bands(`${c} is down`) }
    return [lanes(frame, { ...diskLanes(run, label), reads })]
  },
  text: (problem) => {
    const [a, b, c] = replicasOf(problem)
    const zombie = formatValues("x", lastOf(readsOf(problem)).values)
    return {
      answer: `No. A later read returns ${zombie} again.`,
      steps: [
        `${a} and ${b} replace x by a tombstone.`,
        prose`They forget x after a grace period of ${timing.grace} ms.`,
        `Anti-entropy copies ${zombie} back from ${c}.`,
      ],
      why: `Without the tombstone, ${a} cannot distinguish a value that was deleted from one that it has never received.`,
      fix: `Before it drops a tombstone, a node records which writes it has seen (its horizon). A missing write below the horizon was deleted, so ${c} deletes x too.`,
      price: "A tombstone stays until anti-entropy has reached every node that wrote the key.",
    }
  },
  read: "Gonçalves et al., Concise Server-Wide Causality Management for Eventually Consistent Data Stores (2015)",
}

/** The round of anti-entropy that repairs the stale key, with the number of hashes in each of its exchanges. */
const repairOf = (run: Recording) => {
  const repair = run.first(facts(Repaired), run.first(faults).at)
  const exchanges = responses(NodeRpcs, "compare", "pull").filter(
    ({ from }, { node }) => from === repair.node && node === repair.value.from,
  )
  const roots = exchanges.filter((each) => each._tag === "compare" && each.request.positions.includes(root))
  const from = run.last(roots, repair.at).at
  const hashes = run
    .events(exchanges)
    .filter(({ at }) => at >= from && at <= repair.at)
    .map(({ value }) => (value._tag === "compare" ? value.request.positions : Object.keys(value.request.hashes)).length)
  const total = hashes.reduce((sum, each) => sum + each, 0)
  return { stale: repair.node, peer: repair.value.from, from, to: repair.at, exchanges, hashes, total }
}

export const merkleRepair: CardSpec = {
  concept: "Merkle trees",
  hook: "find 1 stale key among 1,000",
  headings: ["Descend into the hashes that differ", "Compare the hash of every key"],
  change: "anti-entropy=all-keys",
  views: (run) => {
    const { stale, peer, from, to, exchanges } = repairOf(run)
    const replies = exchanges.map((each) => {
      if (each._tag === "pull") return mark("the row of x", "ok", 3)
      const { positions } = each.request
      return positions.includes(root)
        ? mark("root hash: differs", "plain", 1)
        : mark(`${positions.length} child hashes: 1 differs`, "plain", 2)
    })
    const pulls = sentRequests(NodeRpcs, "pull").map(({ request }, { node }) => {
      const keys = Object.keys(request.hashes).length
      return node === stale ? mark(prose`the hashes of ${keys} keys`, keys > 100 ? "bad" : "plain") : undefined
    })
    const actors = { [stale]: "stale replica", [peer]: "current replica" }
    return [sequence(run, { actors, from, to: to + 0.001 }, replies, pulls, diskNotes)]
  },
  text: (problem, fix) => {
    const [tree, flat] = [repairOf(problem), repairOf(fix)]
    return {
      answer: prose`It compares ${tree.total} hashes, in ${tree.hashes.length} round trips.`,
      steps: [
        `The root hashes of ${tree.stale} and ${tree.peer} differ.`,
        prose`${tree.stale} follows the difference down ${tree.hashes.length - 2} levels.`,
        prose`Of the ${lastOf(tree.hashes)} keys in that leaf, it pulls 1.`,
      ],
      why: "Each hash covers all keys below it, so one equal hash rules out a whole subtree. Each level leaves only a fraction of the keys to check.",
      fix: prose`If the root hashes differ, send the hash of every key. The repair then takes only ${flat.hashes.length} round trips.`,
      price: prose`The replicas exchange ${flat.total} hashes instead of ${tree.total}, to repair the same key.`,
    }
  },
  read: "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store (2007), §4.7",
}
