/**
 * Failovers right after stale messages. A node that mishandles an old message is usually corrected by the next one from the same
 * sender, so the mistake shows only if the sender fails first, and no third node makes up for it.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { Run } from "#simulator/run"
import { MessageKind } from "#simulator/world"
import { participantsOf } from "./correlated.ts"
import { heal, type RunningStrategy } from "./running-strategy.ts"

/**
 * Keeps one node at a time partitioned from the others. When a message arrives after several later ones on its link, its sender
 * becomes that node. The input must have faults that reorder messages.
 */
export const staleMessages = (run: Run, prng: Prng): RunningStrategy => {
  const { nodes } = participantsOf(run.nodeInfos, run.input)
  const minOvertakers = prng.pick([2, 4, 6])
  /** The numbers of the latest messages that arrived on each link. */
  const arrived = new Map<string, number[]>()
  let victim: string | undefined = prng.pick(nodes)
  let outage: string | undefined
  return {
    isTrigger: ({ kind, detail, node, peer, n }) => {
      const [to, from] = [run.nodeInfos[node], run.nodeInfos[peer]]
      if (kind === Kind.deliver && detail !== MessageKind.answer && to?.client === false && from?.client === false) {
        const link = `${peer} ${node}`
        const latest = arrived.get(link) ?? []
        if (latest.length === minOvertakers && latest.every((other) => other > n)) victim = from.id
        arrived.set(link, [...latest, n].slice(-minOvertakers))
      }
      return victim !== undefined && nodes.length > 1
    },
    nextFaults: (id) => {
      const target = `${victim}|${nodes.filter((each) => each !== victim).join("+")}`
      victim = undefined
      if (outage !== undefined) heal(run, outage)
      outage = id
      // Start after the previous partition has healed, so that the two do not overlap.
      const at = run.now + 2
      return [{ id, kind: "partition", target, at, for: run.input.calmAt - at }]
    },
  }
}
