/** The user's changes to a run: injecting, healing and stopping faults, and intercepting a link. All of them become part of the input. */
import type { Input } from "#run"
import { type Fault, faultShape } from "#world"

/** The default duration of a fault that moves from node to node, in microseconds. */
const usualPlan = 5_000_000

/** A user action and the time at which it takes effect. */
export type FaultAction =
  | { readonly _tag: "struck"; readonly at: number; readonly fault: Fault }
  | { readonly _tag: "healed"; readonly at: number; readonly id: string }
  | { readonly _tag: "calmed"; readonly at: number }

/** A fault as the user requests it, without an id or a start time. */
export type FaultRequest = Pick<Fault, "kind" | "target"> & Partial<Pick<Fault, "value" | "mode">>

/** Applies the user's actions to an input. */
export const inputOf = (origin: Input, actions: readonly FaultAction[]): Input => {
  let { faults, calmAt } = origin
  for (const action of actions) {
    if (action._tag === "struck") faults = [...faults, action.fault]
    else if (action._tag === "healed")
      faults = faults.map((fault) => (fault.id === action.id ? { ...fault, for: action.at - fault.at } : fault))
    else {
      calmAt = action.at
      faults = faults.filter(({ at }) => at < calmAt)
    }
  }
  return { ...origin, faults, calmAt, until: calmAt + origin.until - origin.calmAt }
}

/** Gives an explicit duration to a fault that moves from node to node. It needs one, because a session's end is not known in advance. */
export const planned = (fault: Fault): Fault =>
  faultShape(fault.kind).optional && fault.value === undefined
    ? { ...fault, value: fault.for ?? usualPlan, for: fault.for ?? usualPlan }
    : fault
