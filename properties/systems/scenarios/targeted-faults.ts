/**
 * Safeguards in the built-in systems that matter only if a fault comes right after one particular step. Each entry
 * corresponds to a command `shake … --every … --after …`, which finds that step in a recorded run and injects the fault
 * there.
 */
import type { ExhaustiveKind } from "#search"

export interface TargetedFault {
  /** The mechanism of the correct design, as a sentence. */
  readonly mechanism: string
  readonly scenario: string
  readonly every: ExhaustiveKind
  /** The step that precedes the fault, in the syntax of `--after`. */
  readonly after: string
  /** The design that lacks the mechanism, and the invariant that it violates. */
  readonly without: readonly [choice: string, value: string]
  readonly breaks: string
}

export const targetedFaults: readonly TargetedFault[] = [
  {
    mechanism: "The primary acknowledges a write only after a quorum has it on disk.",
    scenario: "replication/storm",
    every: "blackout",
    after: "sends Written",
    without: ["ack", "memory"],
    breaks: "acknowledged-writes-survive",
  },
  {
    mechanism: "The primary counts itself in a quorum only after its own disk has the write.",
    scenario: "replication/storm",
    every: "blackout",
    after: "sends Written",
    without: ["ack", "unsynced-primary"],
    breaks: "acknowledged-writes-survive",
  },
  {
    mechanism: "A node stores its vote on disk, so it cannot vote again in that epoch after a restart.",
    scenario: "replication/storm",
    every: "blackout",
    after: "sends AppendEntriesReply",
    without: ["vote", "in-memory"],
    breaks: "votes-are-binding",
  },
  {
    mechanism: "A node that has seen a newer epoch rejects the old primary (fencing).",
    scenario: "replication/storm",
    every: "isolate",
    after: "sends Written",
    without: ["fence", "none"],
    breaks: "epochs-never-go-back",
  },
  {
    mechanism: "A former primary truncates the entries that it never replicated.",
    scenario: "replication/storm",
    every: "isolate",
    after: "Appended",
    without: ["rejoin", "resume"],
    breaks: "logs-agree",
  },
  {
    mechanism: "The broker acknowledges a message only after a quorum has it on disk.",
    scenario: "queue/storm",
    every: "crash",
    after: "Enqueued",
    without: ["durability", "memory"],
    breaks: "acknowledged-writes-survive",
  },
  {
    mechanism: "A worker writes an effect and its deduplication key in one transaction.",
    scenario: "queue/storm",
    every: "crash",
    after: "sends write",
    without: ["dedupe", "memory"],
    breaks: "effects-happen-once",
  },
  {
    mechanism: "The broker redelivers a message when its worker's lease expires.",
    scenario: "queue/storm",
    every: "crash",
    after: "AttemptStarted",
    without: ["release", "never"],
    breaks: "the-queue-drains",
  },
  {
    mechanism: "The shop writes an order and its event in one transaction (transactional outbox).",
    scenario: "checkout/storm",
    every: "crash",
    after: "gets enqueue",
    without: ["outbox", "write-then-enqueue"],
    breaks: "row-and-event-agree",
  },
  {
    mechanism: "A consumer commits its offset only after the effects are durable.",
    scenario: "partitioned-log/storm",
    every: "crash",
    after: "sends commit",
    without: ["offsets", "before-effect"],
    breaks: "consumed-in-order",
  },
  {
    mechanism: "A flush job first recovers the events that an interrupted flush left behind.",
    scenario: "list/storm",
    every: "crash",
    after: "sends insert",
    without: ["flush", "no-recovery"],
    breaks: "the-list-drains",
  },
  {
    mechanism: "The event store acknowledges a command only after its event is on disk.",
    scenario: "projection/storm",
    every: "crash",
    after: "EventAppended",
    without: ["commit", "buffered"],
    breaks: "acknowledged-events-survive",
  },
  {
    mechanism: "A projection saves its view and its checkpoint in one write.",
    scenario: "projection/storm",
    every: "crash",
    after: "EventApplied",
    without: ["checkpoint", "after"],
    breaks: "each-event-once",
  },
  {
    mechanism: "The store acknowledges an action only after its increment is on disk.",
    scenario: "row-locks/storm",
    every: "crash",
    after: "Counted",
    without: ["count", "buffered"],
    breaks: "acknowledged-actions-are-counted",
  },
  {
    mechanism: "A migration saves its progress on disk.",
    scenario: "schema-migration/storm",
    every: "crash",
    after: "sends step",
    without: ["migrate", "script"],
    breaks: "the-migration-ends",
  },
  {
    mechanism: "After a restart, a cache fetches the changes made since its snapshot.",
    scenario: "cache/storm",
    every: "crash",
    after: "writes /snapshot",
    without: ["restart", "snapshot-only"],
    breaks: "no-stale-entry-remains",
  },
]
