/** Compact formatting of numbers and times. */

/** Formats microseconds as seconds: `2.866`. */
export const formatSeconds = (micros: number, digits = 3): string => (micros / 1_000_000).toFixed(digits)

/** Formats an integer with commas between thousands: `1,284`. */
export const formatInteger = (value: number): string => String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ",")

/** Formats microseconds as milliseconds, with one decimal below 10: `0`, `3.6`, `199`, `1,284`. */
export const formatMillis = (micros: number): string =>
  micros === 0 || micros >= 9_950 ? formatInteger(micros / 1000) : (micros / 1000).toFixed(1)
