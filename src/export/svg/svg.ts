/**
 * Renders terminal canvases as one SVG file without scripts, for a README or a pull request.
 *
 * Several frames become a CSS animation: each distinct mark is drawn once, and keyframes control its visibility and motion. A
 * viewer who prefers reduced motion sees the last frame.
 */
import type { Canvas } from "#ui/terminal"
import { drawn, drawnFloat, escaped, type Mark, marksOf } from "./cells.ts"
import { bendsOf, type Step, waysOf } from "../picture/motion.ts"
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
