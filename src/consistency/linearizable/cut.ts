// A cut point is a time before which the history can be dropped: every linearization of the completed operations leaves
// the object in its initial state, except for open operations that could equally take effect later.
//
// Cut points shrink the evidence for models that define only their steps. The search tracks all configurations from
// return to return, until there are too many.
import type { Recorded } from "../history.ts"
import { identityOf } from "./identity.ts"
import { illegal, type Model } from "./model.ts"
import { deadline } from "./dependencies.ts"

/** The maximum work spent on configurations, and the maximum number of open operations whose orders are all tried. */
const maxCutConfigurations = 200_000
const maxOpenAtCut = 5

/** The operations that took effect but have not returned, and the resulting state. */
interface Configuration {
  readonly open: readonly number[]
  readonly state: unknown
}

/**
 * Yields the operations that remain after each cut point, shortest suffix first. They are of one key, in call order.
 */
export function* suffixesAfterCuts(model: Model, operations: readonly Recorded[]): Generator<readonly Recorded[]> {
  const returns = operations
    .flatMap(({ outcome }, i) => (outcome._tag === "ok" ? [i] : []))
    .sort((a, b) => deadline(operations[a] as Recorded) - deadline(operations[b] as Recorded))
  const found = findCutPoints(model, operations, returns)
  for (const count of found.reverse()) {
    const gone = new Set(returns.slice(0, count))
    yield operations.filter((_, i) => !gone.has(i))
  }
}

/** The cut points, each as the number of returns before it. */
const findCutPoints = (model: Model, operations: readonly Recorded[], returns: readonly number[]): number[] => {
  const identity = model.identity?.bind(model) ?? identityOf
  const name = ({ open, state }: Configuration): string => `${open.join()} ${identity(state)}`
  const after = (state: unknown, operation: number): unknown => {
    const { input, outcome } = operations[operation] as Recorded
    return outcome._tag === "ok" ? model.step(state, input, outcome.value) : model.stepUnknown(state, input)
  }
  /** Whether some order of the open operations leads from one state to the other. */
  const lead = (open: readonly number[], from: unknown, to: unknown): boolean =>
    from !== illegal &&
    open.length <= maxOpenAtCut &&
    (open.length === 0
      ? identity(from) === identity(to)
      : open.some((next) =>
          lead(
            open.filter((other) => other !== next),
            after(from, next),
            to,
          ),
        ))

  const found: number[] = []
  let called: number[] = []
  let next = 0
  let followed = 0
  let configurations: readonly Configuration[] = [{ open: [], state: model.initial }]
  for (const [stage, returning] of returns.entries()) {
    const instant = deadline(operations[returning] as Recorded)
    while (next < operations.length && (operations[next] as Recorded).calledAt <= instant) called.push(next++)
    const passed = new Map<string, Configuration>()
    const reached = new Set<string>()
    const stack = [...configurations]
    for (let configuration = stack.pop(); configuration !== undefined; configuration = stack.pop()) {
      const { open, state } = configuration
      if (open.includes(returning)) {
        const rest = { open: open.filter((other) => other !== returning), state }
        passed.set(name(rest), rest)
        continue
      }
      followed += called.length
      if (followed > maxCutConfigurations) return found
      for (const operation of called) {
        const to = open.includes(operation) ? illegal : after(state, operation)
        if (to === illegal) continue
        const there = { open: [...open, operation].sort((a, b) => a - b), state: to }
        if (!reached.has(name(there))) stack.push(there)
        reached.add(name(there))
      }
    }
    configurations = [...passed.values()]
    called = called.filter((operation) => operation !== returning)
    if (configurations.every(({ open, state }) => lead(open, model.initial, state))) found.push(stage + 1)
  }
  return found
}
