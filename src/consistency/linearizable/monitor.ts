/**
 * Linearizability while it happens: calls and returns are told one by one, and the return at which the history stops
 * being linearizable is known at once.
 *
 * What is still open may have taken effect already, or may yet: it counts as unknown. So only a return can break
 * anything, and what is broken stays so.
 */
import { type Outcome, type Recorded, unknown } from "../history.ts"
import { type CheckOptions, checkLinearizable, type NotLinearizable } from "./check.ts"
import type { Model } from "./model.ts"
import { Witness } from "./witness.ts"

/** An operation that returns later. */
type Open<Input, Output> = { -readonly [Field in keyof Recorded]: Recorded<Input, Output>[Field] }

/** What happened to one key. */
interface KeyState<State, Input, Output> {
  readonly key: string
  /** In the order of the calls. */
  readonly history: Recorded<Input, Output>[]
  readonly witness: Witness<State, Input, Output>
  /** Whether it is violated, or too hard to judge. */
  isOver: boolean
}

const open = unknown("still open") as Outcome<never>

export class LinearizabilityMonitor<State, Input, Output> {
  /** How many answers were put to the test: at 0 nothing was. */
  exercised = 0
  /** The keys that were too hard to judge: of what happened to them since, nothing is known. */
  readonly undecided: string[] = []
  readonly #model: Model<State, Input, Output>
  readonly #options: CheckOptions
  readonly #watched = new Map<string, KeyState<State, Input, Output>>()
  readonly #open = new Map<string, Open<Input, Output>>()

  /** The options are for each search, and few returns need one. */
  constructor(model: Model<State, Input, Output>, options: CheckOptions = {}) {
    this.#model = model
    this.#options = options
  }

  /**
   * An operation was called. Instants never go back, and a call told after a return of the same instant came too late to
   * explain it.
   */
  called(id: string, process: string, at: number, input: Input): void {
    const operation = { id, process, calledAt: at, returnedAt: Number.POSITIVE_INFINITY, input, outcome: open }
    this.#open.set(id, operation)
    const { history, witness } = this.#watch(input)
    history.push(operation)
    witness.add(operation)
  }

  /**
   * An operation returned. Says what `checkLinearizable` says of its key's history so far, if that is violated now; from
   * then on the key is left alone.
   */
  returned(id: string, at: number, outcome: Outcome<Output>): NotLinearizable<Input, Output> | undefined {
    const operation = this.#open.get(id)
    if (operation === undefined) throw new RangeError(`${id} returned, but was not open`)
    this.#open.delete(id)
    const watched = this.#watch(operation.input)
    // It may be part of the evidence, which stays as it was.
    if (watched.isOver) return undefined
    operation.returnedAt = at
    operation.outcome = outcome
    if (outcome._tag === "ok") this.exercised++
    return watched.witness.explains(operation) ? undefined : this.#search(watched)
  }

  #search(watched: KeyState<State, Input, Output>): NotLinearizable<Input, Output> | undefined {
    const { key, history, witness } = watched
    const result = checkLinearizable(this.#model, history, this.#options)
    if (result.verdict === "holds") {
      const order = result.witness.flatMap(({ order }) => order)
      witness.restart(
        history,
        order.map((place) => history[place] as Recorded<Input, Output>),
      )
      return undefined
    }
    watched.isOver = true
    if (result.verdict === "violated") return result
    this.undecided.push(key)
    return undefined
  }

  #watch(input: Input): KeyState<State, Input, Output> {
    const key = this.#model.keyOf?.(input) ?? ""
    let watched = this.#watched.get(key)
    if (watched === undefined) {
      watched = { key, history: [], witness: new Witness(this.#model), isOver: false }
      this.#watched.set(key, watched)
    }
    return watched
  }
}
