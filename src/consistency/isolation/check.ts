/**
 * Checks list-append transactions against the isolation levels (Kingsbury & Alvaro, "Elle: Inferring Isolation
 * Anomalies from Experimental Observations", VLDB 2020).
 *
 * Each anomaly comes with minimal evidence, which `verify.ts` checks independently. A level that holds comes with a
 * witness, which `replay.ts` replays: an order of the transactions for serializability, and of their begins and commits
 * for snapshot isolation. The weaker levels hold if none of their forbidden anomalies occurs.
 *
 * A witness may place unread appends and transactions with unknown outcomes freely. For serializability, any order that
 * respects the dependencies works. For snapshot isolation, two writers of a key must not overlap, and the general
 * problem is NP-complete (Biswas & Enea, 2019). If no witness is found, the level is unknown.
 */
import type { Verdict } from "../invariant.ts"
import { type Anomaly, type AnomalyName, anomalyNames } from "./anomaly.ts"
import { cycleOf, eventsOf, findCycles } from "./cycles.ts"
import { type DependencyGraph, dependenciesOf, EdgeKind } from "./dependencies.ts"
import { anomaliesOfReads, anomaliesOfTransactions } from "./direct-anomalies.ts"
import { Graph, strongComponents } from "./graph.ts"
import { forbiddenAt, type IsolationLevel, impliedBy, isolationLevels } from "./level.ts"
import { isValidWitness, type WitnessEvent } from "./replay.ts"
import type { TransactionHistory } from "./transaction.ts"
import { verifier } from "./verify.ts"
import { idOf, Status, type VersionOrders, versionOrdersOf } from "./version-order.ts"

/** The verdict on one isolation level. */
interface IsolationVerdict {
  readonly level: IsolationLevel
  readonly verdict: Verdict
  /** The most severe anomaly that rules the level out. */
  readonly anomaly?: AnomalyName | "no-valid-order"
}

/** An order of begins and commits that reproduces the history's responses, which proves that the level holds. */
interface IsolationWitness {
  readonly level: IsolationLevel
  readonly events: readonly WitnessEvent[]
}

/** The result of `checkTransactions`. */
export interface TransactionsResult {
  /** The requested level. */
  readonly level: IsolationLevel
  /** Whether that level holds. */
  readonly verdict: Verdict
  /** All anomalies found, at any level, the most severe first. */
  readonly anomalies: readonly Anomaly[]
  /** The anomalies that the requested level forbids. */
  readonly violations: readonly Anomaly[]
  /** The verdict on every level. Each level comes after those that it implies. */
  readonly ladder: readonly IsolationVerdict[]
  /** One sentence that says why some levels are unknown. It is absent if none is. */
  readonly unknown?: string
  readonly witnesses: readonly IsolationWitness[]
}

export interface TransactionsOptions {
  /** Default `strict-serializable`. */
  readonly level?: IsolationLevel
}

/**
 * The levels that need a witness, grouped by the orders that they preserve in addition to data dependencies. The
 * strictest is first.
 */
const families = [
  {
    others: EdgeKind.process | EdgeKind.realtime,
    keeps: { sessions: true, realtime: true },
    serializable: "strict-serializable",
    snapshot: "strong-snapshot-isolation",
  },
  {
    others: EdgeKind.process,
    keeps: { sessions: true, realtime: false },
    serializable: "strong-session-serializable",
    snapshot: "strong-session-snapshot-isolation",
  },
  {
    others: 0,
    keeps: { sessions: false, realtime: false },
    serializable: "serializable",
    snapshot: "snapshot-isolation",
  },
] as const

const defect = (what: string): never => {
  throw new Error(`a bug in the checker: ${what}`)
}

const hasCycle = (graph: DependencyGraph, mask: number): boolean => strongComponents(graph, mask).members.length > 0

const inOrderOfCalls = (history: TransactionHistory): TransactionHistory =>
  history.every(({ calledAt }, nth) => nth === 0 || (history[nth - 1]?.calledAt ?? 0) <= calledAt)
    ? history
    : [...history].sort((a, b) => a.calledAt - b.calledAt)

const anomaliesOf = (orders: VersionOrders, graph: DependencyGraph): readonly Anomaly[] => {
  const anomalies: Anomaly[] = [
    ...anomaliesOfReads(orders),
    ...anomaliesOfTransactions(orders),
    ...findCycles(graph).map((steps) => cycleOf(orders, steps)),
  ]
  if (anomalies.length > 0) {
    const follows = verifier(orders.history)
    for (const anomaly of anomalies) {
      if (!follows(anomaly)) defect(`${anomaly.name} does not follow from ${anomaly.operations.join(", ")}`)
    }
  }
  const severity = new Map(anomalyNames.map((name, nth) => [name, nth]))
  return anomalies.sort((a, b) => (severity.get(a.name) ?? 0) - (severity.get(b.name) ?? 0))
}

/** Finds witnesses for the strictest possible serializable and snapshot levels, and verifies them by replay. */
const witnessesOf = (
  orders: VersionOrders,
  graph: DependencyGraph,
  isPossible: (level: IsolationLevel) => boolean,
): readonly IsolationWitness[] => {
  const { history } = orders
  const serial = families.find(({ serializable }) => isPossible(serializable))
  const witnesses: IsolationWitness[] = []
  if (serial !== undefined) {
    const order = serialOrder(orders, graph, serial.others) ?? defect("a cycle without an anomaly")
    const events = order.flatMap((id): readonly WitnessEvent[] => [
      { event: "begin", id },
      { event: "commit", id },
    ])
    if (!isValidWitness(history, events, serial.keeps))
      defect(`${serial.serializable}, but its witness cannot be replayed`)
    witnesses.push({ level: serial.serializable, events })
  }
  for (const family of families) {
    if (family === serial) break
    if (!isPossible(family.snapshot)) continue
    const events = snapshotOrder(orders, graph, family.others)
    if (events === undefined || !isValidWitness(history, events, family.keeps)) continue
    witnesses.push({ level: family.snapshot, events })
    break
  }
  return witnesses
}

/**
 * Checks a history against a level, and reports the verdicts on all other levels too. Throws if two operations have the
 * same id, or if the checker's own verification fails, which is a bug.
 */
export const checkTransactions = (
  recorded: TransactionHistory,
  { level = "strict-serializable" }: TransactionsOptions = {},
): TransactionsResult => {
  const history = inOrderOfCalls(recorded)
  if (new Set(history.map(({ id }) => id)).size < history.length) throw new Error("two operations have the same id")
  const orders = versionOrdersOf(history)
  const graph = dependenciesOf(orders)
  const anomalies = anomaliesOf(orders, graph)
  const ruledOutBy = new Map<IsolationLevel, AnomalyName>()
  for (const each of isolationLevels) {
    const forbidden = forbiddenAt(each)
    const mostSevere = anomalies.find(({ name }) => forbidden.has(name))
    if (mostSevere !== undefined) ruledOutBy.set(each, mostSevere.name)
  }
  const isPossible = (each: IsolationLevel) => !ruledOutBy.has(each)

  const { ambiguous } = orders
  const unknownReason = ambiguous
    ? `${ambiguous.element} was appended to ${ambiguous.key} more than once, so a read of it cannot be matched to one append`
    : graph.dependencies === 0
      ? "no transaction read what another appended, or missed it"
      : undefined
  const witnesses = unknownReason === undefined ? witnessesOf(orders, graph, isPossible) : []
  const proved = new Set(witnesses.flatMap((witness) => [...impliedBy(witness.level)]))
  const needWitness = new Set<IsolationLevel>(
    families.flatMap(({ serializable, snapshot }) => [serializable, snapshot]),
  )
  // Cursor stability needs a witness only if these edges form a cycle. Otherwise some order of the appends loses no update.
  if (hasCycle(graph, EdgeKind.ww | EdgeKind.wr | EdgeKind.update | EdgeKind.relay)) needWitness.add("cursor-stability")
  const ladder = isolationLevels.map((each): IsolationVerdict => {
    const anomaly = ruledOutBy.get(each)
    if (anomaly !== undefined) return { level: each, verdict: "violated", anomaly }
    const isKnown = unknownReason === undefined && (proved.has(each) || !needWitness.has(each))
    return { level: each, verdict: isKnown ? "holds" : "unknown" }
  })
  const isOpen = ladder.some(({ verdict }) => verdict === "unknown")
  const unknown = unknownReason ?? "some appends were never read, and no order of them was found that loses no update"
  return {
    level,
    verdict: ladder.find((entry) => entry.level === level)?.verdict ?? defect(`no level ${level}`),
    anomalies,
    violations: anomalies.filter(({ name }) => forbiddenAt(level).has(name)),
    ladder,
    ...(isOpen && { unknown }),
    witnesses,
  }
}

// Witnesses: a serial order of the transactions, or for snapshot isolation an order of begins and commits. An unread
// append takes effect wherever the order puts its transaction.

const witnessKinds = EdgeKind.ww | EdgeKind.wr | EdgeKind.rw | EdgeKind.relay

/** The ids of the committed transactions in topological order, or undefined if there is a cycle. */
const serialOrder = (orders: VersionOrders, graph: DependencyGraph, others: number): readonly string[] | undefined => {
  const { members, order } = strongComponents(graph, witnessKinds | others)
  if (members.length > 0) return undefined
  const committed = order.filter((node) => orders.statuses[node] === Status.committed)
  return Array.from(committed, (node) => idOf(orders, node))
}

/** Reverses the edges of a graph, and renumbers its nodes with `place`. */
const reverseGraph = (graph: Graph, place: (node: number) => number): Graph => {
  const reversed = new Graph(graph.nodes)
  for (const { from, to, kind } of graph.edges) reversed.edge(place(to), place(from), kind)
  return reversed
}

/**
 * An order of begins and commits in which each transaction reads from its snapshot, or undefined if there is a cycle.
 *
 * Each transaction begins as late as possible. Two writers of a key must not overlap, and no dependency separates them
 * if their appends were never read.
 */
const snapshotOrder = (
  orders: VersionOrders,
  graph: DependencyGraph,
  others: number,
): readonly WitnessEvent[] | undefined => {
  const mask = witnessKinds | others | EdgeKind.update
  const serial = strongComponents(graph, mask).order
  const rank = new Int32Array(graph.nodes)
  for (const [place, node] of serial.entries()) rank[node] = place
  const events = reverseGraph(eventsOf(graph), (event) => 2 * (rank[event >> 1] as number) + (event & 1))
  const { members, order } = strongComponents(events, mask)
  if (members.length > 0) return undefined
  return Array.from(order)
    .reverse()
    .flatMap((event): readonly WitnessEvent[] => {
      const node = serial[event >> 1] as number
      if (orders.statuses[node] !== Status.committed) return []
      return [{ event: event % 2 === 0 ? "begin" : "commit", id: idOf(orders, node) }]
    })
}
