/**
 * Fan-out (publish-subscribe). Several services need every message, and each service has several workers. The workers of a service
 * form a consumer group. The topic copies a message into the queue of every group, and within a group the workers compete for it
 * (Hohpe and Woolf 2003, "Publish-Subscribe Channel" and "Competing Consumers").
 */
import { variant } from "#simulator/kit"
import { groupName } from "../algorithm/messages.ts"

/** Assigns workers to consumer groups, and consumer groups to queues. */
export class FanOut {
  /** The consumer groups, one for each service. */
  readonly groups: readonly string[]

  constructor(groupCount: number) {
    this.groups = Array.from({ length: groupCount }, (_, index) => groupName(index))
  }

  /** Workers are assigned to the groups round-robin. */
  groupOf(workerIndex: number): string {
    return this.groups[workerIndex % this.groups.length] ?? ""
  }

  /** Each group reads its own queue, which has the group's name. */
  queueOf(group: string): string {
    return group
  }

  /** The queues that the brokers keep. */
  queues(): readonly string[] {
    return [...new Set(this.groups.map((group) => this.queueOf(group)))]
  }
}

/** `fanout=one-queue`: all services read one queue. A queue gives a message to one consumer, so the other services never get it. */
export const sharedQueue = variant(
  FanOut,
  (Base) =>
    class extends Base {
      override queueOf() {
        return this.groupOf(0)
      }
    },
)
