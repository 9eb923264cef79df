/** What follows from an article's own numbers, without a run. */
import { modulo, movement, type Placement, ring, skew } from "#systems/ring/placement"
import type { Reading } from "../lesson.ts"
import type { Sum } from "./claim.ts"

const reading = (value: number, unit: string): Reading => {
  const rounded = Number(value.toPrecision(3))
  return { value: rounded, says: `${rounded.toLocaleString("en")}${unit === "" ? "" : ` ${unit}`}` }
}

export const sum = (value: number, unit = ""): Sum => ({ workOut: () => reading(value, unit) })

const users = 20_000
const keys = () => Array.from({ length: users }, (_, nth) => `user/${nth}`)
const shards = (many: number) => Array.from({ length: many }, (_, nth) => `s${nth + 1}`)

const ways = {
  modulo,
  ring: (nodes: readonly string[]) => ring(nodes, { vnodes: 100 }),
  "a ring with one point each": (nodes: readonly string[]) => ring(nodes, { vnodes: 1 }),
} as const satisfies Readonly<Record<string, (nodes: readonly string[]) => Placement>>

/** The keys that move when shards join, in per cent. */
export const movedBy = (way: keyof typeof ways, from: number, to: number): Sum => ({
  workOut: () => {
    const { moved } = movement(ways[way](shards(from)), ways[way](shards(to)), keys())
    return reading((100 * moved) / users, "% of the keys")
  },
})

/** How many shards give keys away when one joins. */
export const donorsTo = (way: keyof typeof ways, from: number): Sum => ({
  workOut: () => {
    const { given } = movement(ways[way](shards(from)), ways[way](shards(from + 1)), keys())
    return reading(given.size, given.size === 1 ? "shard gives keys away" : "shards give keys away")
  },
})

/** What the largest of four shards holds, over the mean. */
export const largestOf = (way: keyof typeof ways): Sum => ({
  workOut: () => reading(skew(ways[way](shards(4)), keys()).ratio, "× the mean"),
})

/** The hit rate of a key that is asked for so often a second and kept for so many seconds (λT / (1 + λT)). */
export const hitRate = (perSecond: number, ttl: number): Sum =>
  sum((100 * perSecond * ttl) / (1 + perSecond * ttl), "% hits")
