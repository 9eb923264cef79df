/**
 * Rare calls, such as a change of members, that successive leaders leave unfinished. Random calls are mostly reads and writes, so two
 * leaders in a row almost never get such a call, and least of all before the second one has reached a follower.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { Operation, Run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { participantsOf } from "./correlated.ts"
import { leaderDetector } from "./leader-chase.ts"
import { heal, type RunningStrategy } from "./running-strategy.ts"

/** The share of the later leaders that first get time to commit. The first leader always does. */
const settledShare = 1 / 3
/** The range of that time, in microseconds at the default pace. */
const [minSettle, maxSettle] = [30_000, 150_000]

/** Partitions each leader from the other servers, and makes one call after another, until one does not return. */
export const unfinishedCalls = (run: Run, prng: Prng, calls: readonly Operation[]): RunningStrategy => {
  const { nodes, clients, pace } = participantsOf(run.nodeInfos, run.input)
  const isElected = leaderDetector(run)
  let next: { readonly leader: string; readonly at: number } | undefined
  let partition: string | undefined
  /** The client that calls the partitioned leader. It reaches both sides. */
  let caller: string | undefined

  const call = (): void => {
    const [operation, at] = [calls[run.input.operations.length], run.now + 10]
    if (operation && caller !== undefined && run.isIdle(caller) && at < run.input.calmAt)
      run.call({ ...operation, client: caller, at })
  }

  /** The other clients are on the far side, or their retries would give this leader the calls of its predecessors. */
  const isolate = (leader: string, id: string): readonly Fault[] => {
    caller = clients.find((client) => run.isIdle(client))
    const others = [...nodes, ...clients].filter((each) => each !== leader && each !== caller)
    partition = id
    call()
    // The previous partition ends 1 microsecond from now, so this one does not overlap it.
    const at = run.now + 2
    return others.length === 0 ? [] : [{ id, kind: "partition", target: `${leader}|${others.join("+")}`, at }]
  }

  return {
    wakesAt: () => next?.at ?? run.input.calmAt,
    isTrigger: (entry) => {
      const node = run.nodeInfos[entry.node]?.id ?? ""
      if (!isElected(entry)) return entry.kind === Kind.return && node === caller
      const settles = partition === undefined || prng.chance(settledShare)
      next = { leader: node, at: entry.at + (settles ? prng.logUniform(minSettle, maxSettle) * pace : 0) }
      caller = undefined
      return true
    },
    nextFaults: (id) => {
      if (next === undefined) {
        call()
        return []
      }
      if (partition !== undefined) heal(run, partition)
      if (run.now < next.at) return []
      const { leader } = next
      next = undefined
      return isolate(leader, id)
    },
  }
}
