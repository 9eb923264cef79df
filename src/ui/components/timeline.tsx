/** The timeline and the clock. The track has the colour of the board's health at each time. */

import { Box, Spacer } from "ink"
import { clamp } from "#simulator/util"
import { formatBoardTime } from "#ui/board"
import { formatSpeed } from "../format.ts"
import { useMouse } from "../hooks/use-mouse.ts"
import type { Scene, SceneProps } from "../scene.ts"
import type { Canvas } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { style } from "../terminal/theme.ts"
import { Picture } from "./picture.tsx"
import { Span } from "./text.tsx"

/** The columns beside the track, for the margins, the speed and the clock. */
const clockWidth = 18

const paintTrack = (canvas: Canvas, { head, horizon, view, marks, moods, violations }: Scene): void => {
  const { width } = canvas
  const columnOf = (at: number) => Math.min(width - 1, Math.floor((at / horizon) * width))
  canvas.fill({ x: 0, y: 0, width, height: 1 }, glyphs.empty, "faint")
  for (const [nth, { at, tone }] of moods.entries()) {
    const [x, end] = [columnOf(at), columnOf(moods[nth + 1]?.at ?? head)]
    canvas.fill({ x, y: 0, width: end - x, height: 1 }, glyphs.full, tone)
  }
  for (const { at, what } of marks) if (what === "fault") canvas.put(columnOf(at), 0, glyphs.fault, "warn")
  for (const { at } of violations) canvas.put(columnOf(at), 0, glyphs.violated, style("bad", "bold"))
  canvas.put(columnOf(view.at), 0, glyphs.alive, "strong")
}

export interface TimelineProps extends Omit<SceneProps, "height"> {
  /** Receives the time under a click or a drag, in microseconds. */
  readonly onSeek?: ((at: number) => void) | undefined
}

export const Timeline = ({ scene, width, onSeek }: TimelineProps) => {
  const { mode, speed, view, horizon } = scene
  const track = width - clockWidth
  const ref = useMouse(({ what, x }) => {
    if (what === "press" || what === "drag") onSeek?.(Math.round(clamp((x - 0.5) / track, 0, 1) * horizon))
  })
  const stoppedSign = mode === "over" ? glyphs.square : glyphs.paused
  const sign = mode === "live" || mode === "replay" ? glyphs.cursor : stoppedSign
  return (
    <Box ref={ref} flexShrink={0} paddingX={1}>
      <Picture width={track} height={1} paint={(canvas) => paintTrack(canvas, scene)} />
      <Spacer />
      {speed !== 1 && <Span tone="dim">{formatSpeed(speed)} </Span>}
      <Span tone="strong">{`${sign} ${formatBoardTime(view.at)}`}</Span>
    </Box>
  )
}
