/** Ranges of numbers. */

/** Limits a value to a range. `min` wins if the range is empty. */
export const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value))

/** Returns the integers from `from` up to, but not including, `to`. */
export const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, nth) => from + nth)
