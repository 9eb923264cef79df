/**
 * The collection of tombstones, with one version vector for a whole node (after Gonçalves, Almeida, Baquero and Fonte 2015, "Concise
 * Server-Wide Causality Management for Eventually Consistent Data Stores").
 *
 * A delete leaves a tombstone: a row whose vector shows which values were deleted. Without it, a stale replica or a late message would
 * bring them back. After a round of anti-entropy, a node reflects all writes of the peer up to the peer's counter. These counters form
 * the node's *horizon*: a write below it that the node does not have must have been deleted. The horizon can thus serve as the vector
 * of every missing row, and replaces all tombstones that it covers. No step depends on a timeout.
 */
import { extension } from "#simulator/kit"
import type { Steps } from "../algorithm/host.ts"
import { descends, type Row, union, type VersionVector } from "../algorithm/versions.ts"
import { AntiEntropy } from "./anti-entropy.ts"

export const Tombstones = extension(
  AntiEntropy,
  (Base) =>
    class Tombstones extends Base {
      override recover(): void {
        super.recover()
        // The row with this node's last dot may have been collected.
        this.counter = Math.max(this.counter, this.host.horizon.value[this.host.id] ?? 0)
      }

      /** Only owners coordinate writes, so the other entries of the horizon do not concern this key. */
      override absent(key: string): Row {
        const owners = this.owners(key)
        const entries = Object.entries(this.host.horizon.value).filter(([node]) => owners.includes(node))
        return { vector: Object.fromEntries(entries), siblings: [] }
      }

      *collectTombstones(): Steps<void> {
        const counters = { ...Object.fromEntries(this.host.synced), [this.host.id]: this.counter }
        const horizon = union(this.host.horizon.value, counters)
        const isDue = (key: string, row: Row) => row.siblings.length === 0 && this.mayCollect(key, row, horizon)
        const keys = [...this.rows].flatMap(([key, row]) => (isDue(key, row) ? key : []))
        if (keys.length === 0) return
        // The horizon must be durable before the tombstones are gone.
        yield* this.host.horizon.set(horizon)
        for (const key of keys) yield* this.update(key, (row) => (isDue(key, row) ? null : row))
      }

      mayCollect(_key: string, tombstone: Row, horizon: VersionVector): boolean {
        return descends(horizon, tombstone.vector)
      }
    },
)
