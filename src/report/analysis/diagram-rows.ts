/**
 * The rows of the diagram: of all that lies in the past of a violation, what a reader needs in order to see how it came
 * about. First what proves it, then what that was caused by, then what befell the nodes, then what became of the calls.
 */
import type { Called } from "#consistency"
import { callOf, entryDescriber, isNotable, nameOfFault, mentionsOperation, type RunResult, sayFault } from "#run"
import { type Entry, Kind, type Reason, reasons } from "#sim"
import type { Fault } from "#world"
import { FaultAttribution } from "./fault-attribution.ts"
import { type ViolatedInvariant, type CausalPast, proofOf, causalChainOf } from "./happened-before.ts"

/** How a row is drawn. */
export type RowKind =
  "arrives" | "leaves" | "dies" | "waits" | "called" | "returned" | "did" | "down" | "up" | "fault" | "broken"

export interface ReportRow {
  /** The entry of the trace. */
  readonly entry: number
  /** Microseconds. */
  readonly at: number
  readonly drawn: RowKind
  /** Where it happened, or where a message goes to; empty for the whole world. */
  readonly node: string
  /** Where a message comes from. */
  readonly from?: string
  readonly words: string
  /** Why a message died or waits. */
  readonly reason?: string
  /** The number of the fault behind it. */
  readonly fault?: number
  /** How many more like this one are not drawn. */
  readonly more?: number
  /** How much it matters: the smaller, the more. What matters least is left out first. */
  readonly rank: number
}

interface RankedEntry {
  readonly entry: Entry
  readonly rank: number
  readonly more?: number
}

/** Of what is alike and more often than this, only the first and the last are drawn. */
const maxRepeats = 3

/** Why a message finds nobody, and may be sent again: of those on one way, the first stands for all. */
const refusals = new Set<string | undefined>(["receiver down", "no handler"] satisfies Reason[])

/** Of so few faults, the beginning of each is drawn whatever else there is. */
const fewFaults = 3

/** A message that was under way for longer is drawn where it leaves as well, in microseconds. */
const longTransit = 25_000

const drawnAs = new Map<number, RowKind>([
  [Kind.deliver, "arrives"],
  [Kind.drop, "dies"],
  [Kind.hold, "waits"],
  [Kind.call, "called"],
  [Kind.return, "returned"],
  [Kind.crash, "down"],
  [Kind.stopped, "down"],
  [Kind.boot, "up"],
  [Kind.fault, "fault"],
  [Kind.heal, "fault"],
  [Kind.calm, "fault"],
])

/** A node goes away, or comes back; a message comes to its end. */
const absence = new Set<number>([Kind.crash, Kind.stopped, Kind.pause])
const presence = new Set<number>([Kind.boot, Kind.resume])
const fate = new Set<number>([Kind.deliver, Kind.drop])

/** What says nothing that another row does not say: a message is drawn where it arrives or dies. */
const undrawn = new Set<number>([Kind.send, Kind.write, Kind.log, Kind.duplicate])

export class RowSelector {
  readonly #result: RunResult
  readonly #broken: ViolatedInvariant
  readonly #cone: CausalPast
  readonly #strikes: FaultAttribution
  readonly #numbers: ReadonlyMap<string, number>

  /** `numbers` are those of the faults, by id. */
  constructor(result: RunResult, broken: ViolatedInvariant, cone: CausalPast, numbers: ReadonlyMap<string, number>) {
    this.#result = result
    this.#broken = broken
    this.#cone = cone
    this.#numbers = numbers
    this.#strikes = new FaultAttribution(result)
  }

  /** The rows that matter most, in the order in which they happened; no more than so many, and of so many nodes. */
  choose(most: number, lanes: number): readonly ReportRow[] {
    const fits = this.#within(most, lanes)
    const kept = this.#condensed(this.#once(this.#ranked()))
      .sort((a, b) => a.rank - b.rank || b.entry.index - a.entry.index)
      .filter(fits)
      .sort((a, b) => a.entry.index - b.entry.index)
    const rows = [...kept, ...this.#ofSilent(kept).filter(fits)].map((chosen) => this.#row(chosen))
    const broken = this.#brokenRow()
    return [...this.#departures(kept), ...rows, broken].sort((a, b) => a.entry - b.entry || order(a) - order(b))
  }

  /** Where something happened; a message is at both its ends. */
  #nodesOf({ kind, node, cause }: Entry): readonly number[] {
    if (kind !== Kind.deliver && kind !== Kind.drop && kind !== Kind.hold) return [node]
    const sent = this.#result.trace.entry(cause)
    return [sent.node, sent.peer]
  }

  /** Whether there is room for something after what came before it: a row, and lanes. What proves the violation always has lanes. */
  #within(rows: number, lanes: number): (chosen: RankedEntry) => boolean {
    const drawn = new Set<number>()
    let left = rows
    return ({ entry, rank }) => {
      const more = this.#nodesOf(entry).filter((node) => node >= 0 && !drawn.has(node))
      if (left === 0 || (rank > 0 && drawn.size + more.length > lanes)) return false
      for (const node of more) drawn.add(node)
      left--
      return true
    }
  }

  /** Everything that could be drawn, with how much it matters. */
  #ranked(): RankedEntry[] {
    const { trace } = this.#result
    const last = this.#broken.violation.entry
    const fates = new Map<number, number>()
    const fromCall = new Set<number>()
    for (let index = 0; index <= last; index++) {
      const { kind, cause } = trace.entry(index)
      if (fate.has(kind) && !fates.has(cause)) fates.set(cause, index)
      if (kind === Kind.call || fromCall.has(cause)) fromCall.add(index)
    }
    /** A message that was sent is drawn where it ends. */
    const shown = (index: number) => (trace.entry(index).kind === Kind.send ? (fates.get(index) ?? index) : index)
    const proof = new Set(proofOf(this.#broken).map(shown))
    const trail = new Set([...causalChainOf(trace, [...proof])].map(shown))
    const notable = isNotable(this.#result)
    const awaited = this.#awaited(last)
    const chosen: RankedEntry[] = []
    for (let index = 0; index <= last; index++) {
      const entry = trace.entry(index)
      if (undrawn.has(entry.kind) || !(this.#cone.has(index) || trail.has(index))) continue
      const isFromCall = fromCall.has(index)
      const usual = this.#rank(entry, isFromCall, notable(entry))
      const rank = proof.has(index) ? 0 : trail.has(index) ? 1 : isFromCall && awaited.has(index) ? 3 : usual
      if (rank !== undefined && !this.#isBeginning(entry, rank)) chosen.push({ entry, rank })
    }
    return chosen
  }

  /**
   * Once for each event: a fault that takes its node away is drawn as what becomes of the node, and a message that waits for one that is
   * paused as what becomes of the message.
   */
  #once(all: readonly RankedEntry[]): readonly RankedEntry[] {
    const ofKind = (kinds: ReadonlySet<number>) => all.filter(({ entry }) => kinds.has(entry.kind))
    const absences = new Set(ofKind(absence).map(({ entry }) => entry.cause))
    const returns = new Set(ofKind(presence).map(({ entry }) => `${entry.node} ${entry.at}`))
    const fates = new Set(ofKind(fate).map(({ entry }) => entry.cause))
    const isTold = ({ kind, index, node, at, cause, detail }: Entry): boolean => {
      if (kind === Kind.fault) return node >= 0 && absences.has(index)
      if (kind === Kind.heal) return node >= 0 && absences.has(cause) && returns.has(`${node} ${at}`)
      return kind === Kind.hold && reasons[detail] === "receiver paused" && fates.has(cause)
    }
    const ranks = new Map(all.map(({ entry, rank }) => [entry.index, rank]))
    return all
      .filter(({ entry }) => !isTold(entry))
      .map((chosen) => {
        const { entry, rank } = chosen
        return absence.has(entry.kind) ? { ...chosen, rank: Math.min(rank, ranks.get(entry.cause) ?? rank) } : chosen
      })
  }

  /**
   * Where a node would have nothing to show, what it has stored or recorded last that came before what proves the violation, or that names
   * an operation which that is about.
   */
  #ofSilent(kept: readonly RankedEntry[]): readonly RankedEntry[] {
    const { trace, world } = this.#result
    const proof = proofOf(this.#broken)
    const ids = new Set(proof.map((index) => callOf(trace, index)).filter((call) => call >= 0))
    const operations = [...ids].map((call) => (trace.entry(call).value as Called).id)
    const spoke = new Set(kept.flatMap(({ entry }) => this.#nodesOf(entry)))
    const more = new Map(
      world.nodes.flatMap(({ client }, node) => (client || spoke.has(node) ? [] : [[node, [] as RankedEntry[]]])),
    )
    for (let index = this.#broken.violation.entry; index >= 0 && proof.length > 0; index--) {
      const entry = trace.entry(index)
      const own = entry.kind === Kind.fact ? more.get(entry.node) : undefined
      if (own === undefined || own.length === maxRepeats) continue
      // What has not come true has all of the past before it.
      const isPast = this.#broken.kind !== "eventually" && this.#cone.has(index)
      if (isPast || operations.some((id) => mentionsOperation(entry.value, id))) own.push({ entry, rank: 6 })
    }
    return [...more.values()].flat()
  }

  /** The first arrivals of what found nobody before: from then on a node knows what it should have known already. */
  #awaited(last: number): ReadonlySet<number> {
    const { trace } = this.#result
    const say = entryDescriber(this.#result)
    const missed = new Set<string>()
    const arrivals = new Set<number>()
    for (let index = 0; index <= last; index++) {
      const { kind, cause, detail } = trace.entry(index)
      const isMissed = kind === Kind.drop && reasons[detail] === "receiver down"
      if (!isMissed && (kind !== Kind.deliver || missed.size === 0)) continue
      const sent = trace.entry(cause)
      const message = `${sent.node} ${sent.peer} ${say(sent)}`
      if (isMissed) missed.add(message)
      else if (missed.delete(message)) arrivals.add(index)
    }
    return arrivals
  }

  /** The first start of a node says nothing. */
  #isBeginning({ kind, n }: Entry, rank: number): boolean {
    return kind === Kind.boot && n === 0 && rank > 0
  }

  /** How much an entry matters that is no link in the chain of causes; undefined where it does not. */
  #rank(entry: Entry, isFromCall: boolean, isNotable: boolean): number | undefined {
    const { kind } = entry
    if (kind === Kind.fault && this.#cone.faults.size <= fewFaults) return 1
    if (kind === Kind.fact) return isNotable ? 3 : isFromCall ? 5 : undefined
    if (isNotable) return 2
    if (kind === Kind.call || kind === Kind.return) return 4
    if (kind === Kind.drop || kind === Kind.hold) {
      const isStruck = this.#strikes.behind(entry).length > 0 || reasons[entry.detail] === "receiver down"
      return isStruck ? (isFromCall ? 2 : 4) : isFromCall ? 5 : undefined
    }
    if (kind === Kind.deliver) return isFromCall ? 5 : undefined
    if (kind === Kind.refuse || kind === Kind.damage || kind === Kind.defect) return 2
    return kind === Kind.sync && this.#strikes.behind(entry).length > 0 ? 2 : undefined
  }

  /** Leaves out what only repeats, and remembers how often. What proves the violation is never left out. */
  #condensed(all: readonly RankedEntry[]): RankedEntry[] {
    const { trace } = this.#result
    const say = entryDescriber(this.#result)
    const alike = Map.groupBy(all, ({ entry, rank }) => {
      const { kind, node, peer, detail, cause } = entry
      if (rank < 2) return `${entry.index}`
      // Of what dies on one way for one reason, the words matter only where they are about a call.
      if (kind === Kind.drop) return `${kind} ${trace.entry(cause).node} ${trace.entry(cause).peer} ${detail} ${rank}`
      return `${kind} ${node} ${peer} ${detail} ${say(entry)}`
    })
    const kept: RankedEntry[] = []
    for (const group of alike.values()) {
      const [first, last] = [group[0], group.at(-1)]
      if (first === undefined || last === undefined) continue
      const isRefused = first.entry.kind === Kind.drop && refusals.has(reasons[first.entry.detail])
      if (group.length <= (isRefused ? 1 : maxRepeats)) kept.push(...group)
      else if (first.entry.kind === Kind.drop) kept.push({ ...first, more: group.length - 1 })
      else kept.push({ ...first, more: group.length - 2 }, { ...last, rank: last.rank + 1 })
    }
    return kept
  }

  #id(node: number): string {
    return this.#result.world.nodes[node]?.id ?? ""
  }

  #row({ entry, rank, more }: RankedEntry): ReportRow {
    const { trace } = this.#result
    const { index, at, kind, node, detail, cause } = entry
    const drawn = drawnAs.get(kind) ?? "did"
    const isFate = kind === Kind.drop || kind === Kind.hold
    const sent = isFate || kind === Kind.deliver ? trace.entry(cause) : undefined
    const behind = kind === Kind.deliver ? [] : this.#strikes.behind(entry)
    const fault = behind.map(({ id }) => this.#numbers.get(id)).find((number) => number !== undefined)
    return {
      entry: index,
      at,
      drawn,
      node: sent === undefined ? this.#id(node) : this.#id(sent.peer),
      ...(sent !== undefined && { from: this.#id(sent.node) }),
      words: this.#words(entry),
      ...(isFate && { reason: reasons[detail] ?? "" }),
      ...(fault !== undefined && { fault }),
      ...(more !== undefined && { more }),
      rank,
    }
  }

  #words(entry: Entry): string {
    const say = entryDescriber(this.#result)
    const { kind, cause } = entry
    if (kind === Kind.fault || kind === Kind.heal) {
      const fault = entry.value as Fault
      const what = this.#id(entry.node) === "" ? sayFault(fault) : nameOfFault(fault.kind)
      return `${what} ${kind === Kind.fault ? "begins" : "ends"}`
    }
    return say(kind === Kind.drop || kind === Kind.hold ? this.#result.trace.entry(cause) : entry)
  }

  #brokenRow(): ReportRow {
    const { name, kind, violation } = this.#broken
    // What has not come true by the end has broken nowhere: the last entry happens to be somebody's.
    const node = kind === "eventually" ? "" : this.#id(this.#result.trace.entry(violation.entry).node)
    return { entry: violation.entry, at: violation.at, drawn: "broken", node, words: name, rank: 0 }
  }

  /** Where messages leave that are under way for long, while something else happens. */
  #departures(kept: readonly RankedEntry[]): readonly ReportRow[] {
    const { trace } = this.#result
    return kept.flatMap(({ entry, rank }): readonly ReportRow[] => {
      if (!fate.has(entry.kind)) return []
      const sent = trace.entry(entry.cause)
      const meanwhile = kept.some(({ entry: { index } }) => sent.index < index && index < entry.index)
      if (entry.at - sent.at < longTransit || !meanwhile) return []
      return [
        {
          entry: sent.index,
          at: sent.at,
          drawn: "leaves",
          node: this.#id(sent.peer),
          from: this.#id(sent.node),
          words: this.#words(sent),
          rank: rank + 1,
        },
      ]
    })
  }
}

/** At one entry, what broke comes after what happened. */
const order = ({ drawn }: ReportRow): number => (drawn === "broken" ? 1 : 0)
