/** What answers rest on, in a recorded run: the nodes behind each, and whose disks had it by then (lineage-driven, Alvaro et al., 2015). */

import type { RunResult } from "#run"
import { traceOperation } from "#run"
import { type Entry, Kind } from "#sim"
import { byClass } from "./classes.ts"

/** The most answers of a recording whose past is looked for. */
const mostAnswers = 100

/** What an answer to a client rests on: the nodes behind it, and the instants at which they did something for it. */
export interface Support {
  readonly operation: string
  readonly nodes: readonly string[]
  readonly instants: readonly number[]
  readonly answeredAt: number
  /** The nodes that had synced anything by then since they had heard of the operation. */
  readonly synced: readonly string[]
}

/** The supports of answers, by class: which nodes, and which disks. */
export const supportsOf = ({ trace, world, input }: RunResult): ReadonlyMap<string, readonly Support[]> => {
  const nameOf = ({ node }: Entry): string => world.nodes[node]?.id ?? ""
  const answers = [...trace].filter(({ kind, at }) => kind === Kind.return && at < input.calmAt)
  const syncs = [...trace].filter(({ kind }) => kind === Kind.sync)
  const stride = Math.ceil(answers.length / mostAnswers)
  return byClass(
    answers
      .filter((_, nth) => nth % stride === 0)
      .flatMap(({ index, at }): readonly (readonly [string, Support])[] => {
        const operation = traceOperation(trace, index, index + 1)
        const steps = operation?.steps.filter(({ entry }) => world.nodes[entry.node]?.client === false) ?? []
        if (operation === undefined || steps.length === 0) return []
        const nodes = [...new Set(steps.map(({ entry }) => nameOf(entry)))]
        const instants = [...new Set([...steps.map(({ entry }) => entry.at), at])]
        const answeredAt = steps.findLast(({ awaited }) => awaited)?.entry.at ?? at
        const synced = nodes.filter((id) => {
          const heardAt = steps.find(({ entry }) => nameOf(entry) === id)?.entry.at ?? at
          return syncs.some((sync) => nameOf(sync) === id && sync.at > heardAt && sync.at <= answeredAt)
        })
        return [[`${nodes} ${synced}`, { operation: operation.id, nodes, instants, answeredAt, synced }]]
      }),
  )
}
