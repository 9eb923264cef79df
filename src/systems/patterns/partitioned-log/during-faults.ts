/** What an entry needs to be appended and processed while a fault lasts. */
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { appended, type ClientOperation, calls, type DuringFaultsOf, faults, type Health } from "#simulator/kit"
import { faultShape } from "#simulator/world"
import { minInSyncReplicas, timing } from "./config.ts"
import { Effects, ProducerApi } from "./messages.ts"

/** The time for the requests and disk writes of one entry, in milliseconds. */
const overhead = 40

export const duringFaults: DuringFaultsOf<ClientOperation<RpcGroup.Rpcs<typeof ProducerApi>>> = ({
  on,
  parameters: { work = 0 },
}) => {
  const unprocessed = new Set<string>()
  on(calls(ProducerApi, "append"), ({ id }) => void unprocessed.add(id))
  on(appended(Effects), ({ entry }) => void unprocessed.delete(entry))
  // After a lost disk, the only complete replica may be the one that is down.
  let areDisksIntact = true
  on(faults, ({ kind }) => {
    areDisksIntact &&= faultShape(kind).class !== "damage"
  })

  /** As in Kafka, a broker can stay a leader for as long as its heartbeats arrive, whether or not it can serve. */
  const leadersIn = ({ nodes, isCut }: Health) =>
    nodes("broker").filter((broker) => nodes("controller").some((controller) => !isCut(broker, controller)))
  const reachesLeaders = (caller: string, health: Health): boolean => {
    const { nodes, connected } = health
    const leaders = leadersIn(health)
    const serves = (leader: string) =>
      [caller, ...nodes("controller")].every((node) => connected(leader, node)) &&
      leaders.filter((replica) => connected(leader, replica)).length >= minInSyncReplicas
    return areDisksIntact && leaders.length > 0 && leaders.every(serves)
  }
  const reachesAll = (caller: string, health: Health) =>
    reachesLeaders(caller, health) && health.connected(caller, ...health.nodes("database"))

  return {
    settle: timing.brokerSession + timing.maxLag + 2 * timing.attempt,
    within: timing.deadline,
    needs: ({ client, call }, health) => (call._tag === "append" ? reachesLeaders : reachesAll)(client, health),
    work: {
      within: timing.consumerSession + timing.deadline + work,
      backlog: appended(Effects).map(() => work + overhead),
      missing: (id, health) => {
        if (!unprocessed.has(id)) return undefined
        // A consumer keeps its partitions for as long as its requests arrive.
        const members = health.nodes("reader").filter((each) => leadersIn(health).some((to) => !health.isCut(each, to)))
        const canProcess = members.length > 0 && members.every((member) => reachesAll(member, health))
        return canProcess ? `no consumer has processed entry ${id}` : undefined
      },
    },
  }
}
