/** What a call needs while a fault lasts. */
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type { ClientOperation, DuringFaultsOf } from "#simulator/kit"
import { timing } from "../algorithm/config.ts"
import type { Calls } from "../algorithm/messages.ts"
import { requiredOwners } from "./observations.ts"

export const duringFaults: DuringFaultsOf<ClientOperation<RpcGroup.Rpcs<typeof Calls>>> = ({ parameters }) => {
  const { n = 1, r = 1, w = 1 } = parameters
  const ownersOf = requiredOwners(parameters)
  return {
    // There is no leader to elect, so this is only the time for a node to restart.
    settle: timing.client,
    // The client may try every owner.
    within: n * timing.client,
    needs: ({ client, call }, { connected, isCut }) => {
      const owners = ownersOf(call.key)
      // A read writes its result back to W owners, and a write begins with a read.
      const coordinates = (owner: string) =>
        connected(client, owner) && owners.filter((other) => connected(owner, other)).length >= Math.max(r, w)
      if (!owners.some(coordinates)) return false
      if (call._tag === "get") return true
      if (call.writeVia !== undefined) return coordinates(owners[call.writeVia % n] as string)
      // The write goes to the owner that has served the read, and is not retried.
      const talk = (one: string, other: string) => !isCut(one, other) && !isCut(other, one)
      const mayRead = (owner: string) => talk(client, owner) && owners.filter((other) => talk(owner, other)).length >= r
      return owners.filter(mayRead).every(coordinates)
    },
  }
}
