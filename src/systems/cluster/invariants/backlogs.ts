/** The work behind an order ends. Every view may have an order while a shard or a broker still tries to deliver it. */
import { type EventOrigin, entryOf, eventually, facts, merge, starts, workEnds } from "#simulator/kit"
import { GeoDns } from "#systems/geodns"
import { Cqrs } from "#systems/projection"
import { Queue } from "#systems/queue"
import { Reset } from "#systems/replication"
import { Ring } from "#systems/ring"
import { rowIn } from "../algorithm/messages.ts"

const outboxDrains = eventually(
  "After faults stop, the outbox of every shard becomes empty.",
  facts(Ring.Stored),
  ({ on, core }) => {
    /** By replica: when it stored each order that is not marked as sent. */
    const outboxes = new Map<string, Map<string, EventOrigin>>()
    const outboxOf = (node: string) => entryOf(outboxes, node, new Map())
    on(merge(starts, facts(Reset)), (_, { node }) => void outboxes.delete(node))
    on(facts(Ring.Stored), ({ key, content }, at) => {
      if (rowIn(content).isSent) outboxOf(at.node).delete(key)
      else outboxOf(at.node).set(key, at)
    })
    on(facts(Ring.Dropped), ({ keys }, { node }) => {
      for (const key of keys) outboxOf(node).delete(key)
    })
    return () => {
      const [unsent] = core.flatMap((node) => [...outboxOf(node)])
      if (unsent === undefined) return undefined
      const [id, at] = unsent
      return {
        because: `${id} is still in the outbox of ${at.node}`,
        steps: [[at, `${at.node} stores ${id} in its outbox`]],
      }
    }
  },
)

/** Each view is a consumer group. The messages for a view that stays down must stay in the queue. */
const queueDrains = Queue.queueDrains(
  "After faults stop, the queue of every view that is up becomes empty.",
  (view, core) => core.includes(view),
)

export const backlogInvariants = {
  "the-outbox-drains": outboxDrains,
  "the-queue-drains": queueDrains,
  "work-ends": workEnds(
    (message) => GeoDns.isPeriodic(message) || Queue.isPeriodic(message) || Cqrs.isPeriodic(message),
    GeoDns.isLoad,
  ),
}
