/** What a user's own machine knows of the name: the last answer, for as long as it is good; of one address for all, nothing. */
import * as Effect from "effect/Effect"
import { client, monotonicClock } from "#kit"
import type { Node } from "../design.ts"
import { everyCity } from "../places.ts"
import { Resolver, Router } from "../protocol.ts"
import { cityOf } from "./policy.ts"

/** Looks up to which region the name leads; "" where there is none, or nobody says. */
export const lookup = Effect.fnUntraced(function* ({ design, nodes, parameters }: Node, subnet: string, city: number) {
  if (design.address !== "unicast") {
    const home = everyCity.findIndex(({ name }) => name === cityOf(subnet))
    const { route } = client(Router, nodes.resolver[home], { timeout: parameters.patience })
    return { where: Effect.orElseSucceed(route(), () => "") }
  }
  const now = yield* monotonicClock
  // The resolver may have to ask two name servers.
  const { resolve } = client(Resolver, nodes.resolver[city], { timeout: 3 * parameters.patience })
  let known = ""
  let until = Number.NEGATIVE_INFINITY
  const ask = Effect.match(resolve({ subnet }), {
    onSuccess: ({ region, ttl }) => {
      known = region
      until = design.stub === "forever" && region !== "" ? Number.POSITIVE_INFINITY : now() + ttl
      return region
    },
    onFailure: () => "",
  })
  return { where: Effect.suspend(() => (now() < until ? Effect.succeed(known) : ask)) }
})
