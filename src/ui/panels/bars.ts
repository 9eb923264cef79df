/** The rows around a page: the header, the timeline and the keys. They leave out the least important items if space is short. */

import { formatBoardTime } from "#board"
import type { KeyHint } from "#lessons"
import type { Scene } from "../scene.ts"
import { type Canvas, columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { type Style, style } from "../terminal/theme.ts"
import { clamp, sum } from "../views/sheet.ts"
import { formatSpeed } from "./format.ts"
import type { Panel } from "./panel.ts"

// The header shows the scenario, its design, and the verdict at the displayed time.

const signs = { violated: glyphs.violated, holds: glyphs.holds, unknown: glyphs.unknown } as const

/** Returns alternatives for the verdict, longest first, and its style. */
const verdictOf = ({ statuses, mode }: Scene): readonly [texts: readonly string[], look: Style] => {
  const [first, ...others] = statuses.filter(({ state }) => state === "broken")
  const more = others.length === 0 ? "" : ` +${others.length}`
  if (first !== undefined)
    return [[`✗ ${first.name} is violated${more}`, `✗ ${first.name}${more}`], style("bad", "bold")]
  if (!statuses.some(({ state }) => state === "holds")) return [["… not checked yet"], "dim"]
  // Before the end, a violation may be only one step away.
  return [mode === "over" ? ["✔ invariants hold", "✔ holds"] : ["✔ holds so far", "✔ so far"], "ok"]
}

export const header: Panel = (canvas, scene) => {
  const { scenario, seed, designRuns } = scene
  let x = canvas.text(0, 0, " SNOWGLOBE ", style("accent", "bold", "inverse")) + 1
  x += canvas.text(x, 0, scenario, style("strong", "bold")) + 2
  if (seed !== 1) x += canvas.text(x, 0, `seed ${seed}`, "dim") + 2
  const [verdicts, look] = verdictOf(scene)
  const [current, earlier] = [designRuns.at(-1)?.label ?? "", designRuns.at(-2)]
  const designs = [
    ...(earlier ? [`${current}  (before: ${earlier.label} ${signs[earlier.verdict]})`] : []),
    current,
    "",
  ]
  const [design = "", verdict = `${signs.violated} violated`] =
    designs
      .flatMap((each) => verdicts.map((text) => [each, text]))
      .find((pair) => x + columnsOf(pair.join("  ").trim()) < canvas.width) ?? []
  canvas.text(x, 0, design, "dim")
  canvas.right(canvas.width - 1, 0, verdict, look)
}

// The timeline has the colour of the tally's worst term at each time.

/** The columns right of the timeline, for the speed and the clock. */
const clockWidth = 18

/** Returns the time at a column of the timeline, in microseconds. */
export const timeAt = ({ horizon }: Scene, width: number, column: number): number =>
  Math.round(clamp((column - 0.5) / (width - clockWidth), 0, 1) * horizon)

export const timeline: Panel = (canvas, { head, horizon, view, marks, moods, violations, mode, speed }) => {
  const width = canvas.width - clockWidth
  const columnOf = (at: number) => 1 + Math.min(width - 1, Math.floor((at / horizon) * width))
  canvas.fill({ x: 1, y: 0, width, height: 1 }, glyphs.empty, "faint")
  for (const [nth, { at, tone }] of moods.entries()) {
    const [x, end] = [columnOf(at), columnOf(moods[nth + 1]?.at ?? head)]
    canvas.fill({ x, y: 0, width: end - x, height: 1 }, glyphs.full, tone)
  }
  for (const { at, what } of marks) if (what === "fault") canvas.put(columnOf(at), 0, glyphs.fault, "warn")
  for (const { at } of violations) canvas.put(columnOf(at), 0, glyphs.violated, style("bad", "bold"))
  canvas.put(columnOf(view.at), 0, glyphs.alive, "strong")
  const sign = mode === "live" || mode === "replay" ? glyphs.cursor : mode === "over" ? glyphs.square : glyphs.paused
  const end = canvas.width - 2 - canvas.right(canvas.width - 1, 0, `${sign} ${formatBoardTime(view.at)}`, "strong")
  if (speed !== 1) canvas.right(end, 0, formatSpeed(speed), "dim")
}

// The keys

/** These keys are on the right, and are never left out. */
const pinnedKeys: readonly string[] = ["?", "q"]
/** If the keys do not fit, these are left out first, in this order. */
const spareKeys: readonly string[] = ["p", "z", "←→", "tab", "f", "↑↓", ":", "c"]

const gap = 2

const widthOf = (hints: readonly KeyHint[]): number =>
  sum(hints.map(({ keys, label }) => columnsOf(`${keys} ${label}`) + gap))

export const paintHints = (canvas: Canvas, hints: readonly KeyHint[]): void => {
  const right = hints.filter(({ keys }) => pinnedKeys.includes(keys))
  let left = hints.filter((hint) => !right.includes(hint))
  const isTooLong = () => widthOf([...left, ...right]) > canvas.width
  for (const spare of spareKeys) if (isTooLong()) left = left.filter(({ keys }) => keys !== spare)
  while (left.length > 0 && isTooLong()) left = left.slice(0, -1)
  let x = 1
  for (const hint of [...left, ...right]) {
    if (hint === right[0]) x = canvas.width + 1 - widthOf(right)
    x += canvas.text(x, 0, hint.keys, "mark") + 1
    x += canvas.text(x, 0, hint.label, "dim") + gap
  }
}
