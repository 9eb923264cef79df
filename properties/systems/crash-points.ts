/** Crash-point testing: run a scenario once, then rerun it with a crash right after each of its events. */
import { type Input, type RunResult, run, type Scenario } from "#run"
import type { Entry } from "#world"

/** A time just after an event, and the node that crashes then. */
export interface Point {
  /** In microseconds. */
  readonly at: number
  readonly node: string
}

/** The distinct crash points of a run. `of` returns the nodes to crash after a trace entry, or "enough" to stop. */
export const pointsOf = (
  { trace }: RunResult,
  of: (entry: Entry) => readonly string[] | "enough",
): readonly Point[] => {
  const found = new Map<string, Point>()
  for (const entry of trace) {
    const nodes = of(entry)
    if (nodes === "enough") break
    for (const node of nodes) found.set(`${entry.at} ${node}`, { at: entry.at + 1, node })
  }
  return [...found.values()]
}

/** How long a node is down, in microseconds. */
const down = 60_000

/** Runs `baseline` with crashes at these points, in addition to its own faults. */
export const crashedAt = (scenario: Scenario, baseline: Input, points: readonly Point[]): RunResult => {
  const faults = points.map(({ at, node }, nth) => ({
    id: nth === 0 ? "f" : `f${nth + 1}`,
    kind: "crash" as const,
    target: node,
    at,
    for: down,
  }))
  return run(scenario, { ...baseline, faults: [...baseline.faults, ...faults] }, { keep: "nothing", digest: false })
}
