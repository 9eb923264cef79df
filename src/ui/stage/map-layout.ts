/** Lays out the cluster view on a world map. Each box is placed near its node's location, with as little overlap as possible. */
import type { Earth } from "#world"
import { shortName } from "../node-names.ts"
import { dotsPerColumn, dotsPerRow } from "../panels/braille.ts"
import { type Extent, project } from "../panels/earth/map.ts"
import type { DryRun } from "./dry-run.ts"
import { type Box, overlap, type StageLayout } from "./geometry.ts"

/** The candidate distances between a box and its location, in rows. One row equals two columns. */
const distances = [1, 2, 3, 4, 5, 6, 8, 10, 13]
const directions = [
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
] as const

const within = (at: number, size: number, room: number): number => Math.round(Math.max(0, Math.min(room - size, at)))

/** Returns the start coordinate of a box that lies before, centred on, or after `at`. */
const beside = (direction: number, at: number, size: number): number =>
  direction < 0 ? at + 1 - size : direction === 0 ? at - Math.floor(size / 2) : at

export const layOutOnMap = (
  { cast, activeNodes, peakSizes }: DryRun,
  places: Earth["places"],
  { width, height }: Extent,
): StageLayout => {
  // Only clients and nodes with data get a box.
  const seen = cast.flatMap(({ client }, node) => {
    return activeNodes.has(node) && (client || (peakSizes.get(node)?.length ?? 0) > 0) ? node : []
  })
  const pins = new Map(
    seen.flatMap((node) => {
      const place = places[cast[node]?.region ?? ""]
      if (place === undefined) return []
      const [x, y] = project([place.longitude, place.latitude], { width, height })
      return [[node, { x: Math.floor(x / dotsPerColumn), y: Math.floor(y / dotsPerRow) }] as const]
    }),
  )
  const boxes: Box[] = []
  // Place nodes first, then clients.
  for (const [node, pin] of [...pins].sort(([a], [b]) => Number(cast[a]?.client) - Number(cast[b]?.client))) {
    const info = cast[node]
    if (info === undefined) continue
    const size = info.client
      ? { width: 13, height: 1 }
      : {
          width: Math.max(shortName(info).length + 16, Math.min(30, Math.floor(width / 5))),
          height: height > 30 ? 5 : height > 22 ? 4 : 3,
        }
    const candidates = distances.flatMap((distance) =>
      directions.map(([dx, dy]) => {
        const [x, y] = [
          beside(dx, pin.x + dx * distance * 2, size.width),
          beside(dy, pin.y + dy * distance, size.height),
        ]
        const rect = { x: within(x, size.width, width), y: within(y, size.height, height), ...size }
        const room = { x: rect.x - 1, y: rect.y, width: rect.width + 2, height: rect.height }
        const covered =
          boxes.reduce((sum, each) => sum + overlap(room, each.rect), 0) +
          60 * [...pins.values()].filter((each) => overlap(room, { ...each, width: 1, height: 1 }) > 0).length
        return { rect, cost: covered * 10 + distance + Math.abs(rect.x - x) + Math.abs(rect.y - y) }
      }),
    )
    const { rect } = candidates.reduce((best, each) => (each.cost < best.cost ? each : best))
    boxes.push({ title: shortName(info), nodes: [node], kind: info.client ? "client" : "node", rect })
  }
  return {
    boxes,
    boxOf: new Map(boxes.flatMap((box) => box.nodes.map((node) => [node, box] as const))),
    isVertical: false,
    isSpacious: false,
    others: cast.flatMap(({ client }, node) => (client || pins.has(node) ? [] : node)),
    pins,
  }
}
