/** The results of a benchmark group, and their format as aligned text. */

export interface Row {
  readonly name: string
  /** The median of the rounds, in the table's unit. */
  readonly value: number
  /** A ratio of two CPU times, which the table's title explains, and its upper limit. */
  readonly ratio?: { readonly value: number; readonly limit: number }
}

export interface Table {
  readonly title: string
  readonly unit: string
  readonly rows: readonly Row[]
}

const formatNumber = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 }).format

export const formatTable = ({ title, unit, rows }: Table): string => {
  const width = Math.max(24, ...rows.map(({ name }) => name.length))
  const formatLine = (name: string, cells: readonly string[]): string =>
    `  ${name.padEnd(width)}${cells.map((cell) => cell.padStart(10)).join("")}`
  const formatRow = ({ name, value, ratio }: Row): string => {
    if (ratio === undefined) return formatLine(name, [formatNumber(value)])
    const line = formatLine(name, [value, ratio.value, ratio.limit].map(formatNumber))
    return ratio.value <= ratio.limit ? line : `${line}  over the limit`
  }
  const headings = rows.some(({ ratio }) => ratio !== undefined) ? [unit, "ratio", "limit"] : [unit]
  return [title, formatLine("", headings), ...rows.map(formatRow)].join("\n")
}
