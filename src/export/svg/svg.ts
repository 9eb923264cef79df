/**
 * Renders terminal canvases as one SVG file without scripts, for a README or a pull request.
 *
 * Several frames become a CSS animation: each distinct mark is drawn once, and keyframes control its visibility and motion. A
 * viewer who prefers reduced motion sees the last frame.
 */
import type { Canvas, Float } from "#ui/terminal"
import { drawn, drawnFloat, escaped, type Mark, marksOf, placeOf } from "./cells.ts"
import { cellHeight, cellWidth } from "./glyphs.ts"
import { colours, drawing } from "./style.ts"

export interface Frame {
  readonly canvas: Canvas
  /** How long it is shown, in milliseconds. */
  readonly millis: number
}

const padding = 12
const barHeight = 34

/** Collects the CSS rules of an animation. */
class Sheet {
  readonly #starts: readonly number[]
  readonly #whole: number
  readonly rules: string[] = []
  readonly #names = new Map<string, string>()

  constructor(frames: readonly Frame[]) {
    let whole = 0
    this.#starts = frames.map(({ millis }) => {
      whole += millis
      return whole - millis
    })
    this.#whole = whole
  }

  readonly startOf = (frame: number): number => this.#starts[frame] ?? this.#whole

  #share(frame: number): string {
    return `${Number(((100 * this.startOf(frame)) / this.#whole).toFixed(2))}%`
  }

  /** The class that shows an element only in these frames. It is empty if they are all the frames. */
  shownIn(frames: ReadonlySet<number>): string {
    const shown = this.#starts.map((_, frame) => frames.has(frame))
    if (!shown.includes(false)) return ""
    const key = shown.map(Number).join("")
    const known = this.#names.get(key)
    if (known !== undefined) return known
    const name = `v${this.#names.size}`
    this.#names.set(key, name)
    const turns = shown.flatMap((is, frame) =>
      is === shown[frame - 1] ? [] : `${this.#share(frame)}{visibility:${is ? "visible" : "hidden"}}`,
    )
    const last = shown.at(-1) === true ? "visible" : "hidden"
    this.rules.push(
      `.${name}{visibility:${last};animation:${name} ${this.#whole}ms step-end infinite}@keyframes ${name}{${turns.join("")}}`,
    )
    return name
  }

  /** The attributes that move an element along a track. */
  moving(steps: readonly Step[]): string {
    const bends = bendsOf(steps, this.startOf)
    const [first, last] = [bends[0], bends.at(-1)]
    if (first === undefined || last === undefined) return ""
    if (bends.every(({ x, y }) => x === first.x && y === first.y)) return `transform="translate(${first.x} ${first.y})"`
    const name = `m${this.rules.length}`
    const at = ({ x, y }: Step) => `transform:translate(${x}px,${y}px)`
    const all = [{ ...first, frame: 0 }, ...bends, { ...last, frame: this.#starts.length }]
    const turns = all.map((step) => `${this.#share(step.frame)}{${at(step)}}`)
    this.rules.push(
      `.${name}{${at(last)};animation:${name} ${this.#whole}ms linear infinite}@keyframes ${name}{${turns.join("")}}`,
    )
    return `class="${name}"`
  }
}

const shownBy = (name: string, what: string): string => (name === "" ? what : `<g class="${name}">${what}</g>`)

/** Renders the cells of all frames. Each distinct mark is drawn once. */
const standing = (canvases: readonly Canvas[], sheet: Sheet): string => {
  const marks = new Map<string, { readonly mark: Mark; readonly frames: Set<number> }>()
  for (const [frame, canvas] of canvases.entries()) {
    for (const mark of marksOf(canvas)) {
      const key = `${mark.layer} ${mark.look} ${mark.what}`
      const known = marks.get(key) ?? { mark, frames: new Set() }
      known.frames.add(frame)
      marks.set(key, known)
    }
  }
  const times = new Map([...marks.values()].map(({ mark, frames }) => [mark, sheet.shownIn(frames)]))
  return drawn([...times.keys()], (alike, draw) =>
    Array.from(
      Map.groupBy(alike, (mark) => times.get(mark) ?? ""),
      ([name, some]) => shownBy(name, draw(some)),
    ).join(""),
  )
}

/** Renders frames as an SVG of a terminal window with a title. A single frame gives a still image. */
export const pictureOf = (frames: readonly Frame[], title: string): string => {
  const canvases = frames.map(({ canvas }) => canvas)
  const sheet = new Sheet(frames)
  const cells = standing(canvases, sheet)
  const floats = waysOf(canvases).map(({ float, steps }) =>
    shownBy(sheet.shownIn(new Set(steps.map(({ frame }) => frame))), drawnFloat(float, sheet.moving(steps))),
  )
  const [columns, rows] = [canvases[0]?.width ?? 0, canvases[0]?.height ?? 0]
  const width = 2 * padding + cellWidth * columns
  const height = barHeight + padding + cellHeight * rows
  const lights = ["bad", "warn", "ok"]
    .map((light, nth) => `<circle class="${light}" fill="currentColor" cx="${20 + 20 * nth}" cy="18" r="6"/>`)
    .join("")
  const still = sheet.rules.length === 0 ? "" : "@media(prefers-reduced-motion:reduce){[class]{animation:none}}"
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">
<title>${escaped(title)}</title>
<style>${colours}${drawing}
${sheet.rules.join("\n")}${still}</style>
<rect class="border" width="${width}" height="${height}" rx="10" fill="var(--ground)" stroke="currentColor"/>
${lights}<text class="dim" x="${width / 2}" y="23" text-anchor="middle">${escaped(title)}</text>
<g transform="translate(${padding} ${barHeight})">
${cells}
${floats.join("\n")}
</g>
</svg>
`
}

/** The position of a label in one frame, in SVG units. */
interface Step {
  readonly frame: number
  readonly x: number
  readonly y: number
}

/** The positions of one floating label in consecutive frames. */
interface Way {
  readonly float: Float
  readonly steps: Step[]
}

/** The maximum distance that a label moves between two frames, in SVG units. */
const leap = 300

const isAlike = (a: Float, b: Float): boolean => a.words === b.words && a.style === b.style && a.isTall === b.isTall

/** Tracks floating labels across frames. The nearest identical label in the next frame is taken to be the same one. */
const waysOf = (canvases: readonly Pick<Canvas, "floats">[]): readonly Way[] => {
  const ways: Way[] = []
  let open: readonly Way[] = []
  for (const [frame, { floats }] of canvases.entries()) {
    const now: Way[] = []
    for (const float of floats) {
      const [x, y] = placeOf(float)
      const far = ({ steps }: Way) => Math.hypot((steps.at(-1)?.x ?? 0) - x, (steps.at(-1)?.y ?? 0) - y)
      const [same] = open
        .filter((way) => !now.includes(way) && isAlike(way.float, float) && far(way) < leap)
        .sort((a, b) => far(a) - far(b))
      const way = same ?? { float, steps: [] }
      if (same === undefined) ways.push(way)
      way.steps.push({ frame, x, y })
      now.push(way)
    }
    open = now
  }
  return ways
}

/** The maximum deviation from a straight line that is ignored, in SVG units. */
const slack = 1.5

/** Simplifies a track to the points between which the motion is linear (Ramer-Douglas-Peucker). */
const bendsOf = (steps: readonly Step[], startOf: (frame: number) => number): readonly Step[] => {
  const [first, last] = [steps[0], steps.at(-1)]
  if (first === undefined || last === undefined || steps.length < 3) return steps
  const whole = startOf(last.frame) - startOf(first.frame)
  const offs = steps.map(({ frame, x, y }) => {
    const share = (startOf(frame) - startOf(first.frame)) / whole
    return Math.hypot(first.x + (last.x - first.x) * share - x, first.y + (last.y - first.y) * share - y)
  })
  const most = Math.max(...offs)
  if (most < slack) return [first, last]
  const bend = offs.indexOf(most)
  return [...bendsOf(steps.slice(0, bend + 1), startOf).slice(0, -1), ...bendsOf(steps.slice(bend), startOf)]
}
