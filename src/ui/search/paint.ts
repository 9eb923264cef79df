/** Paints a frame of a search: the runs or the progress of shrinking, a caption, the input's timeline, and the invariants. */
import { spellDesign } from "#kit"
import { builtInInvariants, inPart, textSanitizer } from "#run"
import { beside, plural } from "#text"
import { paintHints } from "../panels/bars.ts"
import { paintTooSmall } from "../screen.ts"
import { type Canvas, columnsOf, type Rect } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { type ColourRole, style } from "../terminal/theme.ts"
import { formatSize } from "./captions.ts"
import type { Moment, Playback, RunVerdict } from "./playback.ts"
import { paintTimeline } from "./timeline.ts"

type Look = readonly [text: string, colour: ColourRole]

const markOf: Readonly<Record<RunVerdict, Look>> = {
  holds: [glyphs.alive, "ok"],
  unknown: [glyphs.idle, "dim"],
  violated: [glyphs.violated, "bad"],
  error: ["!", "bad"],
}

const titleOf: Readonly<Record<Moment["phase"], Look>> = {
  searching: [`${glyphs.alive} SEARCHING`, "accent"],
  found: [`${glyphs.violated} VIOLATED`, "bad"],
  shrinking: ["▾ SHRINKING", "warn"],
  violated: [`${glyphs.violated} COUNTEREXAMPLE`, "bad"],
  holds: [`${glyphs.holds} HOLDS`, "ok"],
  unknown: [`${glyphs.unknown} UNKNOWN`, "warn"],
  error: ["! ERROR", "bad"],
}

/** Paints a border, and returns the area inside its margins. */
const panel = (canvas: Canvas, rect: Rect, frame: Parameters<Canvas["box"]>[1]): Canvas =>
  canvas.box(rect, frame).within({ x: 1, y: 0, width: rect.width - 4, height: rect.height - 2 })

/** Paints wrapped text on at most `rows` rows. Returns the rows used. */
const paragraph = (canvas: Canvas, y: number, text: string, look: ColourRole | number, rows: number): number => {
  const lines = beside("", text, canvas.width, 0, rows)
  for (const [nth, line] of lines.entries()) canvas.text(0, y + nth, line, look)
  return lines.length
}

/** One mark for each run. Earlier rows scroll away. */
const paintMarks = (screen: Canvas, rect: Rect, marks: readonly RunVerdict[], runs: number): void => {
  const legend = `${glyphs.alive} no violation  ${glyphs.idle} nothing checked  ${glyphs.violated} violation`
  const canvas = panel(screen, rect, { title: plural(runs, "run"), badge: legend })
  const first = Math.max(0, Math.ceil(runs / canvas.width) - canvas.height) * canvas.width
  for (const [nth, verdict] of marks.slice(first, runs).entries())
    canvas.put(nth % canvas.width, Math.floor(nth / canvas.width), ...markOf[verdict])
}

/** How many calls and faults are left of the input that failed. */
const paintCounts = (screen: Canvas, rect: Rect, { input, found, runs }: Moment): void => {
  const canvas = panel(screen, rect, { title: "Size of the input", badge: `after ${plural(runs, "run")}` })
  for (const [nth, list] of (["operations", "faults"] as const).entries()) {
    const [from, to] = [found?.input[list].length ?? 0, input[list].length]
    const y = nth * (canvas.height - 1)
    const width = canvas.width - 20
    const colour = list === "faults" ? "warn" : "accent"
    canvas.text(0, y, list === "faults" ? "faults" : "calls", colour)
    canvas.text(7, y, `${String(from).padStart(4)} ${glyphs.sent} ${to}`, "strong")
    canvas.bar(20, y, width, [{ share: to === 0 ? 0 : Math.max(1 / width, to / Math.max(from, to)), style: colour }])
  }
}

/** The width of one invariant in the list, without its bar. */
const cellWidthOf = (names: readonly string[]): number => Math.min(37, Math.max(0, ...names.map(columnsOf)) + 9)

/** For each invariant, the number of runs that checked it. The scenario's own invariants come first. */
const paintCoverage = (screen: Canvas, rect: Rect, about: readonly string[], { exercised, runs }: Moment): void => {
  const canvas = panel(screen, rect, { title: "Runs that checked each invariant" })
  const names = Object.keys(exercised).sort((a, b) => Number(about.includes(b)) - Number(about.includes(a)))
  const needed = cellWidthOf(names)
  const columns = Math.max(1, Math.min(Math.ceil(names.length / canvas.height), Math.floor(canvas.width / needed)))
  const width = Math.floor(canvas.width / columns)
  const room = columns * canvas.height
  const shown = names.length <= room ? names : names.slice(0, room - 1)
  const cells = shown.map((name) => ({ name, count: exercised[name] ?? 0 }))
  const others = names.slice(shown.length).map((name) => exercised[name] ?? 0)
  if (others.length > 0) cells.push({ name: `or more: ${others.length} others`, count: Math.min(...others) })
  for (const [nth, { name, count }] of cells.entries()) {
    const [x, y] = [Math.floor(nth / canvas.height) * width, nth % canvas.height]
    canvas.right(x + 6, y, String(count), count === 0 ? "warn" : "strong")
    canvas.text(x + 7, y, name, about.includes(name) ? "plain" : "dim", width - 7)
    if (width - needed >= 8) canvas.bar(x + needed, y, width - needed, [{ share: count / runs, style: "ok" }])
  }
}

const paintViolation = (screen: Canvas, rect: Rect, { search }: Playback, invariant: string, moment: Moment): void => {
  const canvas = panel(screen, rect, { title: `${glyphs.violated} ${invariant}`, titleStyle: style("bad", "bold") })
  const definition = Object.entries(search.scenario.parts)
    .flatMap(([as, { system }]) =>
      [...system.invariants, ...Object.values(builtInInvariants)].map((of) => ({ as, of })),
    )
    .find(({ as, of }) => [of.name, inPart(as, of.name)].includes(invariant))?.of
  const clean = textSanitizer(moment.input)
  const y = paragraph(canvas, 0, clean(definition?.description ?? ""), "dim", Math.floor(canvas.height / 2))
  paragraph(canvas, y, clean(moment.failure?.because ?? ""), "plain", canvas.height - y)
}

/** Paints a frame on an empty canvas of the terminal's size. `canReturn` offers to go back to the session that started the search. */
export const paintSearch = (canvas: Canvas, playback: Playback, canReturn = false): void => {
  const { width, height } = canvas
  if (paintTooSmall(canvas)) return
  const { search, moment, isAtEnd, isPaused } = playback
  const { scenario, design, seed } = search
  const [title, colour] = titleOf[moment?.phase ?? "searching"]
  const status = `${isPaused && !isAtEnd ? `${glyphs.paused} PAUSED  ` : ""}seed ${seed}`
  const end = width - 3 - canvas.right(width - 1, 0, status, isPaused && !isAtEnd ? "warn" : "dim")
  let x = 3 + canvas.text(1, 0, title, style(colour, "bold"))
  x += 2 + canvas.text(x, 0, scenario.name, "strong", end - x)
  canvas.text(x, 0, spellDesign(design), "plain", end - x)
  const hints = {
    ...(moment?.phase === "violated" && { enter: "open the counterexample" }),
    ...(isAtEnd ? { r: "replay" } : { space: isPaused ? "play" : "pause", enter: "skip" }),
    ", .": "step",
    ...(canReturn && { esc: "back" }),
    q: "report",
  }
  const footer = canvas.within({ x: 0, y: height - 1, width, height: 1 })
  paintHints(
    footer,
    Object.entries(hints).map(([keys, label]) => ({ keys, label })),
  )

  const top = { x: 0, y: 1, width, height: Math.floor(height / 12) + 2 }
  const caption = canvas.within({ x: 1, y: top.y + top.height, width: width - 2, height: 2 })
  if (moment?.found !== undefined && moment.phase !== "found") paintCounts(canvas, top, moment)
  else paintMarks(canvas, top, playback.marks, moment?.runs ?? 0)
  const text = moment?.caption ?? "The first run is in progress."
  paragraph(caption, columnsOf(text) > caption.width ? 0 : 1, text, style("strong", "bold"), 2)
  if (moment === undefined) return
  const listed = moment.found === undefined ? Object.keys(moment.exercised).length : 0
  const bottomHeight = Math.max(6, Math.min(listed + 2, Math.floor(height / 4)))
  const bottom = { x: 0, y: height - 1 - bottomHeight, width, height: bottomHeight }
  if (moment.found === undefined) paintCoverage(canvas, bottom, scenario.about, moment)
  else paintViolation(canvas, bottom, playback, moment.found.invariant, moment)
  const y = top.y + top.height + 2
  const { input, failure } = moment
  const { fading } = playback
  const removed = moment.phase === "shrinking" ? "  × removed" : ""
  const badge = `${glyphs.alive} call  ${glyphs.fault}${glyphs.full} fault${removed}`
  canvas.box(
    { x: 0, y, width, height: bottom.y - y },
    { title: `${isAtEnd && !moment.found ? "Last run: " : ""}${formatSize(input)}`, badge },
  )
  const lanes = canvas.within({ x: 2, y: y + 1, width: width - 4, height: bottom.y - y - 1 })
  paintTimeline(lanes, { scenario, input, fading, violatedAt: failure?.violatedAt })
}
