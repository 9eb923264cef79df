/** What happened in a run that is worth telling. */
import { type Entry, Kind } from "#sim"
import { resolve } from "../resolve.ts"
import type { RunResult } from "../result.ts"

type Played = Pick<RunResult, "scenario" | "input" | "world">

/** Whether what a node did is a turning point, as its system sees it. */
export const turningPointsOf = ({ scenario, input, world }: Played): ((entry: Entry) => boolean) => {
  const systems = new Map(resolve(scenario, input).map(({ as, system }) => [as, system]))
  return ({ kind, node, value }) =>
    kind === Kind.fact && systems.get(world.nodes[node]?.part ?? "")?.isTurningPoint?.(value) === true
}

/** Whether an entry is worth a line of its own in a story. */
export const isNotable = (result: Played): ((entry: Entry) => boolean) => {
  const isTurningPoint = turningPointsOf(result)
  const notable = new Set<number>([
    Kind.crash,
    Kind.pause,
    Kind.resume,
    Kind.stop,
    Kind.stopped,
    Kind.damage,
    Kind.fault,
    Kind.heal,
    Kind.calm,
    Kind.log,
  ])
  return (entry) => {
    if (notable.has(entry.kind)) return true
    if (entry.kind === Kind.boot) return entry.n > 0
    return isTurningPoint(entry)
  }
}
