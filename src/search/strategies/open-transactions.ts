/**
 * Faults that aim between the statements of SQL transactions, and between Redis commands. Such a window is open for a few milliseconds,
 * so a fault at a random time almost never falls inside one. These strategies therefore follow the requests on each connection.
 */

import { type Entry, Kind, type Prng } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import { type Run, targetsOf } from "#simulator/run"
import type { Fault, OutgoingMessage } from "#simulator/world"
import type { RunningStrategy } from "./running-strategy.ts"
import { isTcpResponse } from "./trace-analysis.ts"

const begins = /(?:^|; )(?:begin|start transaction)\b/i
const ends = /(?:^|; )(?:commit|end|abort|rollback(?! to))\b[^;]*$/i
const writes = /^(?:with\b.*[()] ?)?(?:insert|update|delete|merge)\b/i
const reads = /^(?:select|with)\b/i
const handshake = /^(?:hello|auth|client|info|select|ping)\b/i

/**
 * Where a fault can fall, with its weight in `openTransactions`. A response is the last moment before the client sends its next
 * statement. A single write or read is one outside a transaction. The client of a commit on its way to a replica is that replica.
 * A remote call is a request to another program, such as a payment API, whose effect no transaction can undo.
 */
const places = {
  "before COMMIT": 4,
  "before a statement": 1,
  "before a single write": 0,
  "after COMMIT": 1,
  "after a write": 2,
  "after a statement": 1,
  "after a single read": 1,
  "before a replica": 6,
  "before a command": 3,
  "after a command": 3,
  "after a remote call": 4,
} as const
type Place = keyof typeof places

/** Returns a function that follows the connections to real servers in a trace. For an entry at one of the places, it also returns the two nodes. */
export const followStatements = (run: Run) => {
  const servers = new Map(run.setup.nodes.flatMap(({ id, server }) => (server ? [[id, server]] : [])))
  /** The connections that are in a transaction, or past the handshake of Redis. Both ends use one id, except for a final `'`. */
  const open = new Set<string>()
  /** The latest request on each connection. A response has only its result, which need not show a write. */
  const requests = new Map<string, string>()

  const placeOf = (connection: string, text: string, isResponse: boolean): Place | undefined => {
    if (text.startsWith("WAL up to")) return "before a replica"
    const isOpen = open.has(connection)
    if (!isResponse) requests.set(connection, text)
    if (!isResponse && !isOpen) return writes.test(text) ? "before a single write" : undefined
    if (!isResponse) return ends.test(text) ? "before COMMIT" : "before a statement"
    if (ends.test(text)) return open.delete(connection) ? "after COMMIT" : undefined
    if (begins.test(text)) open.add(connection)
    // A write outside a transaction has committed, too.
    const request = requests.get(connection) ?? ""
    if (writes.test(text) || writes.test(request)) return isOpen ? "after a write" : "after COMMIT"
    if (open.has(connection)) return "after a statement"
    return reads.test(request) ? "after a single read" : undefined
  }

  /** Each command is atomic, so the races are between any two. */
  const placeInRedis = (connection: string, text: string, isResponse: boolean): Place | undefined => {
    if (isResponse) return open.has(connection) ? "after a command" : undefined
    if (text.split("; ").every((command) => handshake.test(command))) return void open.delete(connection)
    open.add(connection)
    return "before a command"
  }

  return ({ kind, node, peer, value }: Entry) => {
    const segment = value as TcpSegment | null
    if (kind !== Kind.send || segment?._tag !== "~bytes") return undefined
    const [from, to] = [run.nodeInfos[node], run.nodeInfos[peer]]
    const isResponse = isTcpResponse(segment)
    const [client, server] = isResponse ? [to, from] : [from, to]
    if (client === undefined || server === undefined) return undefined
    const text = segment.messages?.map(({ head }) => head).join("; ") ?? ""
    const { protocol, evicts } = servers.get(server.id) ?? {}
    const placeInServer = protocol === "redis" ? placeInRedis : placeOf
    const placeElsewhere = isResponse && !client.client ? "after a remote call" : undefined
    const place: Place | undefined = servers.has(server.id)
      ? placeInServer(segment.id.replace(/'$/, ""), text, isResponse)
      : placeElsewhere
    return place && { place, text, client, server, protocol, evicts }
  }
}

/** Returns a function that draws about `times` of a run's events of each kind, however frequent that kind is. */
const drawPerKind = (run: Run, prng: Prng) => {
  const { calmAt } = run.input
  const counts = new Map<string, number>()
  return (kind: string, times: number): boolean => {
    const count = (counts.get(kind) ?? 0) + 1
    counts.set(kind, count)
    // The rate so far predicts how many such events the run has.
    const expected = (count * calmAt) / (run.now + calmAt / 8)
    return times > 0 && prng.chance(Math.min(0.4, times / expected))
  }
}

/** The fault that delays a message, if `delay` is not 0. No data is still delayed in the recovery phase. */
export const delayed = (run: Run, { from, to, key }: OutgoingMessage, delay: number) =>
  delay === 0
    ? undefined
    : ({ kind: "late", target: `${from}->${to}#${key}`, value: Math.min(delay, run.input.calmAt - run.now) } as const)

const actions = ["delay", "delay", "delay", "pause", "pause", "reset", "crash client", "crash server"] as const

/**
 * Holds a transaction open, pauses or crashes its client, or loses the response to its COMMIT. With the protocol of Redis, it does the
 * same around single commands, and also evicts keys there.
 */
export const openTransactions = (run: Run, prng: Prng, protocol?: "redis"): RunningStrategy => {
  const { calmAt } = run.input
  const [follow, isDrawn] = [followStatements(run), drawPerKind(run, prng)]
  // Each run uses a few kinds of faults, at one scale of time.
  const chosen = [prng.pick(actions), prng.pick(actions), "delay"] as const
  const faultsPerPlace = prng.pick([1, 2, 4])
  const scale = prng.logUniform(calmAt / 100, calmAt / 2)
  let next: Omit<Fault, "id" | "at"> | undefined
  let delay = 0

  return {
    isTrigger: (entry) => {
      delay = 0
      const seen = follow(entry)
      if (seen === undefined || (seen.protocol !== protocol && seen.place !== "after a remote call")) return false
      if (!isDrawn(seen.place, (faultsPerPlace * places[seen.place]) / 2)) return false
      const { client, server } = seen
      const action = prng.pick(chosen)
      const lasts = prng.logUniform(scale / 4, scale * 4)
      if (seen.evicts && prng.chance(1 / 4))
        next = { kind: "evict", target: server.id, ...(prng.chance(0.5) && { mode: "all" }) }
      else if (action === "reset")
        next = { kind: "reset", target: `${client.id}->${server.id}`, ...(prng.chance(0.5) && { mode: "one-sided" }) }
      else if (action === "crash server") next = { kind: "bounce", target: server.id }
      // The clients of a workload never crash or pause, but a late message has the same effect on the database.
      else if (action === "delay" || client.client) delay = lasts
      else if (action === "pause") next = { kind: "pause", target: client.id, for: prng.pick([lasts, calmAt]) }
      else next = { kind: "crash", target: client.id, for: lasts }
      return next !== undefined
    },
    nextFaults: (id) => {
      const faults = next === undefined ? [] : [{ id, ...next, at: run.now + 1 }]
      next = undefined
      return faults
    },
    onSend: (message) => delayed(run, message, delay),
  }
}

/**
 * Delays a write and pauses its sender, long enough for a lease to expire and another node to take over. In 2 of 3 cases, the other
 * nodes' transactions stay open until the write has arrived, because a check of a fencing token may miss an uncommitted takeover.
 */
export const staleWrites = (run: Run, prng: Prng): RunningStrategy => {
  const { calmAt } = run.input
  const [follow, isDrawn] = [followStatements(run), drawPerKind(run, prng)]
  /** The time that the server gets to execute the late write before the delayed COMMITs arrive. */
  const margin = Math.ceil(calmAt / 200)
  let stale = { sender: "", arrivesAt: 0, delaysCommits: false }
  let delay = 0

  return {
    isTrigger: (entry) => {
      delay = 0
      const seen = follow(entry)
      if (seen === undefined) return false
      const { place, text, client } = seen
      if (run.now < stale.arrivesAt) {
        if (stale.delaysCommits && place === "before COMMIT") delay = stale.arrivesAt + margin - run.now
        return false
      }
      // Each statement has the same chance, whatever its values, so that frequent heartbeats do not crowd out the rare writes.
      const statement = text.replace(place === "before a command" ? / .*/ : /'[^']*'|\d+/g, "")
      const isWrite = place === "before a single write" || place === "before a command"
      if (!isWrite || client.client || !isDrawn(statement, 2)) return false
      delay = Math.max(0, Math.min(prng.logUniform(calmAt / 4, calmAt / 2), calmAt - margin - run.now))
      stale = { sender: client.id, arrivesAt: run.now + delay, delaysCommits: prng.chance(2 / 3) }
      return delay > 0
    },
    nextFaults: (id) => [{ id, kind: "pause", target: stale.sender, at: run.now + 1, for: stale.arrivesAt - run.now }],
    onSend: (message) => delayed(run, message, delay),
  }
}

/** Delays a commit on its way to a replica, and promotes that replica before the commit arrives. */
export const promotions = (run: Run, prng: Prng): RunningStrategy => {
  const [follow, isDrawn] = [followStatements(run), drawPerKind(run, prng)]
  /** The replicas that have not been chosen yet. */
  const candidates = new Set(targetsOf(run.scenario, run.input).promotable)
  let chosen = { target: "", at: 0 }
  let delay = 0

  return {
    isTrigger: (entry) => {
      delay = 0
      const seen = follow(entry)
      if (seen?.place !== "before a replica" || !candidates.has(seen.client.id) || !isDrawn(seen.place, 3)) return false
      candidates.delete(seen.client.id)
      delay = Math.min(prng.logUniform(20_000, 1_000_000), run.input.calmAt - run.now)
      chosen = { target: seen.client.id, at: run.now + Math.max(1, delay - 1) }
      return true
    },
    nextFaults: (id) => [{ id, kind: "promote", ...chosen }],
    onSend: (message) => delayed(run, message, delay),
  }
}
