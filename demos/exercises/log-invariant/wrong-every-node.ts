/** A wrong attempt: every node has every acknowledged write. */
import type { Cluster } from "./exercise.ts"

export const invariant = ({ logs, acknowledged }: Cluster): boolean =>
  Object.values(logs).every((log) => acknowledged.every((write) => log.includes(write)))
