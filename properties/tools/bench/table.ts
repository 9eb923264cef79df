/** The benchmark report: measured values beside their budgets, and its format as an aligned text table. */

/** The best target that a value meets. It is "no" if the value meets none, and null if the row has no target. */
export type Reached = "goal" | "first" | "limit" | "no" | null

export interface BenchRow {
  readonly name: string
  readonly value: number
  readonly unit: string
  /** Operations per second, divided by the events per second of the baseline (a plain timer heap). */
  readonly ofRaw?: number
  /** The first target and the final goal. They apply to `ofRaw` if the row has it, otherwise to `value`. */
  readonly first?: number
  readonly goal?: number
  /** A regression limit, which a row has instead of `first` and `goal`. The value must not fall below it. */
  readonly limit?: number
  readonly reached: Reached
}

export interface Report {
  readonly machine: { readonly node: string; readonly cpus: number; readonly model: string }
  readonly rows: readonly BenchRow[]
}

/** A budget is a lower bound if its goal is above its first target, and otherwise an upper bound. */
const isFloor = (first: number, goal: number): boolean => goal > first

export const reachedOf = (metric: number, first: number, goal: number): Reached => {
  const within = (target: number) => (isFloor(first, goal) ? metric >= target : metric <= target)
  return within(goal) ? "goal" : within(first) ? "first" : "no"
}

export const row = (
  name: string,
  value: number,
  unit: string,
  more: {
    readonly ofRaw?: number
    readonly budget?: readonly [first: number, goal: number]
    readonly limit?: number
  } = {},
): BenchRow => {
  const { ofRaw, budget, limit } = more
  const base = { name, value, unit, ...(ofRaw !== undefined && { ofRaw }) }
  if (limit !== undefined) return { ...base, limit, reached: (ofRaw ?? value) >= limit ? "limit" : "no" }
  if (budget === undefined) return { ...base, reached: null }
  const [first, goal] = budget
  return { ...base, first, goal, reached: reachedOf(ofRaw ?? value, first, goal) }
}

/** Formats a number with about three significant digits and thousands separators. */
export const formatNumber = (value: number): string => {
  const size = Math.abs(value)
  const digits = size === 0 || size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : size >= 0.1 ? 3 : 4
  const [whole, fraction] = value.toFixed(digits).split(".") as [string, string?]
  const apart = whole.replace(/\B(?=(\d{3})+$)/g, ",")
  return fraction === undefined ? apart : `${apart}.${fraction}`
}

const columns = ["", "measured", "", "of raw", "first", "goal", "reached"] as const
const isRightAligned = [false, true, false, true, true, true, false]

const cells = ({ name, value, unit, ofRaw, limit, first, goal, reached }: BenchRow): readonly string[] => {
  const budget = first === undefined || goal === undefined ? undefined : { first, goal }
  const sign = budget === undefined ? "" : isFloor(budget.first, budget.goal) ? "≥ " : "≤ "
  return [
    name,
    formatNumber(value),
    unit,
    ofRaw === undefined ? "" : formatNumber(ofRaw),
    limit !== undefined ? `≥ ${limit}` : budget === undefined ? "" : `${sign}${budget.first}`,
    budget === undefined ? "" : `${sign}${budget.goal}`,
    reached ?? "",
  ]
}

export const formatTable = ({ machine, rows }: Report): string => {
  const lines = [columns, ...rows.map(cells)]
  const widths = columns.map((_, column) => Math.max(...lines.map((line) => (line[column] as string).length)))
  const text = lines.map((line) =>
    line
      .map((cell, column) => {
        const width = widths[column] as number
        return isRightAligned[column] ? cell.padStart(width) : cell.padEnd(width)
      })
      .join("  ")
      .trimEnd(),
  )
  const head = `Node ${machine.node} on ${machine.cpus} × ${machine.model}; medians of main-thread CPU time`
  const legend = rows.some(({ limit }) => limit !== undefined)
    ? ["", 'In a row without a goal, "first" is a regression limit, 20 % below an earlier measurement.']
    : []
  return [head, "", ...text, ...legend, ""].join("\n")
}
