/** The speaker notes: a running talk records its position, and `present --notes` shows it in a second terminal. */
import { existsSync } from "node:fs"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import { escapeControls, isAnsiTerminal } from "#simulator/text"
import type { Slide } from "#ui"
import { Styled } from "../output/console.ts"
import { writeState } from "../output/files.ts"
import { textOf } from "../read-file.ts"
import { refuse } from "../usage.ts"

/** A running talk writes its position to this file, which `--notes` reads. */
const file = ".snowglobe/talk.json"

interface TalkPosition {
  readonly nth: number
  readonly of: number
  readonly line: string
  readonly note: string
  readonly next: string
  /** When the talk began, in milliseconds since the Unix epoch. */
  readonly since: number
}

const formatNotes = ({ nth, of, line, note, next, since }: TalkPosition): string => {
  const seconds = Math.max(0, Math.round((Date.now() - since) / 1000))
  const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`
  return [
    `${time}  ${nth + 1} of ${of}  ${line}`,
    "",
    note,
    "",
    next === "" ? "This is the last step." : `Next: ${next}`,
  ].join("\n")
}

/** Shows the speaker notes of the current step. On a terminal, it refreshes them every 500 ms. */
export const followNotes = Effect.gen(function* () {
  if (!existsSync(file)) return yield* refuse("no talk is running in this directory; start one with snowglobe present")
  for (;;) {
    const now: TalkPosition = JSON.parse(yield* textOf(file))
    if (!isAnsiTerminal(process.stdout)) return yield* Console.log(formatNotes(now))
    yield* Console.log(new Styled(`\u001b[2J\u001b[H${escapeControls(formatNotes(now))}`))
    yield* Effect.sleep("500 millis")
  }
})

/** Starts the clock of a talk. `begins` records the start of a slide. */
export const startTalk = (slides: readonly Slide[]) => {
  const since = Date.now()
  const begins = (nth: number): void => {
    const { line = "", note = "" } = slides[nth] ?? {}
    const now: TalkPosition = { nth, of: slides.length, line, note, next: slides[nth + 1]?.line ?? "", since }
    try {
      writeState(file, JSON.stringify(now))
    } catch {
      // The directory may be read-only. The talk still works without its notes.
    }
  }
  return { slides, begins }
}
