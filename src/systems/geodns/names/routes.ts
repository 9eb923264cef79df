/**
 * Anycast: every region announces one and the same address, and the routers of each city send packets to the nearest that does. Nobody
 * caches anything: where announcements stop, the next packet goes elsewhere.
 */
import * as Effect from "effect/Effect"
import { monotonicClock, notify, serve } from "#kit"
import type { Node } from "../design.ts"
import { everyCity, plain, regionsOf } from "../places.ts"
import { Router } from "../protocol.ts"
import { detection } from "./detection.ts"
import { rank } from "./policy.ts"

/** A route is forgotten after so many announcements that did not come. */
const missing = 3

/** A region tells the routers of every city that it is there, for as long as it is. */
export const announcing = ({ id, nodes, parameters }: Node) => {
  const { timeout } = detection(parameters)
  const routers = nodes.resolver.map((node) => notify(Router, node))
  const announce = Effect.forEach(routers, ({ announce }) => announce({ region: plain(id) }), { discard: true })
  return Effect.forever(Effect.andThen(announce, Effect.sleep(timeout)))
}

/** The routers of a city. */
export const router = ({ index, design, parameters }: Node) =>
  serve(
    Router,
    Effect.map(monotonicClock, (now) => {
      const { timeout } = detection(parameters)
      const regions = regionsOf(parameters)
      const heard = new Map<string, number>()
      const isAnnounced = (region: string) =>
        design.address === "static-anycast" || now() - (heard.get(region) ?? -Infinity) < missing * timeout
      return {
        announce: ({ region }) => Effect.sync(() => void heard.set(region, now())),
        route: () =>
          Effect.sync(() => rank("nearest", everyCity[index]?.name ?? "", regions, undefined).find(isAnnounced) ?? ""),
      }
    }),
  )
