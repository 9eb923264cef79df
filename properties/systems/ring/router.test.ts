/** A router against scripted shards: request coalescing, retries, and the row formats that it can read. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import { describe, expect, it } from "vitest"
import type { RingDesign } from "../../../src/systems/ring/design.ts"
import { firstMap } from "../../../src/systems/ring/map.ts"
import { Router } from "../../../src/systems/ring/router.ts"
import { among, askedOf, placeOf } from "./asked.ts"

const found = (lsn: number, format = 1) => ({ version: { epoch: 1, lsn }, format, content: null })

const routerOf = (design: Partial<RingDesign> = {}) => ({
  ...askedOf("c1"),
  router: new Router(placeOf(design, { spare: 1 })),
})

describe("a router", () => {
  it("coalesces concurrent reads of a key, and sends a new request for reads that arrive meanwhile", async () => {
    const { router, asked, network } = routerOf()
    const read = Effect.map(router.get("k000"), ({ version }) => version.lsn)
    const seen = await among(
      network,
      Effect.gen(function* () {
        const first = yield* Effect.forkChild(read, { startImmediately: true })
        const others = [
          yield* Effect.forkChild(read, { startImmediately: true }),
          yield* Effect.forkChild(read, { startImmediately: true }),
        ]
        expect(asked.length).toBe(1)
        // A client that wrote version 2 and then read must not get version 1.
        asked[0]?.answer(found(1))
        const early = yield* Fiber.join(first)
        yield* Effect.yieldNow
        expect(asked.length).toBe(2)
        asked[1]?.answer(found(2))
        return [early, ...(yield* Effect.forEach(others, (fiber) => Fiber.join(fiber)))]
      }),
    )
    expect(seen).toEqual([1, 2, 2])
    expect(asked.length).toBe(2)
  })

  it("backs off when a shard cannot serve yet", async () => {
    const { router, asked, network } = routerOf()
    await among(
      network,
      Effect.gen(function* () {
        const reading = yield* Effect.forkChild(router.read("k000"), { startImmediately: true })
        const pauses: number[] = []
        for (let nth = 0; nth < 6; nth++) {
          asked[nth]?.fail({ _tag: "RetryLater" })
          let millis = 0
          for (; asked.length === nth + 1; millis += 20) yield* TestClock.adjust(20)
          pauses.push(millis)
        }
        expect(pauses).toEqual([20, 40, 80, 160, 160, 160])
        yield* Fiber.interrupt(reading)
      }),
    )
  })

  it("reads the current row format and the next one, and refreshes its map for a later one", async () => {
    const { router, asked, network } = routerOf()
    await among(
      network,
      Effect.gen(function* () {
        const reading = yield* Effect.forkChild(router.read("k000"), { startImmediately: true })
        asked[0]?.answer(found(1, 3))
        yield* Effect.yieldNow
        expect(asked[1]?.message).toEqual({ _tag: "map" })
        asked[1]?.answer({ ...firstMap({ shards: 3 }), format: 2 })
        yield* TestClock.adjust(20)
        asked[2]?.answer(found(1, 3))
        expect((yield* Fiber.join(reading)).format).toBe(3)
      }),
    )
    expect(asked.length).toBe(3)
  })

  it("never goes back to an older map", () => {
    const { router } = routerOf()
    const later = { ...firstMap({ shards: 3 }), epoch: 3 }
    router.learn(later)
    router.learn({ ...later, epoch: 2 })
    expect(router.map).toEqual(later)
  })

  it("routes a key on its celebrity list to the dedicated shard with route=router-list", () => {
    const { router } = routerOf({ route: "router-list" })
    const owner = router.owner("k000")
    router.list("k000", true)
    expect([router.owner("k000"), router.owner("k500")]).toEqual(["s4", routerOf().router.owner("k500")])
    router.list("k000", false)
    expect(router.owner("k000")).toBe(owner)
  })
})
