/**
 * The shop stores each order as a database row and publishes it as an event, with no transaction across both. The
 * transactional outbox stores the pending event with the row, and a relay retries until the queue has it. The other
 * designs do a dual write, which a crash can leave half done.
 */
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import { client, serve, Unknown } from "#kit"
import { Broker } from "#systems/queue"
import type { Place } from "./design.ts"
import { Orders, Shop } from "./protocol.ts"

/** The shop's timeout for the broker, in milliseconds. */
const timeout = 400

export const shop = ({ nodes, design }: Place) =>
  serve(
    Shop,
    Effect.gen(function* () {
      const orders = yield* Orders
      const broker = client(Broker, nodes.broker, { timeout, deadline: timeout })
      const publish = (id: string, declines: string, request: string) =>
        broker.enqueue({ message: { id, op: id, body: declines }, delay: 0, request })

      const relay = Effect.fnUntraced(function* (id: string, declines: "" | "charge" | "ship") {
        let attempt = 0
        const again = Effect.suspend(() => publish(id, declines, `${id}#${++attempt}`))
        yield* Effect.retry(again, Schedule.spaced("50 millis"))
        yield* orders.set(id, { declines, isWaiting: false })
      })
      for (const [id, { declines, isWaiting }] of orders.entries()) {
        if (isWaiting) yield* Effect.forkScoped(relay(id, declines))
      }
      return {
        order: ({ id, declines }) => {
          if (orders.get(id) !== undefined) return Effect.void
          if (design.outbox === "relay") {
            const written = orders.set(id, { declines, isWaiting: true })
            return Effect.asVoid(Effect.andThen(written, Effect.forkDetach(relay(id, declines))))
          }
          const written = orders.set(id, { declines, isWaiting: false })
          const published = Effect.mapError(publish(id, declines, id), ({ _tag }) => new Unknown({ reason: _tag }))
          return Effect.asVoid(
            design.outbox === "write-then-enqueue"
              ? Effect.andThen(written, published)
              : Effect.andThen(published, written),
          )
        },
      }
    }),
  )
