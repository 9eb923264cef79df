/** Great-circle distances match a reference formula, and message latency grows with distance. */
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Kind } from "#simulator/kernel"
import { type Coordinates, fibreMicrosPerKilometre, kilometresBetween, Network } from "#simulator/world"
import { earth } from "#systems/geodns"
import { eventBudget, listener, second, testWorld } from "./test-world.ts"

const place = fc.record({
  latitude: fc.double({ min: -90, max: 90, noNaN: true }),
  longitude: fc.double({ min: -180, max: 180, noNaN: true }),
})

/** The same distance, computed with the trigonometric functions of `Math`. */
const reference = (from: Coordinates, to: Coordinates): number => {
  const radians = (degrees: number) => (degrees * Math.PI) / 180
  const [a, b] = [radians(from.latitude), radians(to.latitude)]
  const east = radians(to.longitude - from.longitude)
  const across = Math.hypot(
    Math.cos(b) * Math.sin(east),
    Math.cos(a) * Math.sin(b) - Math.sin(a) * Math.cos(b) * Math.cos(east),
  )
  return 6371 * Math.atan2(across, Math.sin(a) * Math.sin(b) + Math.cos(a) * Math.cos(b) * Math.cos(east))
}

describe("a great-circle distance", () => {
  it("matches the reference in whole kilometres, and is symmetric", async () => {
    await fc.assert(
      fc.property(place, place, (from, to) => {
        const far = kilometresBetween(from, to)
        expect(Number.isInteger(far)).toBe(true)
        expect(Math.abs(far - reference(from, to))).toBeLessThan(1.01)
        expect(kilometresBetween(to, from)).toBe(far)
      }),
    )
  })

  it("is 0 for the same point, and half the circumference between the poles", () => {
    expect(kilometresBetween({ latitude: 12, longitude: 34 }, { latitude: 12, longitude: 34 })).toBe(0)
    expect(kilometresBetween({ latitude: 90, longitude: 0 }, { latitude: -90, longitude: 0 })).toBe(20_015)
  })
})

describe("the speed of light in fibre, plus 10 ms for each last mile,", () => {
  const virginia = earth.places["us-east"] as Coordinates
  const sydney = { latitude: -33.9, longitude: 151.2 }
  const roundTrips = [
    ["new-york", earth.places["new-york"], 20],
    ["los-angeles", earth.places["los-angeles"], 70],
    ["tokyo", earth.places.tokyo, 180],
    ["sydney", sydney, 230],
  ] as const

  // These are typical round-trip times, in milliseconds. Real cable routes are up to 1/3 longer than the great circle.
  it.each(roundTrips)("explains most of the usual round-trip time to %s", (_, city, reported) => {
    const there = kilometresBetween(virginia, city as Coordinates) * fibreMicrosPerKilometre
    const millis = (2 * there) / 1000 + 20
    expect(millis / reported).toBeGreaterThan(0.7)
    expect(millis / reported).toBeLessThan(1.2)
  })
})

describe("a message between regions", () => {
  const talk = () =>
    Effect.gen(function* () {
      const network = yield* Network
      for (const to of ["near", "far", "lost"]) yield* network.send(to, "hello")
      return yield* Effect.never
    })
  const took = (microsPerKilometre: number) => {
    const world = testWorld(
      { from: talk, near: listener, far: listener, lost: listener },
      {
        regions: { from: "us-east", near: "new-york", far: "tokyo", lost: "atlantis" },
        topology: { remote: [1000, 1000], earth: { ...earth, microsPerKilometre } },
      },
    )
    world.advance(second, eventBudget)
    const entries = [...world.simulation.trace]
    return entries.filter(({ kind }) => kind === Kind.deliver).map(({ at }) => at)
  }

  it("has a latency that grows with distance, and no extra latency to a region without coordinates", () => {
    const [lost = 0, near = 0, far = 0] = took(5)
    expect(lost).toBe(1000)
    expect(near).toBe(
      1000 + 5 * kilometresBetween(earth.places["us-east"] as Coordinates, earth.places["new-york"] as Coordinates),
    )
    expect(far).toBeGreaterThan(50_000)
    expect(took(10)[2]).toBe(2 * far - 1000)
  })
})
