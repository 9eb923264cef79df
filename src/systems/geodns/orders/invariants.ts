/** What must hold of orders: one region takes them at a time, and what is lost with it is no more than was said. */
import { agreement, answers, eventually, facts, merge } from "#kit"
import { Applied, Followed, Led } from "#systems/replication"
import { parametersOf } from "../design.ts"
import { Site, Took } from "../protocol.ts"

/** Clocks differ by so much. */
const slowness = 1.25

export const orderInvariants = {
  "one-active-region-per-epoch": agreement(
    "At most one region takes orders in each epoch (no split brain).",
    merge(
      facts(Led).map(({ epoch }, { node }) => ({ key: epoch, value: node })),
      facts(Followed).map(({ epoch, primary }) => ({ key: epoch, value: primary })),
    ),
    (epoch, region, node) => `${node} sees ${region} as the active region of epoch ${epoch}`,
  ),
  "losses-stay-within-the-rpo": eventually(
    "An acknowledged order is lost only when the active region is lost, and only within the recovery point objective (RPO).",
    // Another region has taken over: what was told before is put to the test.
    facts(Took).mapAccum(
      () => 0,
      (latest, { epoch }) => [Math.max(latest, epoch), latest > 0 && epoch > latest ? [epoch] : []],
    ),
    ({ on, parameters }) => {
      const most = parametersOf(parameters).rpo * slowness
      const taken = new Map<string, { readonly at: number; readonly epoch: number; readonly by: string }>()
      const told = new Set<string>()
      const safe = new Set<string>()
      /** When each epoch's region answered for an order last. */
      const last = new Map<number, number>()
      on(facts(Took), ({ order, epoch }, { node, time }) => {
        if (!taken.has(order)) taken.set(order, { at: time, epoch, by: node })
        last.set(epoch, time)
      })
      on(facts(Applied), ({ request }) => void safe.add(request))
      on(answers(Site, "buy"), ({ id }) => void told.add(id))
      return () => {
        for (const order of told) {
          const its = taken.get(order)
          if (its === undefined || safe.has(order)) continue
          const before = (last.get(its.epoch) ?? its.at) - its.at
          if (before <= most) continue
          return `${order} is in no region's log, and ${its.by} acknowledged it ${Math.round(before)} ms before its last order`
        }
        return undefined
      }
    },
  ),
}
