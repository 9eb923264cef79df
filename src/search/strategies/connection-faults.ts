/**
 * Faults that aim at the data on TCP connections. A reset at a random time usually hits an idle connection. The bugs are where a
 * request has been applied and its response is lost, or where a request arrives after its sender has given up.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import type { Run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import type { RunningStrategy } from "./running-strategy.ts"

/** The number of segments after a reset that are likely to belong to the reconnection, where a second reset finds further bugs. */
const recoverySegments = 12

/** Resets a connection right after it has sent or received data, or delays the data for longer than typical timeouts. */
export const connectionFaults = (run: Run, prng: Prng): RunningStrategy => {
  const { calmAt } = run.input
  const faultsPerRun = prng.pick([2, 4, 8])
  const lateShare = prng.pick([0, 0.5, 1])
  const chanceInRecovery = prng.pick([0, 0.15])
  let segments = 0
  let lastReset = Number.NEGATIVE_INFINITY
  let next: Pick<Fault, "target" | "mode"> | undefined
  let isLate = false
  return {
    isTrigger: ({ kind, node, peer, value }) => {
      isLate = false
      if ((kind !== Kind.send && kind !== Kind.deliver) || (value as TcpSegment | null)?._tag !== "~bytes") return false
      if (node === peer) return false
      // The rate so far predicts how many segments the run has.
      const expected = (++segments * calmAt) / (run.now + calmAt / 8)
      const isRecovering = segments - lastReset <= recoverySegments
      if (!prng.chance(Math.min(0.25, faultsPerRun / expected) + (isRecovering ? chanceInRecovery : 0))) return false
      if (prng.chance(lateShare)) {
        isLate = kind === Kind.send
        return false
      }
      const ends = [node, peer].map((each) => run.nodeInfos[each]?.id)
      next = {
        target: (prng.chance(0.5) ? ends : ends.reverse()).join("->"),
        ...(prng.chance(0.4) && { mode: "one-sided" }),
      }
      lastReset = segments
      return true
    },
    nextFaults: (id) => (next === undefined ? [] : [{ id, kind: "reset", at: run.now + 1, ...next }]),
    onSend: ({ from, to, key }) => {
      if (!isLate) return undefined
      // No data is still delayed in the recovery phase.
      const value = Math.min(prng.logUniform(calmAt / 16, calmAt), calmAt - run.now)
      return { kind: "late", target: `${from}->${to}#${key}`, value }
    },
  }
}
