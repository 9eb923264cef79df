/**
 * A client that has to reconnect 2 or 3 times. Code that resumes a session often works only once, or only if the server has seen the old
 * connection end. Frequent resets hide such a bug: they interrupt the handshake, and the next reconnection repairs the damage.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import type { Run } from "#simulator/run"
import type { RunningStrategy } from "./running-strategy.ts"
import { isTcpResponse } from "./trace-analysis.ts"

/** Picks one client and its server, and resets each of their next connections after it has been in use. Half stay open on the server. */
export const reconnects = (run: Run, prng: Prng): RunningStrategy => {
  let resets = prng.pick([2, 2, 3])
  /** The longest life of a connection, in microseconds. It leaves time for all resets, and for the client's backoff. */
  const maxLife = Math.max(4, Math.floor((run.input.calmAt - run.now) / (resets + 2)))
  let watchesFrom = run.now + prng.below(maxLife)
  let link: { readonly client: number; readonly server: number } | undefined
  return {
    isTrigger: ({ kind, node, peer, value, at }) => {
      if (kind !== Kind.send || resets === 0 || at < watchesFrom) return false
      if (link !== undefined)
        return (value as TcpSegment | null)?._tag === "~connect" && node === link.client && peer === link.server
      if (isTcpResponse(value) && node !== peer) link = { client: peer, server: node }
      return link !== undefined
    },
    nextFaults: (id) => {
      if (link === undefined) return []
      resets--
      watchesFrom = run.now + prng.logUniform(maxLife / 4, maxLife)
      const target = [link.client, link.server].map((each) => run.nodeInfos[each]?.id).join("->")
      return [{ id, kind: "reset", target, at: watchesFrom, ...(prng.chance(0.5) && { mode: "one-sided" }) }]
    },
  }
}
