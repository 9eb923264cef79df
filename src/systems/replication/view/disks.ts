/** The logs of some replicas, and how much of each is on disk. Every board that shows copies reads them here. */
import { type BoardWatch, facts, wipes } from "#simulator/kit"
import { Synced } from "../facts.ts"
import { logChanges, ObservedLogs } from "../invariants/observed-logs.ts"

/** Follows the logs of one replica group. The run may have other groups. */
export const observeDisks = ({ on, keep }: BoardWatch, replicas: readonly string[]): ObservedLogs => {
  const logs = keep(new ObservedLogs())
  on(logChanges, (fact, { node }) => void (replicas.includes(node) && logs.update(node, fact)))
  on(facts(Synced), (fact, { node }) => void (replicas.includes(node) && logs.update(node, fact)))
  on(wipes, (_, { node }) => void (replicas.includes(node) && logs.wipe(node)))
  return logs
}
