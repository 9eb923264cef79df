/** A wrong attempt: no log has a write twice. */
import type { Cluster } from "./exercise.ts"

export const invariant = ({ logs }: Cluster): boolean =>
  Object.values(logs).every((log) => new Set(log).size === log.length)
