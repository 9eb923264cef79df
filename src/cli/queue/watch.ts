/** How it goes on with what others play: a small screen on a terminal, else a line now and then. */

import type { Discovery } from "#explore"
import { printable } from "#text"
import { terminalLine } from "../output/progress.ts"
import type { Crew } from "./tables.ts"

/** So often a line is worth it where nothing can be written over, in real milliseconds. */
const every = 10_000
const mostFindings = 3

export const watching = () => {
  let toldAt = Number.NEGATIVE_INFINITY
  const tell = (...lines: readonly string[]): void => {
    if (performance.now() - toldAt < every) return
    toldAt = performance.now()
    console.error(`snowglobe: ${printable(lines.join(" · "))}`)
  }
  return terminalLine() ?? { write: tell, wipe: () => {} }
}

export const tellCrew = ({ workers, cores, others }: Crew): string => {
  const other = others === 0 ? "" : `, and ${others} with different code or --load files`
  if (workers === 0) return `no worker yet${other}; start one with snowglobe work`
  return `${workers} ${workers === 1 ? "worker" : "workers"} on ${cores} ${cores === 1 ? "core" : "cores"}${other}`
}

/** The first findings, a line for each. */
export const tellFindings = (findings: readonly Discovery[]): readonly string[] => [
  ...findings
    .slice(0, mostFindings)
    .map((each) => `run ${each.run}: ${each._tag === "defect" ? each.line : `violates ${each.invariant}`}`),
  ...(findings.length > mostFindings ? [`and ${findings.length - mostFindings} more`] : []),
]
