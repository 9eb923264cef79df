/** Which disks have each order. It reads the same logs as the board of each shard's WAL. */
import { type BoardWatch, entryOf, facts } from "#simulator/kit"
import { Appended, Applied, Wal } from "#systems/replication"
import { Ring } from "#systems/ring"
import { shardGroups } from "../algorithm/config.ts"
import type { observeStore } from "../invariants/ledger.ts"

/** The order that a log entry places, if it does. The request of such an entry is "o7 1 for o7 in 1". */
export const orderOfEntry = ({ request }: { readonly request: string }): string | undefined =>
  /^(\S+) \d+ for \1 /.exec(request)?.[1]

export const observeCopies = (watch: BoardWatch, store: ReturnType<typeof observeStore>) => {
  const { on, keep, parameters } = watch
  const shards = new Map(
    shardGroups(parameters).map((replicas) => [
      Ring.shardOf(replicas[0] ?? ""),
      {
        replicas,
        ...Wal.observeDisks(watch, replicas),
        /** By order: the log entries that write its row. A retry after a failover has another entry. */
        entries: keep(new Map<string, readonly Wal.Placed[]>()),
      },
    ]),
  )
  /** By replica: the rows that the entry which it is applying has written. */
  const written = keep(new Map<string, string[]>())

  const add = (node: string, id: string, { lsn, epoch, request }: Wal.Placed) => {
    const shard = shards.get(Ring.shardOf(node))
    const known = shard?.entries.get(id) ?? []
    if (!known.some((entry) => shard?.logs.of(node).hasAt(entry)))
      shard?.entries.set(id, Object.freeze([...known, { lsn, epoch, request }]))
  }
  on(facts(Appended), (entry, { node }) => {
    const id = orderOfEntry(entry)
    if (id !== undefined) add(node, id, entry)
  })
  // An order that moves to another shard arrives in an entry that does not name it.
  on(facts(Ring.Stored), ({ key }, { node }) => void entryOf(written, node, []).push(key))
  on(facts(Applied), (entry, { node }) => {
    const [id, entries] = [orderOfEntry(entry), shards.get(Ring.shardOf(node))?.entries]
    // A shard refuses an entry whose key it no longer owns.
    if (id !== undefined && entries?.has(id) && !store.replicas.get(node)?.has(id))
      entries.set(id, Object.freeze(entries.get(id)?.filter(({ request }) => request !== entry.request) ?? []))
    for (const key of written.get(node) ?? []) add(node, key, entry)
    written.delete(node)
  })
  on(facts(Ring.Dropped), ({ keys }, { node }) => {
    const shard = Ring.shardOf(node)
    for (const key of keys) if (store.ownerOf(key) !== shard) shards.get(shard)?.entries.delete(key)
  })

  return {
    /** The replicas of a shard that have an order on disk. By default, it is the shard that owns the order. */
    holdersOf: (id: string, name = store.ownerOf(id)): readonly string[] => {
      const shard = shards.get(name)
      const entries = shard?.entries.get(id) ?? []
      const isOnDisk = (node: string) =>
        entries.some((entry) => entry.lsn <= (shard?.logs.syncedOn(node) ?? 0) && shard?.logs.of(node).hasAt(entry))
      return shard?.replicas.filter(isOnDisk) ?? []
    },
    /** Whether a replica has logged an order on a disk that is damaged, so that only its recovery can show if the copy is left. */
    isInDoubt: (id: string, node: string): boolean => {
      const shard = shards.get(Ring.shardOf(node))
      const isLogged = shard?.entries.get(id)?.some((entry) => shard.logs.of(node).hasAt(entry)) === true
      return isLogged && shard?.broken.get(node) === "damaged"
    },
    /** The orders that any replica of a shard has logged, oldest first. */
    ordersOf: (name: string): readonly string[] => [...(shards.get(name)?.entries.keys() ?? [])],
  }
}
