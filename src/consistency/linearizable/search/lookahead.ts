/**
 * Prunes the search early. A configuration is a dead end if the next read cannot be satisfied from its state, or after
 * any reset that may still precede that read. This needs a narrowed model with `canReach`.
 */
import type { Recorded } from "../../history.ts"
import type { Model } from "../model.ts"
import { never, withCapacity, type Stages } from "./stages.ts"
import { noState, type Transitions } from "./transitions.ts"

/** The current position of the search. */
export interface Configuration {
  readonly stage: number
  readonly state: number
  /** Whether a completed operation has taken effect, and whether a pending one has. */
  isDone(operation: number): boolean
  isUsed(turn: number): boolean
}

/** Serves one search at a time. */
export class Lookahead {
  steps = 0

  readonly #stages: Stages
  readonly #transitions: Transitions
  #classOf = new Int32Array(0)
  /** For each stage, the first stage from there on at which a read-only operation returns. */
  #observation = new Int32Array(64)
  /** The completed resets in call order, and the running maximum of the stages at which they return. */
  readonly #resets: number[] = []
  readonly #until: number[] = []
  readonly #pending: number[] = []

  constructor(stages: Stages, transitions: Transitions) {
    this.#stages = stages
    this.#transitions = transitions
  }

  /** Prepares for a new search. The stages and transitions must already be reset. */
  reset(model: Model, operations: readonly Recorded[], classOf: Int32Array<ArrayBuffer>, observes: Uint8Array): void {
    this.steps = 0
    if (!this.#transitions.looksAhead) return
    const { count, returns, stageOf } = this.#stages
    this.#classOf = classOf
    this.#observation = withCapacity(this.#observation, count + 1)
    this.#resets.length = 0
    this.#until.length = 0
    this.#pending.length = 0
    let until = 0
    for (let i = 0; i < operations.length; i++) {
      const { input, outcome } = operations[i] as Recorded
      if (!model.resets?.(input, outcome)) continue
      const stage = stageOf[i] as number
      if (stage === never) {
        this.#pending.push(i)
      } else {
        until = Math.max(until, stage)
        this.#resets.push(i)
        this.#until.push(until)
      }
    }
    this.#observation[count] = count
    for (let stage = count - 1; stage >= 0; stage--) {
      const isObservation = observes[returns[stage] as number] === 1
      this.#observation[stage] = isObservation ? stage : (this.#observation[stage + 1] as number)
    }
  }

  /** Returns false if the configuration is certainly a dead end. */
  isViable(at: Configuration): boolean {
    if (!this.#transitions.looksAhead) return true
    const { count, returns } = this.#stages
    let stage = this.#observation[at.stage] as number
    while (stage < count && at.isDone(returns[stage] as number)) stage = this.#observation[stage + 1] as number
    if (stage === count) return true
    const observation = this.#classOf[returns[stage] as number] as number
    this.steps++
    return this.#transitions.canReach(at.state, observation) || this.#resetLeads(at, observation, stage)
  }

  /** Whether a reset that may still take effect before `stage` can make the observation legal. */
  #resetLeads(at: Configuration, observation: number, stage: number): boolean {
    const { calledBefore, pendingBefore, turnOf } = this.#stages
    const leads = (reset: number): boolean => {
      const to = this.#transitions.from(0, this.#classOf[reset] as number)
      return to === noState || this.#transitions.canReach(to, observation)
    }
    for (let i = this.#resets.length - 1; i >= 0 && (this.#until[i] as number) >= at.stage; i--) {
      const reset = this.#resets[i] as number
      this.steps++
      const comes = (turnOf[reset] as number) < (calledBefore[stage] as number) && !at.isDone(reset)
      if (comes && leads(reset)) return true
    }
    for (const reset of this.#pending) {
      this.steps++
      const turn = turnOf[reset] as number
      if (turn < (pendingBefore[stage] as number) && !at.isUsed(turn) && leads(reset)) return true
    }
    return false
  }
}
