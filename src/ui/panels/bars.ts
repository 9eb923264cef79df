/**
 * The single-row bars of the screen: header, headline and footer. The header shows the mode, the scenario and each design's verdict,
 * and drops the least important items when space is short.
 */
import type { Scene } from "../scene.ts"
import type { DesignRunLabel } from "../session/design-runs.ts"
import { type Canvas, columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { type Style, style, type Token } from "../terminal/theme.ts"
import { inSeconds, pace, plural, tempo } from "./format.ts"
import type { Panel } from "./panel.ts"

/** A span of text in one style. */
interface Piece {
  readonly words: string
  readonly style: Style
}

/** The data that the header shows. */
interface Told extends Pick<Scene, "scenario" | "seed" | "slow" | "designRuns"> {
  readonly mode: Piece
  /** The formatted speed. */
  readonly rate: string
  readonly cast: Scene["view"]["cast"]
}

/** Each mode has a glyph, a word and a colour, so that it can be recognized at a glance. */
const modes: Readonly<Record<Scene["mode"], { readonly words: (scene: Scene) => string; readonly style: Token }>> = {
  live: { words: () => `${glyphs.alive} LIVE`, style: "ok" },
  paused: { words: () => `${glyphs.paused} PAUSED`, style: "warn" },
  past: {
    words: ({ head, view }) => `${glyphs.paused} PAST −${inSeconds(Math.max(0, head - view.at), 1)}s`,
    style: "info",
  },
  replay: { words: () => `${glyphs.cursor} REPLAY`, style: "info" },
  reverse: {
    words: ({ head, view }) => `${glyphs.rewind} REVERSE −${inSeconds(Math.max(0, head - view.at), 1)}s`,
    style: "info",
  },
  working: {
    words: ({ progress }) =>
      `${glyphs.unknown} WORKING ${String(Math.floor((progress?.share ?? 0) * 100)).padStart(2)} %`,
    style: "accent",
  },
  broken: { words: () => `${glyphs.violated} VIOLATED`, style: "bad" },
  over: { words: () => `${glyphs.square} ENDED`, style: "dim" },
}

const verdicts = {
  violated: { glyph: glyphs.violated, style: "bad" },
  holds: { glyph: glyphs.holds, style: "ok" },
  unknown: { glyph: glyphs.unknown, style: "dim" },
} as const satisfies Readonly<Record<DesignRunLabel["verdict"], { readonly glyph: string; readonly style: Token }>>

const separator: Piece = { words: " │ ", style: "border" }

/** Formats a design's verdict. `atLength` adds the time of the violation. */
const formatDesignRun = ({ label, verdict, brokeAt, current }: DesignRunLabel, atLength: boolean): readonly Piece[] => {
  const { glyph, style: look } = verdicts[verdict]
  const when = atLength && brokeAt !== undefined ? ` at ${inSeconds(brokeAt, 1)} s` : ""
  return [
    { words: `${label} `, style: current ? "strong" : "dim" },
    { words: `${glyph}${when}`, style: current ? style(look, "bold") : look },
  ]
}

const joined = (designRuns: readonly DesignRunLabel[], atLength: boolean): readonly Piece[] =>
  designRuns.flatMap((designRun, nth) => [...(nth === 0 ? [] : [separator]), ...formatDesignRun(designRun, atLength)])

/** Returns alternatives for the verdicts, longest first. All of them include the current design. */
const verdictsOf = ({ designRuns }: Told): readonly (readonly Piece[])[] => [
  joined(designRuns, true),
  joined(designRuns, false),
  ...Array.from({ length: Math.max(0, designRuns.length - 2) }, (_, nth) => joined(designRuns.slice(nth + 1), false)),
  joined(designRuns.slice(-1), false),
  joined(
    designRuns.slice(-1).map((designRun) => ({ ...designRun, label: designRun.brief })),
    false,
  ),
]

/** Returns alternatives for the description of the run, longest first. */
const playedOf = ({ scenario, seed, rate: pace, slow, cast }: Told): readonly (readonly Piece[])[] => {
  const clients = cast.filter(({ client }) => client).length
  const name: Piece = { words: scenario, style: "plain" }
  const rate: Piece = { words: pace === "" ? "" : ` · ${pace}`, style: "dim" }
  const fps: Piece = { words: slow === undefined ? "" : ` · ${Math.round(slow)} fps`, style: "warn" }
  const sown: Piece = { words: ` · seed ${seed}`, style: "dim" }
  const size: Piece = {
    words: ` · ${plural(cast.length - clients, "node")} ${plural(clients, "client")}`,
    style: "dim",
  }
  return [[name, sown, size, rate, fps], [name, sown, rate, fps], [name, rate, fps], [name, rate], [name]]
}

const width = (pieces: readonly Piece[]): number => pieces.reduce((sum, { words }) => sum + columnsOf(words), 0)

const paint = (canvas: Canvas, x: number, pieces: readonly Piece[]): void => {
  let taken = x
  for (const { words, style: look } of pieces) taken += canvas.text(taken, 0, words, look)
}

/** Chooses the longest left and right parts that fit. The verdicts on the right have priority. */
const fitted = (told: Told, room: number): readonly [left: readonly Piece[], right: readonly Piece[]] => {
  const lefts = playedOf(told)
  for (const right of verdictsOf(told)) {
    for (const left of lefts) if (width(left) + 2 + width(right) <= room) return [left, right]
  }
  return [[], verdictsOf(told).at(-1) ?? []]
}

const paintRow = (canvas: Canvas, told: Told): void => {
  const name = canvas.text(0, 0, " SNOWGLOBE ", style("accent", "bold", "inverse"))
  const chip = canvas.text(name, 0, told.mode.words, told.mode.style)
  const x = name + chip + 2
  const [left, right] = fitted(told, canvas.width - x - 1)
  paint(canvas, x, left)
  paint(canvas, Math.max(x, canvas.width - 1 - width(right)), right)
}

/** Formats the speed. While time is stopped, it is shown only if the user has changed it. */
const rateOf = ({ mode, playing, isSteady, speed, factor }: Scene): string => {
  if (playing !== undefined) return "replay"
  if (isSteady) return pace(speed)
  const stands = mode === "paused" || mode === "past" || mode === "over"
  return stands ? (factor === 1 ? "" : pace(factor)) : tempo(speed)
}

export const header: Panel = (canvas, scene) => {
  const { scenario, seed, slow, designRuns, view } = scene
  const { words, style: look } = modes[scene.mode]
  const mode = { words: ` ${words(scene)} `, style: style(look, "bold", "inverse") }
  canvas.print(paintRow, {
    mode,
    scenario,
    seed,
    rate: rateOf(scene),
    slow,
    designRuns,
    cast: view.cast,
  })
}
