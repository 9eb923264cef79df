/** Fixtures for monitor.test.ts and monitor.slow.test.ts. */
import { expect } from "vitest"
import { type History, type HistoryEntry, unknown } from "../../../../src/simulator/consistency/history.ts"
import { checkLinearizable, type NotLinearizable } from "../../../../src/simulator/consistency/linearizable/check.ts"
import type { Model } from "../../../../src/simulator/consistency/linearizable/model.ts"
import { LinearizabilityMonitor } from "../../../../src/simulator/consistency/linearizable/monitor.ts"

interface Event {
  readonly at: number
  readonly operation: HistoryEntry
  readonly isReturn: boolean
}

/** The calls and returns in time order. At equal times, calls come first or last. */
export const eventsOf = (history: History, callsFirst: boolean): readonly Event[] => {
  const rank = ({ operation, isReturn }: Event): number => {
    if (!isReturn) return 1
    return callsFirst || operation.calledAt === operation.returnedAt ? 2 : 0
  }
  return history
    .flatMap((operation): Event[] => [
      { at: operation.calledAt, operation, isReturn: false },
      { at: operation.returnedAt, operation, isReturn: true },
    ])
    .filter(({ at }) => at < Number.POSITIVE_INFINITY)
    .sort((a, b) => a.at - b.at || rank(a) - rank(b))
}

const stillOpen = { returnedAt: Number.POSITIVE_INFINITY, outcome: unknown("still open") }

/** Feeds a history to a monitor, and compares each result with a check of the prefix. Returns the violated keys. */
export const follow = (model: Model, history: History, callsFirst = true): readonly string[] => {
  const monitor = new LinearizabilityMonitor(model, expect.unreachable)
  const soFar = new Map<string, HistoryEntry>()
  const violated = new Map<string, NotLinearizable>()
  for (const { at, operation, isReturn } of eventsOf(history, callsFirst)) {
    const { id, process, input, outcome } = operation
    soFar.set(id, isReturn ? operation : { ...operation, ...stillOpen })
    if (!isReturn) {
      monitor.called(id, process, at, input)
      continue
    }
    const reported = monitor.returned(id, at, outcome)
    const key = model.keyOf?.(input) ?? ""
    if (violated.has(key)) {
      expect(reported).toBeUndefined()
      continue
    }
    const prefix = [...soFar.values()].filter((other) => (model.keyOf?.(other.input) ?? "") === key)
    const { verdict } = checkLinearizable(model, prefix)
    expect(reported?.verdict ?? "holds").toBe(verdict)
    if (reported === undefined) continue
    const checked = checkLinearizable(model, prefix) as NotLinearizable
    expect(reported).toEqual(checked)
    violated.set(key, reported)
    // The evidence shows the operations as they were at this time.
    for (const each of reported.evidence) expect(each).toEqual(soFar.get(each.id))
  }
  return [...violated.keys()]
}
