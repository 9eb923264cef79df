/**
 * A client goes where the name leads it, as everybody does, and takes along what a region must know to answer it.
 */
import * as Effect from "effect/Effect"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schedule from "effect/Schedule"
import { type ClientHandlers, client, Refused } from "#kit"
import type { Node } from "./design.ts"
import { slots } from "./documents/model.ts"
import { lookup } from "./names/lookup.ts"
import { everyCity, plain } from "./places.ts"
import { Documents, type Known, Orders, Pages, type Site } from "./protocol.ts"

export const visitor = Effect.fnUntraced(function* (self: Node) {
  const { id, index, nodes, parameters } = self
  const { patience } = parameters
  // The first lives in the first city, and so on.
  const city = index % parameters.regions
  const subnet = `${everyCity[city]?.name}/${plain(id)}`
  const { where } = yield* lookup(self, subnet, city)
  const regions = new Map(
    nodes.region.map((node) => [
      plain(node),
      {
        region: plain(node),
        ...client(Pages, node, { timeout: patience }),
        // Another region must be asked in turn.
        ...client(Documents, node, { timeout: 2 * patience }),
        ...client(Orders, node, { timeout: 2 * patience }),
      },
    ]),
  )
  const near = Effect.flatMap(where, (region) => {
    const known = regions.get(region)
    return known === undefined ? Effect.fail(new Refused({ reason: "the name leads nowhere" })) : Effect.succeed(known)
  })
  /** The changes that this client has made, by the number that each region gave them. */
  let made: Known = {}
  return {
    visit: () => Effect.flatMap(near, ({ region, visit }) => Effect.as(visit({ subnet }), { region })),
    change: Effect.fnUntraced(function* ({ what, nth, slot, undo }, id) {
      const { edit } = yield* near
      const its = yield* edit({ key: `${what}/${nth}`, op: id, slot: slots[what][slot] ?? "", undo })
      made = { ...made, [its.region]: its.nth }
      return { region: its.region }
    }),
    look: Effect.fnUntraced(function* ({ what, nth }) {
      const { region, read } = yield* near
      return { region, shown: yield* read({ key: `${what}/${nth}`, seen: made }) }
    }),
    // Every try bears the same name, so the log has the order once.
    buy: (_, order) =>
      Effect.retry(
        Effect.flatMap(near, ({ region, buy }) => Effect.as(buy({ order }), { region })),
        { times: 4, schedule: Schedule.spaced(patience / 8) },
      ),
  } satisfies ClientHandlers<RpcGroup.Rpcs<typeof Site>>
})
