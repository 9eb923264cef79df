/** The recording of `shake --tui` in the guide: a search that fails after a few runs, and the shrinking of that run. */

import { findByName } from "#simulator/run"
import { scenarios } from "#systems"
import { playbackOf, searchFrameOf } from "../headless.ts"
import type { Frame } from "./terminal.ts"

const frameMillis = 40
const readingMillis = 6000

export const recordSearch = (): readonly Frame[] => {
  const scenario = findByName(scenarios, "replication/lost-write")
  if (scenario === undefined) throw new Error("The catalogue has lost replication/lost-write.")
  const playback = playbackOf(scenario, { seed: 1, design: { promote: "fenced" } }, 1000)
  if (!playback.marks.includes("violated")) throw new Error("The search has found no violation.")
  const frames: Frame[] = []
  let shown: readonly unknown[] = []
  for (; !playback.isAtEnd; playback.frame(frameMillis)) {
    // A frame depends only on these, and rendering it is far slower than comparing them.
    const state = [playback.moment, playback.fading]
    const isNew = state.some((each, nth) => each !== shown[nth])
    const last = frames.at(-1)
    shown = state
    const canvas = isNew || last === undefined ? searchFrameOf(playback, 100, 30) : last.canvas
    if (last?.canvas.toString() !== canvas.toString()) frames.push({ canvas, millis: frameMillis })
    else frames[frames.length - 1] = { ...last, millis: last.millis + frameMillis }
  }
  return [...frames, { canvas: searchFrameOf(playback, 100, 30), millis: readingMillis }]
}
