/** The status line that shows the progress of a long command on a terminal. */

import { requiredIn } from "#search"
import { allFaultsOf, type Scenario } from "#simulator/run"
import { cut, isAnsiTerminal, plural, printable } from "#simulator/text"
import type { Progress } from "../pool/pool.ts"
import { inCharset } from "./console.ts"

/** The minimum time between redraws, in real milliseconds. */
const redrawMillis = 200

/** Formats milliseconds as `m:ss`, or as `h:mm:ss` from 1 hour on. */
export const formatClock = (millis: number): string => {
  const seconds = Math.floor(millis / 1000)
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60]
  return (seconds < 3600 ? parts.slice(1) : parts)
    .map((part, nth) => (nth === 0 ? String(part) : String(part).padStart(2, "0")))
    .join(":")
}

/** The invariants that a search must exercise, and its optional limits in runs and in real milliseconds. */
export interface SearchGoal {
  readonly scenario: Scenario
  readonly about: readonly string[]
  readonly runs: number | undefined
  readonly millis: number | undefined
}

/** Formats the progress of a search that has been running for `millis` real milliseconds. */
export const formatProgress = (
  { scenario, about, runs, millis: until }: SearchGoal,
  progress: Progress,
  millis: number,
): string => {
  const { tally, shrinks, smallest, resumedRuns = 0 } = progress
  const of = runs ?? tally.planned
  if (smallest !== undefined) {
    const size = `${plural(smallest.operations.length, "operation")}, ${plural(allFaultsOf(scenario, smallest).length, "fault")}`
    return `shrinking: ${size} · at least ${shrinks} inputs tried · ${formatClock(millis)} · Ctrl-C reports now`
  }
  const required = requiredIn({ about }, tally)
  const untested = required.filter((name) => (tally.exercised[name] ?? 0) === 0)
  const [leastChecked] = [...required].sort((a, b) => (tally.exercised[a] ?? 0) - (tally.exercised[b] ?? 0))
  const left = Math.min(
    of === undefined || tally.runs <= resumedRuns
      ? Number.POSITIVE_INFINITY
      : (millis / (tally.runs - resumedRuns)) * (of - tally.runs),
    until === undefined ? Number.POSITIVE_INFINITY : until - millis,
  )
  const coverage = (): readonly string[] => {
    if (untested.length > 0) return [`not checked yet: ${untested.join(", ")}`]
    return leastChecked === undefined
      ? []
      : [`least checked: ${leastChecked} (${tally.exercised[leastChecked] ?? 0} runs)`]
  }
  return [
    `${tally.runs}${of === undefined ? "" : ` of ${of}`} runs`,
    `${Math.round(((tally.runs - resumedRuns) / Math.max(1, millis)) * 1000)}/s`,
    left === Number.POSITIVE_INFINITY ? formatClock(millis) : `${formatClock(Math.max(0, left))} left`,
    progress.findings > 0 ? `${progress.findings} to report` : "no violation so far",
    ...coverage(),
  ].join(" · ")
}

/** Erases the current status line, so that a message can be printed. */
export let clearProgress = (): void => {}

/** Creates a status area of one or more lines that is redrawn in place. Returns undefined if the stream cannot be redrawn. */
export const statusLine = (terminal: NodeJS.WriteStream = process.stderr) => {
  if (!isAnsiTerminal(terminal)) return undefined
  let wroteAt = Number.NEGATIVE_INFINITY
  let height = 0
  const toStart = () => `\r${height > 1 ? `\u001b[${height - 1}A` : ""}`
  const wipe = (): void => {
    if (height > 0) terminal.write(`${toStart()}\u001b[J`)
    height = 0
  }
  return {
    write: (...lines: readonly string[]): void => {
      const now = performance.now()
      if (now - wroteAt < redrawMillis) return
      wroteAt = now
      const shown = lines.map((line) => `${cut(printable(line), Math.max(1, (terminal.columns ?? 80) - 1))}\u001b[K`)
      terminal.write(`${toStart()}${inCharset(shown.join("\n"))}\u001b[J`)
      height = lines.length
      clearProgress = wipe
    },
    wipe,
  }
}
