/**
 * What the articles claim, and what decides whether it is so. A claim is data: its verdict is computed from runs, or from the article's
 * own numbers. The one that is written down is the latest one known, so that a change is noticed which alters what a system teaches.
 */

import { modulo, movement, type Placement, ring, skew } from "#systems/ring/placement"
import type { Measure, RunSpec, Reading } from "../lesson.ts"

/** What must be measured for a sentence to be right. */
export interface Expected {
  readonly says: string
  readonly isMet: (value: number) => boolean
}

export const exactly = (wanted: number): Expected => ({ says: `${wanted}`, isMet: (value) => value === wanted })
export const atMost = (most: number): Expected => ({ says: `at most ${most}`, isMet: (value) => value <= most })
export const atLeast = (least: number): Expected => ({ says: `at least ${least}`, isMet: (value) => value >= least })
/** Within a tenth, or as far off as is told. */
export const about = (wanted: number, off = wanted / 10): Expected => ({
  says: `about ${wanted}`,
  isMet: (value) => Math.abs(value - wanted) <= off,
})

/** A run of a scenario, and what is read off it. */
export interface Experiment extends RunSpec {
  readonly scenario: string
  /** Where it is not that of the claim. */
  readonly measure?: Measure
}
/** What follows from numbers alone. It is worked out when it is judged: every command loads the claims. */
export interface Calculation {
  readonly compute: () => Reading
}

interface Statement {
  /** The article and its line: `003:78`. */
  readonly at: string
  /** The sentence, in few words. */
  readonly claims: string
}

/** One that can be judged. */
export interface Claim extends Statement {
  readonly measure?: Measure
  readonly expects: Expected
  /** Under the article's own conditions. */
  readonly asStated: Experiment | Calculation
  /** With something else that the article leaves out. */
  readonly variation?: { readonly when: string } & (Experiment | Calculation)
  readonly verdict: Verdict
}

/** One that nothing here can measure, and why. */
export interface Unmeasured extends Statement {
  readonly because: string
}

/** Right: with and without what the article leaves out. Imprecise: only under its own conditions. Wrong: not even then. */
export type Verdict = "right" | "imprecise" | "wrong"

export interface Article {
  readonly number: string
  readonly title: string
  readonly claims: readonly (Claim | Unmeasured)[]
}

const reading = (value: number, unit: string): Reading => {
  const rounded = Number(value.toPrecision(3))
  return { value: rounded, says: `${rounded.toLocaleString("en")}${unit === "" ? "" : ` ${unit}`}` }
}

export const calculated = (value: number, unit = ""): Calculation => ({ compute: () => reading(value, unit) })

const keyCount = 20_000
const keys = () => Array.from({ length: keyCount }, (_, nth) => `user/${nth}`)
const shards = (count: number) => Array.from({ length: count }, (_, nth) => `s${nth + 1}`)

const placements = {
  modulo,
  ring: (nodes: readonly string[]) => ring(nodes, { vnodes: 100 }),
  "a ring with one point each": (nodes: readonly string[]) => ring(nodes, { vnodes: 1 }),
} as const satisfies Readonly<Record<string, (nodes: readonly string[]) => Placement>>

/** The keys that move when shards join, in per cent. */
export const keysMoved = (placement: keyof typeof placements, from: number, to: number): Calculation => ({
  compute: () => {
    const { moved } = movement(placements[placement](shards(from)), placements[placement](shards(to)), keys())
    return reading((100 * moved) / keyCount, "% of the keys")
  },
})

/** How many shards give keys away when one joins. */
export const donorShards = (placement: keyof typeof placements, from: number): Calculation => ({
  compute: () => {
    const { given } = movement(placements[placement](shards(from)), placements[placement](shards(from + 1)), keys())
    return reading(given.size, given.size === 1 ? "shard gives keys away" : "shards give keys away")
  },
})

/** What the largest of four shards holds, over the mean. */
export const largestShard = (placement: keyof typeof placements): Calculation => ({
  compute: () => reading(skew(placements[placement](shards(4)), keys()).ratio, "× the mean"),
})

/** The hit rate of a key that is asked for so often a second and kept for so many seconds (λT / (1 + λT)). */
export const hitRate = (perSecond: number, ttl: number): Calculation =>
  calculated((100 * perSecond * ttl) / (1 + perSecond * ttl), "% hits")
