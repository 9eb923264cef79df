/** The flawed designs. Each overrides only the members that differ from the default. designs.ts lists what it breaks. */
import * as Effect from "effect/Effect"
import { variant } from "#simulator/kit"
import { groupPartition } from "./config.ts"
import { Controller } from "./controller.ts"
import { type Batch, Consumer, Database, Group } from "./extensions/consumer-group.ts"
import type { PartitionState } from "./messages.ts"
import { Replica } from "./replica.ts"

// Replication

/** `acks=leader`: Kafka's `acks=1`. A failover loses the entries that the new leader had not fetched. */
export const leaderOnly = variant(
  Replica,
  (Base) =>
    class extends Base {
      override mayAcknowledge(offset: number) {
        // This is a setting of producers, so it does not apply to the group coordinator.
        return this.partition !== groupPartition || super.mayAcknowledge(offset)
      }
    },
)

/** `min-insync=one`: once the ISR has shrunk to the leader, "all in-sync replicas" are one disk. */
export const commitAlone = variant(
  Replica,
  (Base) =>
    class extends Base {
      override readonly minInSync = 1
    },
)

/** `min-insync=one`: the leader can commit alone, so only the last member of the ISR remains eligible. */
export const lastReplicaOnly = variant(
  Controller,
  (Base) =>
    class extends Base {
      override readonly minInSync = 1
    },
)

/** `election=unclean`: the partition stays available, but the other replicas truncate what its new leader lacks. */
export const uncleanElection = variant(
  Controller,
  (Base) =>
    class extends Base {
      override candidates(state: PartitionState) {
        return [...super.candidates(state), ...this.host.brokers]
      }
    },
)

/**
 * `truncate=high-watermark`: Kafka before KIP-101. A follower's high watermark lags, so it deletes committed entries while it
 * is still in the ISR. They are lost if it is elected before it has fetched them again.
 */
export const truncateToHighWatermark = variant(
  Replica,
  (Base) =>
    class extends Base {
      override *truncate(_leader: string, epoch: number) {
        yield* this.inEpoch(epoch, () => this.truncateTo(this.highWatermark, true))
      }
    },
)

// The consumer group

/** `offsets=before-effect`: a crash or a rebalance after the commit skips the rest of the batch. */
export const commitFirst = variant(
  Consumer,
  (Base) =>
    class extends Base {
      override *handle(batch: Batch) {
        yield* this.commit(batch)
        yield* this.process(batch)
      }
    },
)

/** `reset=latest`: Kafka's default for `auto.offset.reset`. It skips the entries that were appended before the first commit. */
export const startAtEnd = variant(
  Consumer,
  (Base) =>
    class extends Base {
      override firstOffset(partition: number) {
        return Effect.map(this.cluster.leaderOf(partition).backlog({ partition, offset: 0 }), ({ length }) => length)
      }
    },
)

/** `fence=none`: the coordinator accepts a commit from any generation. */
export const unfencedCommits = variant(
  Group,
  (Base) =>
    class extends Base {
      override isStale() {
        return false
      }
    },
)

/** `fence=none`: the database accepts a write from a consumer whose partition was reassigned. */
export const unfencedWrites = variant(
  Database,
  (Base) =>
    class extends Base {
      override isStale() {
        return false
      }
    },
)
