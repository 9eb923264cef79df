/**
 * Verifies witnesses and evidence independently. This file uses only the model's steps, and none of the checking
 * algorithms.
 */
import type { History, Recorded } from "../history.ts"
import { type Illegal, identityOf, illegal, type Model } from "./model.ts"

/** A linearization of the operations of one key. */
export interface KeyOrder {
  readonly key: string
  /** Indexes into the history, in linearization order. Pending operations that it omits never took effect. */
  readonly order: readonly number[]
}

/** The latest time at which an operation can take effect. */
const deadline = ({ outcome, returnedAt }: Recorded): number =>
  outcome._tag === "ok" ? returnedAt : Number.POSITIVE_INFINITY

/** The state after an operation took effect, or `illegal`. */
export const stateAfter = <State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  { input, outcome }: Recorded<Input, Output>,
): State | Illegal =>
  outcome._tag === "ok" ? model.step(state, input, outcome.value) : model.stepUnknown(state, input)

/** Whether a witness contains each completed operation once, respects real-time order, and is legal in the model. */
export const isValidWitness = <State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  witness: readonly KeyOrder[],
): boolean => {
  const placed = new Uint8Array(history.length)
  const keys = new Set<string>()
  for (const { key, order } of witness) {
    if (keys.has(key)) return false
    keys.add(key)
    let state: unknown = model.initial
    let latestCall = Number.NEGATIVE_INFINITY
    for (let nth = 0; nth < order.length; nth++) {
      const place = order[nth] as number
      const operation = history[place]
      if (operation === undefined || placed[place] === 1 || operation.outcome._tag === "refused") return false
      if ((model.keyOf?.(operation.input) ?? "") !== key || deadline(operation) < latestCall) return false
      placed[place] = 1
      latestCall = Math.max(latestCall, operation.calledAt)
      state = stateAfter(model as Model, state, operation)
      if (state === illegal) return false
    }
  }
  for (let place = 0; place < history.length; place++) {
    if (placed[place] === 0 && (history[place] as Recorded).outcome._tag === "ok") return false
  }
  return true
}

/** The work limit of the brute-force search, in operations visited. */
const maxVisits = 2_000_000

/**
 * Whether the operations of one key have no linearization, by brute force. Returns undefined if there are too many
 * orders.
 */
export const isImpossible = <State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Recorded<Input, Output>[],
): boolean | undefined => {
  const identity = (model as Model).identity?.bind(model) ?? identityOf
  const happened = operations.filter(({ outcome }) => outcome._tag !== "refused")
  const isExplained = (left: readonly number[]): boolean =>
    left.every((operation) => happened[operation]?.outcome._tag !== "ok")
  const firstReturn = (left: readonly number[]): number =>
    left.reduce(
      (first, operation) => Math.min(first, deadline(happened[operation] as Recorded)),
      Number.POSITIVE_INFINITY,
    )
  const all = [...happened.keys()]
  if (isExplained(all)) return false
  const tried = new Set<string>()
  let looked = 0
  const trail = [{ left: all, until: firstReturn(all), state: model.initial as unknown, next: 0 }]
  for (let here = trail.at(-1); here !== undefined; here = trail.at(-1)) {
    const took = here.left[here.next++]
    if (took === undefined) {
      trail.pop()
      continue
    }
    const operation = happened[took] as Recorded
    const state = operation.calledAt > here.until ? illegal : stateAfter(model as Model, here.state, operation)
    if (state === illegal) continue
    const left = here.left.filter((other) => other !== took)
    if (isExplained(left)) return false
    looked += left.length
    if (looked > maxVisits) return undefined
    const configuration = `${left.join()} ${identity(state)}`
    if (tried.has(configuration)) continue
    tried.add(configuration)
    trail.push({ left, until: firstReturn(left), state, next: 0 })
  }
  return true
}
