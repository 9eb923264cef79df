/** Each coastline is a polygon, delta-encoded on a grid of half degrees with two letters per step. The first step starts at 0° N, 0° E. */
import { coast } from "./coast.ts"

/** Longitude and latitude, in degrees. */
export type Degrees = readonly [east: number, north: number]

/** The longitude of the map's left edge, in the Bering Strait. */
export const westernmost = -169

/** The alphabet of the encoding. The middle letter means a step of 0. */
export const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+-"

/** A step of this size or more, in either direction, continues in the next pair of letters. */
export const farthest = letters.length / 2 - 1

const stepOf = new Map([...letters].map((letter, nth) => [letter, nth - letters.length / 2]))

const read = (ring: string): readonly Degrees[] => {
  const points: Degrees[] = []
  let [x, y] = [0, 0]
  for (let at = 0; at < ring.length; at += 2) {
    const east = stepOf.get(ring[at] ?? "") ?? 0
    const north = stepOf.get(ring[at + 1] ?? "") ?? 0
    x += east
    y += north
    if (Math.abs(east) < farthest && Math.abs(north) < farthest) points.push([x / 2, y / 2])
  }
  return points
}

export const rings: readonly (readonly Degrees[])[] = coast.map(read)
