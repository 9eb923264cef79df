/**
 * How often something took how long: counts in buckets, four for each doubling, so that the histograms of many nodes can be merged
 * and still tell a percentile within an eighth. (Percentiles themselves can't be merged.)
 */
import * as Schema from "effect/Schema"

/** Counts by bucket; what lies behind the last one is 0. */
export const Histogram = Schema.Array(Schema.Int)
export type Histogram = typeof Histogram.Type

/** Below four units each value has a bucket of its own. */
const exact = 4

/** The bucket of a time in milliseconds. Buckets are even parts of a doubling: a logarithm is not the same on every machine. */
export const bucketOf = (millis: number): number => {
  const whole = Math.max(0, Math.floor(millis))
  if (whole < exact) return whole
  const doubling = 31 - Math.clz32(whole)
  return exact * (doubling - 1) + ((whole >> (doubling - 2)) & 3)
}

/** The least time of a bucket, in milliseconds. */
const lowerBound = (bucket: number): number =>
  bucket < exact ? bucket : (exact + (bucket % exact)) * 2 ** (Math.floor(bucket / exact) - 1)

/** Counts a time in milliseconds. */
export const count = (histogram: number[], millis: number): void => {
  const bucket = bucketOf(millis)
  while (histogram.length <= bucket) histogram.push(0)
  histogram[bucket] = (histogram[bucket] as number) + 1
}

/** Merges another histogram into one. */
export const add = (histogram: number[], other: Histogram): void => {
  for (const [bucket, many] of other.entries()) histogram[bucket] = (histogram[bucket] ?? 0) + many
}

/** What was counted since an earlier state of the same histogram. */
export const since = (histogram: Histogram, before: Histogram): Histogram =>
  histogram.map((many, bucket) => many - (before[bucket] ?? 0))

/** How many times were counted. */
export const total = (histogram: Histogram): number => histogram.reduce((sum, many) => sum + many, 0)

/** Each bucket that has any, by a time in the middle of it, in milliseconds. */
export const middles = (histogram: Histogram): readonly (readonly [millis: number, many: number])[] =>
  histogram.flatMap((many, bucket) =>
    many === 0 ? [] : [[(lowerBound(bucket) + lowerBound(bucket + 1)) / 2, many] as const],
  )

/** What so many per cent stay below, in milliseconds: the middle of its bucket. 0 where nothing was counted. */
export const percentile = (histogram: Histogram, percent: number): number => {
  let left = (total(histogram) * percent) / 100
  const bucket = histogram.findIndex((each) => {
    left -= each
    return each > 0 && left <= 0
  })
  return bucket < 0 ? 0 : (lowerBound(bucket) + lowerBound(bucket + 1)) / 2
}
