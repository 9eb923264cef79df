/**
 * Latency histograms with 4 buckets per doubling. Unlike percentiles, the histograms of several nodes can be merged. A
 * percentile is accurate to 12.5 %.
 */
import * as Schema from "effect/Schema"

/** The count of each bucket. Trailing empty buckets are omitted. */
export const Histogram = Schema.Array(Schema.Int)
export type Histogram = typeof Histogram.Type

/** Each value below this has its own bucket. */
const exact = 4

/** The bucket of a duration in milliseconds. It uses integer arithmetic, because logarithms differ between machines. */
export const bucketOf = (millis: number): number => {
  const whole = Math.max(0, Math.floor(millis))
  if (whole < exact) return whole
  const doubling = 31 - Math.clz32(whole)
  return exact * (doubling - 1) + ((whole >> (doubling - 2)) & 3)
}

/** The lower bound of a bucket, in milliseconds. */
const lowerBound = (bucket: number): number =>
  bucket < exact ? bucket : (exact + (bucket % exact)) * 2 ** (Math.floor(bucket / exact) - 1)

/** Adds a duration in milliseconds to a histogram. */
export const addSample = (histogram: number[], millis: number): void => {
  const bucket = bucketOf(millis)
  while (histogram.length <= bucket) histogram.push(0)
  histogram[bucket] = (histogram[bucket] as number) + 1
}

/** Merges `other` into `histogram`, in place. */
export const mergeHistogram = (histogram: number[], other: Histogram): void => {
  for (const [bucket, samples] of other.entries()) histogram[bucket] = (histogram[bucket] ?? 0) + samples
}

/** The difference between a histogram and an earlier snapshot of it. */
export const histogramSince = (histogram: Histogram, before: Histogram): Histogram =>
  histogram.map((samples, bucket) => samples - (before[bucket] ?? 0))

/** The number of samples. */
export const sampleCount = (histogram: Histogram): number => histogram.reduce((sum, samples) => sum + samples, 0)

/** A percentile in milliseconds, as the midpoint of its bucket. It is 0 for an empty histogram. */
export const percentile = (histogram: Histogram, percent: number): number => {
  let left = (sampleCount(histogram) * percent) / 100
  const bucket = histogram.findIndex((each) => {
    left -= each
    return each > 0 && left <= 0
  })
  return bucket < 0 ? 0 : (lowerBound(bucket) + lowerBound(bucket + 1)) / 2
}
