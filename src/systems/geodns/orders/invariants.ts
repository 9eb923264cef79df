/** What must hold of orders: one region takes them at a time, and what is lost with it is no more than was said. */
import { operationName } from "#consistency"
import { type At, agreement, answers, eventually, facts, merge, starts } from "#kit"
import { Applied, Followed, Led, Reset } from "#systems/replication"
import { parametersOf } from "../design.ts"
import { regionsAmong } from "../places.ts"
import { Site, Took } from "../protocol.ts"

/** Clocks differ by so much. */
const slowness = 1.25

export const orderInvariants = {
  "one-active-region-per-epoch": agreement(
    "At most one region takes orders in each epoch (no split brain).",
    merge(
      facts(Led, Took).map(({ epoch }, { node }) => ({ key: epoch, value: node })),
      facts(Followed).map(({ epoch, primary }) => ({ key: epoch, value: primary })),
    ),
    (epoch, region, node) => `${node} sees ${region} as the active region of epoch ${epoch}`,
  ),
  "losses-stay-within-the-rpo": eventually(
    "An acknowledged order is lost only in a failover, and only within the recovery point objective (RPO). With quorum acknowledgement, none is lost.",
    answers(Site, "buy"),
    ({ on, core, design, parameters }) => {
      const most = parametersOf(parameters).rpo * slowness
      /** A retried order counts from when the latest active region first accepted it. */
      const taken = new Map<string, { readonly at: At; readonly epoch: number }>()
      const acked = new Map<string, At>()
      const logs = new Map<string, Set<string>>()
      /** When the active region of each epoch last accepted an order. */
      const last = new Map<number, number>()
      let latestEpoch = 0
      on(facts(Led), ({ epoch }) => {
        latestEpoch = Math.max(latestEpoch, epoch)
      })
      on(facts(Took), ({ order, epoch }, at) => {
        if (epoch > (taken.get(order)?.epoch ?? -1)) taken.set(order, { at, epoch })
        last.set(epoch, at.time)
      })
      on(merge(starts, facts(Reset)), (_, { node }) => void logs.set(node, new Set()))
      on(facts(Applied), ({ request }, { node }) => void logs.get(node)?.add(request))
      on(answers(Site, "buy"), ({ id }, at) => void acked.set(id, at))

      /** Why the design may not lose an order; undefined if it may. */
      const whyNeeded = (order: string): string | undefined => {
        const its = taken.get(order)
        if (its === undefined) return "no region accepted it"
        if (design.ack === "quorum") return "a majority had to store it first"
        if (its.epoch === latestEpoch) return "there was no failover"
        const before = (last.get(its.epoch) ?? its.at.time) - its.at.time
        return before > most
          ? `${its.at.node} acknowledged it ${Math.round(before)} ms before its last order`
          : undefined
      }
      return () => {
        const regions = regionsAmong(core)
        for (const [order, at] of acked) {
          const why = regions.some((region) => logs.get(region)?.has(order)) ? undefined : whyNeeded(order)
          if (why === undefined) continue
          const name = operationName(order)
          return {
            because: `${name} of ${at.node} is in no region's log, and ${why}`,
            steps: [[at, `${at.node} gets an ack for ${name}`]],
          }
        }
        return undefined
      }
    },
  ),
}
