/** Rolling deploys, the commonest fault in production. Their bugs are in the work that is in progress when SIGTERM arrives. */

import { Kind, type Prng } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import type { Run } from "#simulator/run"
import { rolesOf } from "./correlated.ts"
import type { RunningStrategy } from "./running-strategy.ts"

/** Restarts the nodes of a role one at a time, starting with a node that has just received data. */
export const deploys = (run: Run, prng: Prng): RunningStrategy => {
  const { calmAt } = run.input
  const step = Math.ceil((calmAt - run.now) / 4)
  // Real servers are not deployed with the application.
  const roles = rolesOf(run.setup.nodes.filter(({ server, crashes }) => !server && crashes !== false))
  const nodes = roles.flat()
  let from = run.now + prng.below(step)
  let first: string | undefined
  return {
    // A node that receives nothing is deployed all the same.
    wakesAt: () => from + step,
    isTrigger: ({ kind, node, value, at }) => {
      const { id = "" } = run.nodeInfos[node] ?? {}
      const receives = kind === Kind.deliver && (value as TcpSegment | null)?._tag === "~bytes" && nodes.includes(id)
      if (at >= from && receives && prng.chance(0.5)) first = id
      return first !== undefined
    },
    nextFaults: (id) => {
      const node = first ?? prng.pick(nodes)
      const peers = roles.find((role) => role.includes(node))
      const at = run.now + prng.pick([1, prng.logUniform(100, 50_000)])
      const lasts = prng.logUniform(step / 8, 3 * step)
      first = undefined
      from = at + lasts + prng.below(step)
      return peers ? [{ id, kind: "upgrade", target: [...new Set([node, ...peers])].join("+"), at, for: lasts }] : []
    },
  }
}
