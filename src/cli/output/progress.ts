/** How something goes on that takes a while, in one line of a terminal that is written over and over. */
import { requiredIn } from "#explore"
import { cut, printable } from "#text"
import type { Progress } from "../pool/pool.ts"

/** So often the line is written, in real milliseconds. */
const every = 200

/** Minutes and seconds, and hours where there are any. */
export const clock = (millis: number): string => {
  const seconds = Math.floor(millis / 1000)
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60]
  return (seconds < 3600 ? parts.slice(1) : parts)
    .map((part, nth) => (nth === 0 ? String(part) : String(part).padStart(2, "0")))
    .join(":")
}

/** Verdicts as they are counted. */
const counted = [
  ["holds", "hold"],
  ["violated", "violated"],
  ["unknown", "unknown"],
] as const

/** A batch: which invariants it is about, and after how many runs or real milliseconds it ends, if somebody said so. */
export interface Aim {
  readonly about: readonly string[]
  readonly runs: number | undefined
  readonly millis: number | undefined
}

/** What is known after so many real milliseconds, in words. */
export const tellProgress = ({ about, runs, millis: until }: Aim, progress: Progress, millis: number): string => {
  const { tally, shrinks, before = 0 } = progress
  const of = runs ?? tally.planned
  if (shrinks > 0)
    return `violation found in ${tally.runs} runs; shrinking, at least ${shrinks} inputs tried, ${clock(millis)}`
  const verdicts = counted.flatMap(([verdict, word]) =>
    tally.verdicts[verdict] > 0 ? [`${tally.verdicts[verdict]} ${word}`] : [],
  )
  const required = requiredIn({ about }, tally)
  const untested = required.filter((name) => (tally.exercised[name] ?? 0) === 0)
  const [least] = [...required].sort((a, b) => (tally.exercised[a] ?? 0) - (tally.exercised[b] ?? 0))
  const left = Math.min(
    of === undefined || tally.runs <= before
      ? Number.POSITIVE_INFINITY
      : (millis / (tally.runs - before)) * (of - tally.runs),
    until === undefined ? Number.POSITIVE_INFINITY : until - millis,
  )
  return [
    `${tally.runs}${of === undefined ? "" : ` of ${of}`} runs`,
    `${Math.round(((tally.runs - before) / Math.max(1, millis)) * 1000)}/s`,
    left === Number.POSITIVE_INFINITY ? clock(millis) : `${clock(Math.max(0, left))} left`,
    ...(verdicts.length > 0 ? [verdicts.join(", ")] : []),
    ...(progress.findings > 0 ? [`${progress.findings} to report`] : []),
    ...(untested.length > 0
      ? [`not checked yet: ${untested.join(", ")}`]
      : least === undefined
        ? []
        : [`least checked: ${least} (${tally.exercised[least] ?? 0} runs)`]),
  ].join(" · ")
}

/** Takes away what is written over and over, so that something else can be said. */
export let clearProgress = (): void => {}

/** A line of the terminal that is written over and over, or a few, and wiped away in the end; nothing where there is no terminal. */
export const terminalLine = (terminal: NodeJS.WriteStream = process.stderr) => {
  if (!terminal.isTTY) return undefined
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
      if (now - wroteAt < every) return
      wroteAt = now
      const shown = lines.map((line) => `${cut(printable(line), Math.max(1, (terminal.columns ?? 80) - 1))}\u001b[K`)
      terminal.write(`${toStart()}${shown.join("\n")}\u001b[J`)
      height = lines.length
      clearProgress = wipe
    },
    wipe,
  }
}
