import { useTheme } from "../hooks/use-theme.ts"
import type { ColourRole } from "../terminal/theme.ts"
import { Cell, Span } from "./text.tsx"

/** What replaces each colour on a terminal that has none. */
const patterns: Partial<Record<ColourRole, string>> = { ok: "█", warn: "▒", bad: "✗", strong: "░", faint: "·" }

interface BarProps {
  readonly width: number
  readonly glyph: string
  /** Each part's share of the width, from 0 to 1. A part that is not 0 gets at least one cell. */
  readonly shares: readonly (readonly [share: number, tone: ColourRole])[]
}

/** A stacked bar on a faint track. */
export const Bar = ({ width, glyph, shares }: BarProps) => {
  const { level } = useTheme()
  const parts = shares.filter(([share]) => share > 0)
  const runs: (readonly [cells: number, tone: ColourRole])[] = []
  let [sum, from] = [0, 0]
  for (const [nth, [share, tone]] of parts.entries()) {
    sum += share
    const to = Math.min(width - (parts.length - 1 - nth), Math.max(from + 1, Math.round(sum * width)))
    runs.push([to - from, tone])
    from = Math.max(from, to)
  }
  runs.push([width - from, "faint"])
  return (
    <Cell>
      {runs.map(([cells, tone], nth) => (
        <Span key={nth} tone={tone}>
          {(level === "none" ? (patterns[tone] ?? "▓") : glyph).repeat(Math.max(0, cells))}
        </Span>
      ))}
    </Cell>
  )
}
