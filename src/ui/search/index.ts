/** `shake --tui`: the screen on which a search and its shrinking are watched. */
import { openScreen, type ScreenResult, type ShowOptions } from "../app.tsx"
import type { ThemeName } from "../terminal/theme.ts"
import { paintSearch } from "./paint.ts"
import type { Playback, SearchExit } from "./playback.ts"

interface SearchOptions extends Pick<ShowOptions, "stdin" | "stdout" | "process" | "ascii"> {
  readonly playback: Playback
  /** Whether the search was started from a session. */
  readonly canReturn: boolean
  /** Closes the screen. */
  readonly signal: AbortSignal
}

/** Shows a search until the user leaves it. Both streams must be TTYs. */
export const showSearch = async ({ playback, canReturn, signal, ...io }: SearchOptions) => {
  let exit: SearchExit | undefined
  let theme: ThemeName = "dark"
  const ended: ScreenResult = await openScreen({
    ...io,
    theme,
    fps: 15,
    paint: (canvas, screen) => (signal.aborted ? screen.quit() : paintSearch(canvas, playback, canReturn)),
    key: (name, screen) => {
      if (name === "t") {
        theme = theme === "dark" ? "light" : "dark"
        screen.theme(theme)
      }
      exit = name === "escape" && canReturn ? "back" : playback.press(name)
      if (exit !== undefined) screen.quit()
    },
    // A frame is painted only after `true`, so the playback's last change needs one more.
    frame: (millis) => {
      const { moment } = playback
      return playback.frame(millis) || playback.moment !== moment
    },
  })
  return { ended, exit: exit ?? "interrupt" }
}
