/**
 * Makes `src/ui/panels/earth/coast.ts` from the land of Natural Earth, which is in the public domain:
 *
 *     npm pack world-atlas@2.0.2 && tar xzf world-atlas-2.0.2.tgz
 *     node --conditions=snowglobe-source src/dev/tools/coast.ts package/land-110m.json
 *
 * The map is for terminals: points lie on a grid of half degrees, and islands smaller than a dot are left out.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { farthest, letters, westernmost } from "#ui/headless"

type Point = readonly [east: number, north: number]

/** As world-atlas writes it (TopoJSON): arcs as steps on a grid, polygons as the arcs that bound them. */
interface Atlas {
  readonly transform: { readonly scale: Point; readonly translate: Point }
  readonly arcs: readonly (readonly Point[])[]
  readonly objects: {
    readonly land: { readonly geometries: readonly { readonly arcs: readonly (readonly (readonly number[])[])[] }[] }
  }
}

/** Points to a degree. */
const grid = 2
/** Less land than so many square degrees is less than a dot. */
const leastArea = 2
/** Nobody lives in the south of this. */
const southernmost = -60

const [path] = process.argv.slice(2)
if (path === undefined) throw new Error("Which file? See the head of this script.")
const { arcs, objects, transform } = JSON.parse(readFileSync(path, "utf8")) as Atlas
const { scale, translate } = transform

/** An arc in degrees; a negative number is the arc of its complement, backwards. */
const arcOf = (number: number): readonly Point[] => {
  if (number < 0) return [...arcOf(~number)].reverse()
  let [x, y] = [0, 0]
  return (arcs[number] ?? []).map(([east, north]) => {
    x += east
    y += north
    return [x * scale[0] + translate[0], y * scale[1] + translate[1]] as const
  })
}

/** A ring in one piece, wherever it crosses the date line, and east of where the map begins. */
const unwound = (ring: readonly Point[]): readonly Point[] => {
  let last = ring[0]?.[0] ?? 0
  const whole = ring.map(([east, north]): Point => {
    last = east + 360 * Math.round((last - east) / 360)
    return [last, north]
  })
  const middle = whole.reduce((sum, [east]) => sum + east, 0) / whole.length
  const turns = Math.floor((middle - westernmost) / 360)
  return whole.map(([east, north]) => [east - 360 * turns, north])
}

/** On the grid, without points that say nothing. */
const simplified = (ring: readonly Point[]): readonly Point[] => {
  const points: Point[] = []
  for (const [east, north] of ring) {
    const point = [Math.round(east * grid), Math.round(north * grid)] as const
    const [before, last] = points.slice(-2)
    if (last !== undefined && last[0] === point[0] && last[1] === point[1]) continue
    const turns =
      before === undefined || last === undefined
        ? true
        : (last[0] - before[0]) * (point[1] - last[1]) !== (last[1] - before[1]) * (point[0] - last[0])
    if (!turns) points.pop()
    points.push(point)
  }
  return points
}

const areaOf = (ring: readonly Point[]): number =>
  Math.abs(
    ring.reduce((sum, [x, y], nth) => {
      const [nextX, nextY] = ring[(nth + 1) % ring.length] as Point
      return sum + x * nextY - nextX * y
    }, 0),
  ) /
  (2 * grid * grid)

/** A step in letters; one that is too long for them in several, of which all but the last go as far as they can. */
const spelled = (x: number, y: number): string => {
  const letter = (step: number) => letters[step + letters.length / 2] ?? "?"
  const [here, there] = [x, y].map((step) => Math.max(-farthest, Math.min(farthest, step))) as [number, number]
  const isLast = Math.abs(here) < farthest && Math.abs(there) < farthest
  return `${letter(here)}${letter(there)}${isLast ? "" : spelled(x - here, y - there)}`
}

const written = (ring: readonly Point[]): string => {
  let [x, y] = [0, 0]
  return ring
    .map(([east, north]) => {
      const step = spelled(east - x, north - y)
      x = east
      y = north
      return step
    })
    .join("")
}

const rings = objects.land.geometries
  .flatMap(({ arcs: polygons }) => polygons.flat())
  .map((numbers) => simplified(unwound(numbers.flatMap((number, nth) => arcOf(number).slice(nth === 0 ? 0 : 1)))))
  .filter((ring) => areaOf(ring) >= leastArea && ring.some(([, north]) => north > southernmost * grid))

const lines = rings.map((ring) => `  "${written(ring)}",`)
writeFileSync(
  new URL("../../ui/panels/earth/coast.ts", import.meta.url),
  `/** The land of the earth, from Natural Earth (public domain), as \`rings.ts\` reads it. Made by \`src/dev/tools/coast.ts\`. */
export const coast: readonly string[] = [
${lines.join("\n")}
]
`,
)
