/**
 * Finds the gap of the simulation that may have caused a violation. A service often catches the error for something that is not
 * simulated, and fails the call in its own words. A violation that rests on such a call says nothing about the service.
 *
 * A gap is harmless if the program has a fallback. The proof is a call that has met the same gap, and has succeeded.
 *
 * Background work has no call that shows whether it has met a gap. A gap is its suspect only if none of that work has ever completed.
 * A restart does not make a suspect of a gap that a program meets once at every start.
 */
import { type Entry, type Gap, type GapEncounter, Kind } from "#simulator/kernel"
import type { World } from "#simulator/world"

/** A call or a final check, with the indexes of its trace entries. `end` is infinite until it returns. */
interface Call {
  readonly id: string
  readonly start: number
  end: number
  isOk: boolean
}

/** What a violation rests on. */
export interface Grounds {
  /** The index of the entry at which it was found, and those of its evidence. */
  readonly entry: number
  readonly evidence: readonly number[]
  /** The operation whose work has led to that entry, or "". */
  readonly operation: string
  /** Whether it is about the final state, to which every earlier call has contributed. */
  readonly isFinal: boolean
  /** Whether it is about work that has begun at its first evidence, and of which nothing has ever completed. */
  readonly hasNeverWorked: boolean
}

const keyOf = ({ name, site }: Gap): string => `${name} ${site}`

const isDuring = ({ entry }: GapEncounter, { start, end }: Call): boolean => start < entry && entry <= end

/** A pool or a pipeline may send a call's command for another call, so any call in progress may get a server's error. */
const isOnWayOf = (encounter: GapEncounter, call: Call): boolean =>
  isDuring(encounter, call) && (encounter.operation === call.id || (encounter.isOfServer && encounter.operation !== ""))

export class CallGaps {
  readonly #sandbox: World["simulation"]["sandbox"]
  readonly #calls = new Map<string, Call>()
  readonly #boots: Pick<Entry, "node" | "index">[] = []

  constructor({ simulation }: World) {
    this.#sandbox = simulation.sandbox
  }

  see({ kind, node, index, value }: Entry): void {
    if (kind === Kind.boot) this.#boots.push({ node, index })
    if (kind === Kind.call)
      this.#calls.set(value.id, { id: value.id, start: index, end: Number.POSITIVE_INFINITY, isOk: false })
    if (kind !== Kind.return) return
    const call = this.#calls.get(value.id)
    if (call !== undefined) Object.assign(call, { end: index, isOk: value.outcome._tag === "ok" })
  }

  /** A gap without a fallback on the way of a call that has not succeeded, and on which the violation rests, or on the way of work that never completes. */
  behind({ entry, evidence, operation, isFinal, hasNeverWorked }: Grounds): Gap | undefined {
    const { encounters } = this.#sandbox
    if (encounters.length === 0) return undefined
    const cited = new Set([entry, ...evidence])
    const isRelevant = ({ id, start, end }: Call) => isFinal || id === operation || cited.has(start) || cited.has(end)
    const failed = [...this.#calls.values()].filter((call) => isRelevant(call) && !this.#hasSucceeded(call))
    const harmless = new Set(encounters.filter((each) => this.#hasFallback(each)).map(({ gap }) => keyOf(gap)))
    const begun = Math.min(...cited)
    const isSuspect = (each: GapEncounter) =>
      failed.some((call) => isOnWayOf(each, call)) ||
      (hasNeverWorked && each.entry > begun && !this.#repeatsStart(each, begun))
    return encounters.find((each) => each.entry <= entry + 1 && !harmless.has(keyOf(each.gap)) && isSuspect(each))?.gap
  }

  /** Whether a node has met a gap before the entry `begun`, and now meets it for the first time since a restart. */
  #repeatsStart({ gap, node, entry }: GapEncounter, begun: number): boolean {
    const earlier = this.#sandbox.encounters.filter(
      (each) => each.node === node && each.entry < entry && keyOf(each.gap) === keyOf(gap),
    )
    const boot = this.#boots.findLast((each) => each.node === node && each.index < entry)?.index ?? -1
    return earlier.some((each) => each.entry <= begun) && earlier.every((each) => each.entry <= boot)
  }

  /** A client may return a response with the status 500, instead of throwing. */
  #hasSucceeded({ id, isOk }: Call): boolean {
    return isOk && !this.#sandbox.errorResponses.has(id)
  }

  #hasFallback(encounter: GapEncounter): boolean {
    const call = this.#calls.get(encounter.operation)
    if (call === undefined || !isDuring(encounter, call)) return false
    const suspects = encounter.isOfServer
      ? [...this.#calls.values()].filter((each) => isDuring(encounter, each))
      : [call]
    return suspects.every((each) => this.#hasSucceeded(each))
  }
}
