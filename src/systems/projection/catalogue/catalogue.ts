/**
 * The store that products get of their own. It follows the same log as the old one, so the two can be compared until reads have
 * moved; or applications write to both. No foreign key reaches from one domain into another: whoever refers to a product that
 * is gone is told here.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Semaphore from "effect/Semaphore"
import { client, openJournal, serve } from "#kit"
import { Facts } from "#world"
import { type Place, timing } from "../design.ts"
import type { Event } from "../events.ts"
import type { Fact, Past } from "../facts.ts"
import { Behind, Copies, EventStore, Feed, Products } from "../protocol.ts"
import { Follower } from "../views/follower.ts"
import { type Product, productAfter, References } from "./products.ts"

/** An event that it has taken in, from the log or from an application. */
interface Line {
  readonly event: Event
  readonly copied: boolean
}

export const catalogue = ({ nodes, design }: Place) =>
  Effect.gen(function* () {
    const facts = yield* Facts
    const journal = yield* openJournal<Line>("/products")
    const products = new Map<string, Product>()
    const references = new References()
    const dangling = Latch.makeUnsafe(false)
    let position = 0

    const know = ({ event, copied }: Line, record: (fact: Past) => void) => {
      if (!copied) {
        position = event.position
        references.take(event)
        if (references.dangling.length > 0) dangling.openUnsafe()
      }
      // Where applications write to both stores, the log is not asked what products are like.
      if (copied !== (design.extract === "dual-write")) return
      const as = productAfter(products.get(event.stream), event)
      if (as === undefined) return
      products.set(event.stream, as)
      record({ _tag: "Kept", product: event.stream, as })
    }
    const past: Past[] = []
    for (const line of journal.restored) know(line, (fact) => past.push(fact))
    const record = (fact: Fact) => facts.record(fact)
    record({ _tag: "Opened", part: "catalogue", past })

    const one = Semaphore.makeUnsafe(1)
    const take = (line: Line) => one.withPermits(1)(Effect.map(journal.write(line), () => know(line, record)))
    const [store] = nodes.store
    const follower = new Follower({
      store,
      live: true,
      order: "next-only",
      position: () => position,
      take: (event) => take({ event, copied: false }),
    })

    const { append } = client(EventStore, store, { timeout: timing.attempt })
    /** Strikes items whose product is gone, until the log says that they are struck. */
    const strike = Effect.gen(function* () {
      if (design.references === "tombstones") yield* dangling.await
      dangling.closeUnsafe()
      for (const { item, payment } of references.dangling) {
        const at = yield* Clock.currentTimeMillis
        const body = { _tag: "struck", item } as const
        // Whatever else has happened to the payment: the product is gone.
        yield* Effect.ignore(append({ stream: payment, expected: -1, request: `strike ${item}`, at, body }))
      }
      yield* Effect.sleep(timing.job)
      if (references.dangling.length > 0) dangling.openUnsafe()
    })
    const answers = [
      serve(Feed, { news: (news) => Effect.sync(() => follower.hear(news)) }),
      serve(Copies, { copy: ({ event }) => take({ event, copied: true }) }),
      serve(Products, {
        find: ({ product, after }) =>
          position < after
            ? Effect.fail(new Behind({ position }))
            : Effect.succeed({ position, label: products.get(product)?.label ?? "" }),
      }),
    ]
    const strikes = design.references === "unchecked" ? Effect.void : Effect.forever(strike)
    yield* Effect.all([...answers, follower.follows, strikes], { concurrency: "unbounded", discard: true })
  })
