import { type Fault, faultShape, isOldDuplicate, Kind } from "#simulator/world"
import { faultInMillis } from "./event-streams.ts"
import { type EventOrigin, type Events, traceEntries } from "./events.ts"
import type { ViolationStep, Watch } from "./watcher.ts"

/**
 * Returns a function that gives the milliseconds since the last fault and its aftermath ended, or 0 until then. Before the first
 * fault, it gives infinity, so a rule that needs time after the start must say so itself. It ignores faults that `matters` rejects.
 */
export const timeSinceFault = (
  { on, now, aftermath, nodes }: Omit<Watch, "check">,
  matters: (fault: Fault) => boolean = () => true,
): (() => number) => {
  const inForce = new Map<number, Fault>()
  let since = Number.NEGATIVE_INFINITY
  const end = (fault: Fault, time: number) => {
    since = Math.max(since, time + aftermath(faultInMillis(fault)))
  }
  on(traceEntries(Kind.fault, Kind.heal, Kind.calm), ({ kind, n, value }, { time }) => {
    if (kind === Kind.fault) {
      const fault = value
      if (!matters(fault)) return
      if (faultShape(fault.kind).instant) end(fault, time)
      else inForce.set(n, fault)
      return
    }
    // An old duplicate is never in force, but disturbs its receiver when the copy is delivered.
    if (kind === Kind.heal && isOldDuplicate(value) && matters(value)) end(value, time)
    // The recovery phase shuts down the nodes outside its core, and the trace has no fault for that.
    const core = kind === Kind.calm ? new Set(value.core) : undefined
    const losesNodes = core !== undefined && nodes.some(({ id, client }) => !client && !core.has(id))
    if (losesNodes) since = Math.max(since, time)
    for (const [number, fault] of inForce) {
      if (kind === Kind.heal && number !== n) continue
      inForce.delete(number)
      end(fault, time)
    }
  })
  return () => (inForce.size > 0 ? 0 : Math.max(0, now() - since))
}

/** Returns a function that gives the latest event of a stream, or undefined before the first one. */
export const latest = <A>(on: Watch["on"], events: Events<A>): (() => SeenEvent<A> | undefined) => {
  let last: SeenEvent<A> | undefined
  on(events, (value, at) => {
    last = { value, at }
  })
  return () => last
}

/** The value of an event, and where and when it occurred. */
export interface SeenEvent<A> {
  readonly value: A
  readonly at: EventOrigin
}

/** Keeps the last 3 values of a quantity, as steps for the explanation of a violation. */
export class RecentValues<A> {
  readonly #format: (value: A, node: string) => string
  #points: readonly SeenEvent<A>[] = []

  constructor(format: (value: A, node: string) => string) {
    this.#format = format
  }

  add(value: A, at: EventOrigin): void {
    const before = this.#points.filter((point) => point.at.entry !== at.entry).slice(-2)
    this.#points = [...before, { value, at }]
  }

  get steps(): readonly ViolationStep[] {
    return this.#points.map(({ value, at }) => [at, this.#format(value, at.node)])
  }
}
