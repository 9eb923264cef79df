/** Draws the board of the leaderless store: clients, the owners of one key, and the stand-ins that keep hints for them. */
import {
  type Board,
  type BoardCell,
  type BoardRow,
  type BoardSpec,
  type BoardTally,
  type Box,
  bold,
  chip,
  droppable,
  type Flow,
  ifRoom,
  line,
  longOrShort,
  spacer,
  span,
  type TextSpan,
  termsOf,
  textRow,
} from "#simulator/kit"
import { formatValues } from "../invariants/observations.ts"
import { type Call, type CopyState, type Hint, narrateRepairs, ObservedStore, type ReadResult } from "./observed.ts"
import type { Quorum } from "./quorums.ts"

// The box of a client

const succeeded = span("✔", "ok")

/** An update first reads the versions that it replaces. */
const isFirstPhase = (call: Call, quorum: Quorum): boolean => call.kind !== "read" && quorum.kind === "read"

const hasSucceeded = ({ result }: Call): boolean => result !== undefined && result._tag !== "failed"

const isWarning = ([, colour]: TextSpan): boolean => colour === "warn"

/** "writes x", and the client's status if the call is overdue. */
const pendingRow = (call: Call, quorum: Quorum, status: TextSpan): BoardRow => {
  const { kind, key } = quorum
  const action = isFirstPhase(call, quorum)
    ? longOrShort(`reads ${key} to update it`, `reads ${key} first`)
    : `${kind}s ${key}`
  return { left: [span(action)], right: isWarning(status) ? [status] : [] }
}

/** "read x = 2  ✗ stale" */
const readRow = (key: string, { values, isStale, missed }: ReadResult): BoardRow => {
  const read = longOrShort(`read ${formatValues(key, values)}`, formatValues(key, values))
  const flaw = isStale ? "stale" : missed && `misses ${missed.value}`
  if (flaw === undefined) return { left: [bold(read, "plain")], right: [succeeded] }
  return { left: [bold(read, "bad")], right: [span(longOrShort(`✗ ${flaw}`, "✗"), "bad")] }
}

/** "wrote x = 2  ✔", or "write of x failed". A pending call has no such row. */
const resultRow = ({ kind, key, sent, result }: Call): BoardRow | undefined => {
  if (result === undefined) return undefined
  if (result._tag === "read") return readRow(key, result)
  if (result._tag === "failed") {
    const how = sent === undefined ? "failed" : "in doubt"
    return line(bold(longOrShort(`${kind} of ${key} ${how}`, `${kind} ${how}`), "bad"))
  }
  const done = kind === "write" ? longOrShort(`wrote ${sent}`, `${sent}`) : `deleted ${key}`
  return { left: [bold(done, "plain")], right: [succeeded] }
}

/** "quorum: 1 of W = 2" */
const quorumRow = (call: Call, quorum: Quorum): BoardRow => {
  const { kind, members, size } = quorum
  const isMet = members.size >= size
  const count = span(`${members.size} of ${kind === "read" ? "R" : "W"} = ${size}`, isMet ? "ok" : "warn")
  if (!isFirstPhase(call, quorum)) return line(span(ifRoom("quorum: "), "dim"), count)
  return line(span(ifRoom("its read: "), "dim"), !isMet && hasSucceeded(call) ? span("no quorum", "warn") : count)
}

/** "✔n1 ✔n4 ○n2": the nodes that the quorum counts, and then the other owners. */
const responsesRow = (store: ObservedStore, { key, members }: Quorum): BoardRow => {
  const owners = store.ownersOf(key)
  const counted = (node: string): BoardCell => ({ glyph: `✔${node}`, colour: owners.includes(node) ? "ok" : "info" })
  const missing = (node: string): BoardCell => ({ glyph: `○${node}`, colour: "dim" })
  return { cells: [...[...members].map(counted), ...owners.filter((node) => !members.has(node)).map(missing)] }
}

/** "coordinator: n1", or the reason why the call is stale or has not succeeded. */
const coordinatorRow = (store: ObservedStore, client: string, quorum: Quorum): BoardRow => {
  const { key, coordinator, members, size, isWritingBack } = quorum
  const call = store.callOf(client)
  const warning = (long: string, short: string) => textRow(longOrShort(long, short), "warn")

  // Without this, a stale read would stand beside replicas that are all up to date.
  if (call.result?._tag === "read" && call.result.isStale) {
    const repaired = call.staleOwners.find((owner) => members.has(owner) && !store.isBehind(owner, key))
    if (repaired !== undefined) return warning(`${repaired} has caught up since`, `${repaired} was stale`)
  }
  if (!hasSucceeded(call)) {
    if (isWritingBack) return warning(`read repair needs W = ${store.w}`, `repair: W = ${store.w}`)
    if (!store.canServe(coordinator, client)) return warning(`cannot reach ${coordinator}`, `via ${coordinator} ✗`)
  }
  // The quorum is that of the coordinator, whose response may be slow or lost.
  if (call.result === undefined && members.size >= size && isWarning(store.cluster.client(client).status))
    return warning(`no response from ${coordinator} yet`, `awaits ${coordinator}`)
  return textRow(longOrShort(`coordinator: ${coordinator}`, `via ${coordinator}`), "dim")
}

const clientBox = (store: ObservedStore, id: string): Box => {
  const quorum = store.quorums.get(id)
  // The blank rows keep the box at its later height.
  if (quorum === undefined) return { id, rows: [textRow("no call yet", "dim"), {}, droppable(1, {}), droppable(2, {})] }
  const call = store.callOf(id)
  const rows = [
    resultRow(call) ?? pendingRow(call, quorum, store.cluster.client(id).status),
    quorumRow(call, quorum),
    droppable(1, responsesRow(store, quorum)),
    droppable(2, coordinatorRow(store, id, quorum)),
  ]
  return { id, rows }
}

// The box of a node

/** The row of a copy and the tally use the same words. */
const copyStates = {
  current: { label: longOrShort("up to date", "current"), colour: "ok", isOptional: false },
  ahead: { label: longOrShort("unacknowledged", "new"), colour: "info", isOptional: true },
  away: { label: longOrShort("unreachable", "away"), colour: "warn", isOptional: true },
  stale: { label: "stale", colour: "warn", isOptional: false },
} as const satisfies Record<CopyState, unknown>

/** "x = 2  up to date" */
const copyRow = (store: ObservedStore, owner: string, key: string): BoardRow => {
  const state = store.stateOf(owner, key)
  const { label, colour } = copyStates[state]
  return {
    left: [chip(` ${formatValues(key, store.valuesOn(owner, key))} `, colour)],
    right: [span(label, colour)],
    isPinned: state === "stale",
  }
}

/** "x = 2  hint for n1" */
const hintRow = (store: ObservedStore, { holder, owner, key }: Hint): BoardRow => ({
  left: [chip(` ${formatValues(key, store.valuesOn(holder, key, owner))} `, "info")],
  right: [span(longOrShort(`hint for ${owner}`, `for ${owner}`), "info")],
  isPinned: true,
})

/** "suspects n1 n2" */
const suspectsRow = (store: ObservedStore, node: string): BoardRow => {
  const suspects = [...(store.suspects.get(node) ?? [])].sort()
  if (suspects.length === 0) return textRow(ifRoom("suspects no node"), "dim")
  return line(span("suspects ", "dim"), span(suspects.join(" "), "warn"))
}

const nodeBox = (store: ObservedStore, id: string): Box => {
  const owned = store.keys.filter((key) => store.ownersOf(key).includes(id))
  const list = [
    ...owned.map((key) => copyRow(store, id, key)),
    ...store.hintsOn(id).map((hint) => hintRow(store, hint)),
  ]
  if (list.length === 0) list.push(textRow("no hints", "dim"))
  if (store.cluster.isUp(id)) list.push(droppable(1, suspectsRow(store, id)))
  return { id, note: owned.length > 0 ? `owns ${owned[0]}` : "stand-in", rows: [spacer, { list, lines: 4 }] }
}

// The whole board

/** "3 replicas of x = 2 up to date + 1 stale" */
const tally = (store: ObservedStore): BoardTally => {
  const states = store.keys.flatMap((key) => store.ownersOf(key).map((owner) => store.stateOf(owner, key)))
  return { of: longOrShort(`replicas of ${store.keys.join(" and ")}`, "replicas"), terms: termsOf(states, copyStates) }
}

const draw = (store: ObservedStore): Board => {
  const { n, r, w } = store
  const [key] = store.keys
  return {
    tally: tally(store),
    columns: [
      {
        title: longOrShort(`Clients: R = ${r}, W = ${w}`, `R = ${r}, W = ${w}`),
        weight: 27,
        boxes: store.cluster.nodes("client").map((id) => clientBox(store, id)),
      },
      {
        title: `The N = ${n} owners of ${key}`,
        weight: 36,
        boxes: store.ownersOf(key).map((id) => nodeBox(store, id)),
      },
      {
        title: longOrShort(`Stand-ins for ${key}, next on the ring`, `Stand-ins for ${key}`),
        weight: 34,
        boxes: store.standInsOf(key).map((id) => nodeBox(store, id)),
      },
    ],
  }
}

/** Reads, writes and hints are drawn as dots on the wires. */
const flow: Flow = ({ _tag }) => {
  if (_tag === "read" || _tag === "fetch") return {}
  if (_tag === "write" || _tag === "store") return { colour: "accent" }
  return _tag === "hint" ? { colour: "info" } : undefined
}

export const board: BoardSpec = (watch) => {
  const store = new ObservedStore(watch)
  narrateRepairs(watch)
  return { crossing: 120, flow, draw: () => draw(store) }
}
