/** What a default board shows of a replicated log: its primary and the entries of each node. */
import { cells, type Events, facts, type StateView } from "#simulator/kit"
import {
  Appended,
  Elected,
  type EntryId,
  Followed,
  lastRecovered,
  Recovered,
  SnapshotInstalled,
  SteppedDown,
  Synced,
  Truncated,
} from "../algorithm/facts.ts"

const nameOf = ({ request, epoch }: EntryId): string => (request === "" ? `e${epoch}` : request)

/** Emits the epoch when a node becomes the primary, and null when it steps down or follows another node. */
export const leadership: Events<string | null> = facts(Elected, Followed, SteppedDown).map((fact) =>
  fact._tag === "Elected" ? `epoch ${fact.epoch}` : null,
)

/**
 * One cell for each entry of a log. It shows the request id, or the epoch for a no-op entry. A snapshot from which the
 * node has started is one cell with its range of LSNs.
 */
export const logState: StateView = cells(
  facts(Appended).map(({ lsn, ...entry }) => ({ [lsn]: nameOf(entry) })),
  facts(Truncated).map(({ lsn }) => ({ [lsn + 1]: null })),
  facts(Recovered, SnapshotInstalled).map(() => []),
  facts(SnapshotInstalled).map(({ lsn }) => ({ [lsn]: `1–${lsn}` })),
  facts(Recovered).map(({ snapshot, entries }) => ({
    ...(snapshot && { [snapshot.lsn]: `1–${snapshot.lsn}` }),
    ...Object.fromEntries(entries.map((entry, nth) => [(snapshot?.lsn ?? 0) + nth + 1, nameOf(entry)])),
  })),
  facts(Recovered).map((fact) => (lastRecovered(fact) > 0 ? { synced: lastRecovered(fact) } : undefined)),
  facts(Synced).map(({ lsn }) => ({ synced: lsn })),
)
