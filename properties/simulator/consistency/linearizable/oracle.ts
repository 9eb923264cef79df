/**
 * The linearizability oracle: a readable version of the Wing & Gong search (1993) with Lowe's cache (2017), as in
 * Porcupine. It shares no code with the checker, and uses only the model's steps.
 */
import type { History } from "../../../../src/simulator/consistency/history.ts"
import { illegal, type Model } from "../../../../src/simulator/consistency/linearizable/model.ts"

interface Event {
  readonly operation: number
  readonly isCall: boolean
  readonly at: number
}

const isAnswered = (history: History, operation: number): boolean => history[operation]?.outcome._tag === "ok"

/**
 * Whether the operations of one object are linearizable, or undefined if that takes more than `maxConfigurations` configurations.
 */
export const isLinearizable = <State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  maxConfigurations = Number.POSITIVE_INFINITY,
): boolean | undefined => {
  const events: Event[] = history.flatMap(({ calledAt, returnedAt, outcome }, operation) =>
    outcome._tag === "refused"
      ? []
      : [
          { operation, isCall: true, at: calledAt },
          { operation, isCall: false, at: outcome._tag === "ok" ? returnedAt : Number.POSITIVE_INFINITY },
        ],
  )
  events.sort((a, b) => (a.at === b.at ? Number(b.isCall) - Number(a.isCall) : a.at - b.at))

  const lifted = new Set<number>()
  const seen = new Set<string>()
  const trail: { readonly operation: number; readonly state: State; readonly event: number }[] = []
  let state = model.initial
  let next = 0
  const isThere = (event: Event | undefined): event is Event => event !== undefined && !lifted.has(event.operation)
  // A history is in call order, and a process calls one operation at a time.
  const isOvertaking = (operation: number): boolean =>
    history.some(
      ({ process, returnedAt }, other) =>
        other < operation &&
        !lifted.has(other) &&
        isAnswered(history, other) &&
        process === history[operation]?.process &&
        returnedAt === history[operation].calledAt,
    )

  for (;;) {
    while (next < events.length && !isThere(events[next])) next++
    const event = events[next]
    if (event === undefined || (!event.isCall && !isAnswered(history, event.operation))) return true
    if (event.isCall && isOvertaking(event.operation)) next++
    else if (event.isCall) {
      const { input, outcome } = history[event.operation] as History<Input, Output>[number]
      const after = outcome._tag === "ok" ? model.step(state, input, outcome.value) : model.stepUnknown(state, input)
      if (after !== illegal) {
        const done = [...lifted, event.operation].sort((a, b) => a - b)
        const configuration = JSON.stringify([done, after])
        if (!seen.has(configuration)) {
          seen.add(configuration)
          if (seen.size > maxConfigurations) return undefined
          trail.push({ operation: event.operation, state, event: next })
          lifted.add(event.operation)
          state = after
          next = 0
          continue
        }
      }
      next++
    } else {
      const last = trail.pop()
      if (last === undefined) return false
      lifted.delete(last.operation)
      state = last.state
      next = last.event + 1
    }
  }
}
