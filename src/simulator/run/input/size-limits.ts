/**
 * The limits on the size of an input. Each is checked before the work that it bounds, so a refusal comes at once. A recorded run
 * always opens, so only the size of its file or token bounds its calls and faults.
 */
import { formatInteger } from "#simulator/text"
import type { Input } from "./input.ts"

export const sizeLimits = { calls: 500_000, faults: 10_000, runs: 1_000_000_000 } as const

/** A one-line error if a count exceeds its limit. */
export const whyTooMany = (what: keyof typeof sizeLimits, count: number): string | undefined =>
  count > sizeLimits[what]
    ? `${formatInteger(count)} ${what} exceed the limit of ${formatInteger(sizeLimits[what])}`
    : undefined

/** Like `whyTooMany`, for the lists of an input. */
export const whyTooLarge = ({ operations, faults }: Input): string | undefined =>
  whyTooMany("calls", operations.length) ?? whyTooMany("faults", faults.length)

/** Schemas, traces and reports walk a call recursively. */
const maxCallDepth = 1000

const isDeeperThan = (levels: number, value: unknown): boolean =>
  typeof value === "object" &&
  value !== null &&
  (levels === 0 || (!ArrayBuffer.isView(value) && Object.values(value).some((each) => isDeeperThan(levels - 1, each))))

/** A one-line error if a call is nested too deeply. */
export const whyTooDeep = (call: unknown): string | undefined =>
  isDeeperThan(maxCallDepth, call) ? `a call is nested deeper than the limit of ${maxCallDepth} levels` : undefined
