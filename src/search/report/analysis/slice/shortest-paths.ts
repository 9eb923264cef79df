/** Computes the distances of steps from a violation, with Dijkstra's algorithm over their dependencies. */

import { type Entry, Kind, type Trace } from "#simulator/kernel"
import type { RunResult } from "#simulator/run"
import { isOutage, type RunSteps, valuesOf } from "../steps.ts"
import { Dependencies } from "./dependencies.ts"
import { Distance, type Edge, fewOperations, Length } from "./edges.ts"

/** One call of `extend` visits at most this many steps. */
const maxVisits = 200

/** The start-up, heartbeats and the work for other operations precede everything, so they are this much further away. */
const routinePenalty = 1.5
const otherOperationPenalty = 2.5

export class ShortestPaths {
  /** The distance of each entry that has been reached, by its index. */
  readonly distances = new Map<number, number>()
  /** The entries that have come nearer since their last visit. */
  readonly #unvisited = new Set<number>()
  readonly #trace: Trace
  readonly #steps: RunSteps
  readonly #dependencies: Dependencies
  readonly #keys: ReadonlySet<string>
  /** The time of the first call or fault, in microseconds. It is at most halfway to the violation. */
  readonly #startUpEnd: number

  /** `keys` are what the violation is about. */
  constructor({ trace, input }: RunResult, steps: RunSteps, keys: ReadonlySet<string>, violatedAt: number) {
    this.#trace = trace
    this.#steps = steps
    this.#dependencies = new Dependencies(trace, steps)
    this.#keys = keys
    this.#startUpEnd = [...input.operations, ...input.faults].reduce(
      (first, { at }) => Math.min(first, at),
      violatedAt / 2,
    )
  }

  distanceOf(index: number): number {
    return this.distances.get(index) ?? Distance.outside
  }

  /** Adds starting points, and then their dependencies, nearest first. */
  extend(starts: readonly Edge[]): void {
    for (const { to, length } of starts) this.#reach(to, length)
    for (let visits = 0; visits < maxVisits && this.#unvisited.size > 0; visits++) {
      const nearest = [...this.#unvisited].reduce((a, b) => (this.distanceOf(b) < this.distanceOf(a) ? b : a))
      this.#unvisited.delete(nearest)
      this.#visit(this.#trace.entry(nearest))
    }
    this.#unvisited.clear()
  }

  #reach(entry: Entry, distance: number): void {
    const index = this.#steps.drawnAt(entry.index)
    if (distance >= this.distanceOf(index)) return
    this.distances.set(index, distance)
    this.#unvisited.add(index)
  }

  /** Follows the edges of an entry. Only the proof is nearer than `essential`. */
  #visit(entry: Entry): void {
    const distance = this.distanceOf(entry.index)
    const hasRow = this.#steps.has(entry.index)
    const follow = ({ to, length }: Edge) =>
      this.#reach(to, Math.max(Distance.essential, distance + length + this.#penaltyOf(to)))

    for (const partner of this.#steps.partnersOf(entry)) this.#reach(partner, Math.max(Distance.essential, distance))

    // The causes of the proof are essential even if they are routine. An entry without a row adds no length.
    for (const cause of this.#dependencies.causesOf(entry)) {
      if (distance < Distance.essential) this.#reach(cause, Distance.essential)
      else follow({ to: cause, length: hasRow ? Length.certain : Length.none })
    }

    if (!hasRow && distance !== Distance.proof) return
    for (const edge of this.#dependencies.influencesOn(entry)) follow(edge)
  }

  #penaltyOf(entry: Entry): number {
    if (!this.#steps.has(entry.index) || isOutage(entry)) return 0
    if (this.#isForOtherOperation(entry)) return otherOperationPenalty
    if (this.#steps.hasAnyKey(entry, this.#keys)) return 0
    return entry.at < this.#startUpEnd || this.#isHeartbeat(entry) ? routinePenalty : 0
  }

  /** Whether the label of a step names one of many operations, and none of the violation's keys. */
  #isForOtherOperation(entry: Entry): boolean {
    const { inputIds } = this.#steps
    if (this.#keys.size === 0 || inputIds.size <= fewOperations) return false
    const words = valuesOf(this.#steps.textOf(entry)).flatMap((word) => [word, ...word.split("-")])
    return words.some((word) => inputIds.has(word)) && !words.some((word) => this.#keys.has(word))
  }

  #isHeartbeat(entry: Entry): boolean {
    const steps = this.#steps
    const isIdle = entry.kind === Kind.deliver && steps.operationOf(entry.index) === "" && !steps.hasEffect(entry)
    return isIdle && steps.isPolling(entry)
  }
}
