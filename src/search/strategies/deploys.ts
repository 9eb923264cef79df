/**
 * Deploys, the commonest fault in production. Their bugs are in the work that is in progress when SIGTERM arrives. A request takes a few
 * milliseconds, so a deploy at a random time almost never meets one.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import type { Run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { rolesOf } from "./correlated.ts"
import type { RunningStrategy } from "./running-strategy.ts"
import { isTcpResponse } from "./trace-analysis.ts"

/** The share of the deploys that wait for an unfinished request. The others follow any data, such as a worker's next job. */
const requestShare = 2 / 3

/** A deploy of a role that begins with one of its nodes: a rolling restart, or only that node's stop if the scenario excludes those. */
const deployOf = ({ scenario }: Run, node: string, role: readonly string[]): Pick<Fault, "kind" | "target"> =>
  scenario.faultLimits?.excluded.includes("upgrade")
    ? { kind: "stop", target: node }
    : { kind: "upgrade", target: [...new Set([node, ...role])].join("+") }

/** Deploys a node shortly after it has received data, several times in a run. */
export const deploys = (run: Run, prng: Prng): RunningStrategy => {
  const step = Math.ceil((run.input.calmAt - run.now) / 4)
  // Real servers are not deployed with the application.
  const roles = rolesOf(run.setup.nodes.filter(({ server, crashes }) => !server && crashes !== false))
  const nodes = roles.flat()
  const planAfter = (time: number) => ({ from: time + prng.below(step), needsRequest: prng.chance(requestShare) })
  let plan = planAfter(run.now)
  /** A system of workers gets no requests to wait for. */
  let hasRequests = false
  /** The data that the deploy is about to follow. Both ends of a connection use one id, except for a final `'`. */
  let aim: { readonly node: string; readonly connection: string; readonly at: number } | undefined

  return {
    // A node that receives nothing is deployed all the same.
    wakesAt: () => aim?.at ?? Math.max(plan.from + step, run.now + 1),
    isTrigger: ({ kind, node: index, value, at }) => {
      const [node, segment] = [run.nodeInfos[index]?.id ?? "", value as TcpSegment | null]
      if (segment?._tag !== "~bytes" || !nodes.includes(node)) return false
      const [connection, isResponse] = [segment.id.replace(/'$/, ""), isTcpResponse(segment)]
      hasRequests ||= kind === Kind.deliver && !isResponse
      const needsRequest = plan.needsRequest && hasRequests
      if (kind === Kind.send && isResponse && needsRequest && aim?.connection === connection) aim = undefined
      if (kind !== Kind.deliver || at < plan.from || aim !== undefined) return false
      if (needsRequest ? isResponse : prng.chance(0.5)) return false
      aim = { node, connection, at: at + prng.pick([1, prng.logUniform(100, 50_000)]) }
      return true
    },
    nextFaults: (id) => {
      if (run.now < (aim?.at ?? plan.from + step)) return []
      const node = aim?.node ?? prng.pick(nodes)
      const role = roles.find((each) => each.includes(node))
      const [at, lasts] = [run.now + 1, prng.logUniform(step / 8, 3 * step)]
      aim = undefined
      plan = planAfter(at + lasts)
      return role ? [{ id, ...deployOf(run, node, role), at, for: lasts }] : []
    },
  }
}
