/**
 * A test for early acknowledgements. Right after a response to a client, the nodes that have synced their writes become
 * unavailable, and all others restart and lose their unsynced data. If the write is then lost, it was acknowledged too early.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { Run } from "#simulator/run"
import { longAbsence, participantsOf, removeAndRestartOthers } from "./correlated.ts"
import type { RunningStrategy } from "./running-strategy.ts"

/** After this many responses that had too few unsynced nodes, one fewer is enough. */
const maxSkips = 4

/** Waits for a response while many nodes have unsynced writes, because an early acknowledgement looks like that. */
export const earlyAcks = (run: Run, prng: Prng): RunningStrategy => {
  const participants = participantsOf(run.nodeInfos, run.input)
  /** For each node or client, the index of its latest entry of each of these kinds. */
  const calls = new Map<number, number>()
  const writes = new Map<number, number>()
  const syncs = new Map<number, number>()
  let minUnsynced = prng.pick([1, 2, 2, 3])
  const { system, parameters, design } = run.setup
  const losesDisk = system.tolerates(parameters, design).damaged > 0 && prng.chance(0.4)
  let skipped = 0
  let synced: readonly string[] = []
  let resumesAt = prng.below(run.input.calmAt / 4)
  return {
    isTrigger: ({ kind, node, peer, index, at }) => {
      if (kind === Kind.call) calls.set(node, index)
      if (kind === Kind.write) writes.set(node, index)
      if (kind === Kind.sync) syncs.set(node, index)
      const call = kind === Kind.send ? calls.get(peer) : undefined
      if (call === undefined || at < resumesAt) return false
      const writers = [...writes].filter(([, write]) => write > call)
      if (writers.length === 0) return false
      synced = writers.flatMap(([each, write]) =>
        (syncs.get(each) ?? -1) > write ? (run.nodeInfos[each]?.id ?? []) : [],
      )
      if (writers.length - synced.length >= minUnsynced) return true
      if (++skipped % maxSkips === 0) minUnsynced--
      return false
    },
    nextFaults: (id) => {
      resumesAt = run.now + longAbsence * 1000 * participants.pace
      const at = run.now + 1
      const faults = removeAndRestartOthers(synced, { id, at }, participants, prng, longAbsence)
      // A design that tolerates a lost disk must not count on the node that had it.
      const wiped = losesDisk && synced.length > 1 ? prng.pick(synced) : ""
      return faults.map((fault, nth) =>
        participants.nodes[nth] === wiped ? { id: fault.id, kind: "wipe", target: wiped, at: fault.at, for: 1 } : fault,
      )
    },
  }
}
