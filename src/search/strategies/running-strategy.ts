/**
 * Runs an input while a strategy watches the trace and injects faults. Each decision becomes an ordinary
 * fault in the input, so replaying and shrinking need no strategy.
 */

import { type Entry, hashPair, type TraceRetention, uniformBelow } from "#simulator/kernel"
import {
  checkFault,
  defaultStormOptions,
  type Input,
  limitFault,
  noLimits,
  Run,
  type Scenario,
  type StormMode,
  targetsOf,
  withinBudget,
} from "#simulator/run"
import { endOf, explicitEndOf, type Fault, faultShape, type OutgoingMessage } from "#simulator/world"

/** A strategy at work in one run, where it chooses faults as the run proceeds. Jepsen calls this a nemesis. */
export interface RunningStrategy {
  /** Sees each entry, and returns whether to call `nextFaults` once the current event has ended. */
  readonly isTrigger?: (entry: Entry) => boolean
  /** The faults to inject, with ids derived from `id`. They must begin after the current time. */
  readonly nextFaults?: (id: string) => readonly Fault[]
  /** A future time at which to call `nextFaults` even without a trigger. */
  readonly wakesAt?: () => number
  /** A network fault that begins now and affects this message. `isTrigger` has already seen the message's `send` entry. */
  readonly onSend?: (message: OutgoingMessage) => (Omit<Fault, "id" | "at"> & Partial<Pick<Fault, "id">>) | undefined
}

/** Replaces 1 in 3 power losses of plain Node programs by a kill at the same moment, and all of them if they are excluded. */
const sometimesKill = ({ scenario, input }: Run, fault: Fault): Fault => {
  const { id, kind, target, at } = fault
  const { excluded } = scenario.faultLimits ?? noLimits
  if ((kind !== "crash" && kind !== "bounce") || excluded.includes("kill")) return fault
  if (!excluded.includes(kind) && uniformBelow(hashPair(input.seed, at), 3) > 0) return fault
  if (!targetsOf(scenario, input).programs.includes(target)) return fault
  return { id, kind: "kill", target, at, for: endOf(fault, input.calmAt) - at || 1 }
}

/** A strategy's fault within the scenario's limits. Returns undefined if it is excluded, or if too little time is left for it. */
const limited = (run: Run, fault: Fault): Fault | undefined => {
  const [{ faultLimits = noLimits }, { calmAt }] = [run.scenario, run.input]
  const allowed = limitFault(faultLimits, sometimesKill(run, fault), calmAt)
  return allowed && faultLimits.duration && explicitEndOf(allowed) > calmAt ? undefined : allowed
}

/** Whether the scenario's limits and the design allow a fault on its own. */
export const mayInject = (run: Run, fault: Fault): boolean => {
  const allowed = limited(run, fault)
  if (allowed === undefined || checkFault(allowed, targetsOf(run.scenario, run.input)) !== undefined) return false
  return withinBudget(run.setup, { ...run.input, faults: [allowed] }, "any-outage").length > 0
}

/** Whether two faults count towards the same limit of the budget, other than that of absent nodes. */
const addUp = (one: Fault, other: Fault): boolean => {
  const { class: shared } = faultShape(one.kind)
  return (shared === "damage" || shared === "time") && shared === faultShape(other.kind).class
}

/** Ends a fault early, unless it has not yet lasted for the scenario's minimum duration. */
export const heal = (run: Run, id: string): void => {
  const { min } = run.scenario.faultLimits?.duration ?? {}
  if (min === undefined || run.input.faults.every((each) => each.id !== id || each.at + min <= run.now)) run.heal(id)
}

/**
 * Runs an input up to the recovery phase under a strategy. Its faults obey the same budget and limits as random ones.
 *
 * @returns The unfinished run, whose input includes the injected faults.
 */
export const runWithStrategy = (
  scenario: Scenario,
  input: Input,
  start: (run: Run) => RunningStrategy,
  mode: StormMode = "any-outage",
  keep: TraceRetention = "nothing",
): Run => {
  const run = new Run(scenario, input, { keep, digest: false, metrics: false, toleratedOnly: true })
  const { isTrigger, nextFaults, wakesAt, onSend } = start(run)
  const hasRoom = () => run.input.faults.length < (scenario.storm ?? defaultStormOptions).faults
  // A strategy that has used up its faults may still have calls to start.
  const isActive = () => run.now < run.input.calmAt && (hasRoom() || input.operations.length === 0)
  let isDue = false
  run.breakpoint = (entry) => {
    if (!isActive() || isTrigger?.(entry) !== true) return false
    isDue = true
    return true
  }
  if (onSend !== undefined) {
    run.injectOnSend((message) => {
      const fault = isActive() && hasRoom() ? onSend(message) : undefined
      if (fault === undefined) return undefined
      // The input has the fault 1 microsecond earlier, so that on replay it begins before any task of this time sends a message.
      const early = { at: run.now - 1, ...(fault.for !== undefined && { for: fault.for + 1 }) }
      return limited(run, { id: `m${run.input.faults.length}`, ...fault, ...early })
    })
  }
  for (let nth = 0; !run.ended && run.now < run.input.calmAt; ) {
    const alarm = (isActive() && wakesAt?.()) || input.calmAt
    run.advance(Math.min(alarm, run.input.calmAt))
    if (!isDue && (run.now < alarm || run.ended || !isActive())) continue
    isDue = false
    const more = nextFaults?.(`p${nth++}`).flatMap((each) => (each.at < input.calmAt && limited(run, each)) || []) ?? []
    if (more.length === 0) continue
    // Checking the budget is quadratic, so it leaves out the earlier faults that cannot matter.
    const earlier = run.input.faults.filter((fault) => mode === "survivable" || more.some((each) => addUp(fault, each)))
    const allowed = withinBudget(run.setup, { ...input, faults: [...earlier, ...more] }, mode)
    for (const fault of more) if (allowed.includes(fault) && hasRoom()) run.inject(fault)
  }
  return run
}
