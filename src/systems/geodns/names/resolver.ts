/**
 * A recursive resolver, as a provider runs it for a city: it asks a name server and keeps the answer. With the client's subnet
 * in the question (RFC 7871) it keeps one for each subnet; without, one for all who ask it, wherever they are.
 */
import * as Effect from "effect/Effect"
import { client, monotonicClock, serve } from "#kit"
import type { Node } from "../design.ts"
import { everyCity } from "../places.ts"
import { NameServer, Resolver } from "../protocol.ts"

/** How many times as long as it may a resolver keeps an answer that tells nobody. */
const overstayFactor = 10

export const resolver = ({ index, design, nodes, parameters }: Node) => {
  const { overstay, patience } = parameters
  const { query } = client(NameServer, nodes.nameserver, { timeout: patience, deadline: 2 * patience })
  /** How long an answer is kept that is good for `ttl` milliseconds. The first resolver keeps it for longer, where one does. */
  const keeps = (ttl: number) => {
    if (index > 0 || design.cache === "ttl") return ttl
    return design.cache === "known-margin" ? ttl + overstay : ttl * overstayFactor
  }
  return serve(
    Resolver,
    Effect.map(monotonicClock, (now) => {
      const cache = new Map<string, { readonly region: string; readonly until: number }>()
      return {
        resolve: ({ subnet }) => {
          const asks = design.locate === "client" ? subnet : (everyCity[index]?.name ?? "")
          const known = cache.get(asks)
          if (known !== undefined && known.until > now())
            return Effect.succeed({ region: known.region, ttl: Math.ceil(known.until - now()) })
          return Effect.match(query({ subnet: asks }), {
            onSuccess: ({ region, ttl }) => {
              const lasts = keeps(ttl)
              cache.set(asks, { region, until: now() + lasts })
              return { region, ttl: lasts }
            },
            onFailure: () => ({ region: "", ttl: 0 }),
          })
        },
      }
    }),
  )
}
