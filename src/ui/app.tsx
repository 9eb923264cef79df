/**
 * The lifecycle of the terminal UI: it opens the alternate screen, dispatches keys, runs the frame clock, and restores the terminal on
 * every kind of exit. Ink only provides raw mode, key parsing and suspension. Its React tree is empty, because all cells are painted
 * on a `Canvas` and written by a `Surface`.
 */
import { render, type SuspendTerminal, useApp, useInput, usePaste } from "ink"
import type { Scenario } from "#run"
import type { RecentSession } from "./controls/commands.ts"
import type { SessionOptions, SessionResult } from "./session/session.ts"
import { type AnsiEncoder, ansiEncoder, type ColourLevel, colourLevel } from "./terminal/ansi.ts"
import { Canvas } from "./terminal/canvas.ts"
import { FrameClock } from "./terminal/frame-clock.ts"
import { keysOf, type MouseInput, pastedKeys, withoutMouse } from "./terminal/input.ts"
import { captureConsole, type ExitReason, modesOnly, type ProcessIo, watchExits } from "./terminal/process.ts"
import { Surface } from "./terminal/surface.ts"
import type { ThemeName } from "./terminal/theme.ts"

/** Why the UI exited, and the last lines that were logged to the console while it was open. */
export type ScreenResult = ExitReason & { readonly printed: readonly string[] }

/** A handle to the running UI. */
export interface Screen {
  readonly quit: () => void
  /** Repaints and restarts the frame clock. Call it after a change that no key press caused. */
  readonly wake: () => void
  /** Switches the theme and repaints every cell. */
  readonly theme: (name: ThemeName) => void
}

/** Both streams must be TTYs. Ctrl+Z suspends the process group of `process`. */
export interface ScreenOptions extends ProcessIo {
  readonly theme: ThemeName
  readonly ascii: boolean
  /** The target frame rate during animation. */
  readonly fps: number
  /** Returns a lower frame rate while that is enough for what is shown. */
  readonly neededFps?: () => number | undefined
  /** Paints a frame on an empty canvas of the terminal's size. */
  readonly paint: (canvas: Canvas, screen: Screen) => void
  /** Handles a key such as "a", "A", "space", "shift+left" or "ctrl+c". A repaint follows immediately. */
  readonly key: (name: string, screen: Screen) => void
  /** Handles a mouse event. */
  readonly mouse?: (pointing: MouseInput, canvas: Canvas) => void
  /** Called when the terminal is resized, before the repaint. */
  readonly resized?: (columns: number, rows: number) => void
  /** Advances by the elapsed wall time. Returning false stops the frame clock until the next key. */
  readonly frame: (wallMillis: number) => boolean
}

/** How long to wait for SIGTSTP to take effect, in milliseconds. */
const stopMillis = 50

/** Creates a canvas of the terminal's size, or of 80×24 if the terminal reports no size. */
const canvasOf = ({ columns, rows }: NodeJS.WriteStream, level: ColourLevel): Canvas =>
  Canvas.withColours(columns || 80, rows || 24, level)

interface HostProps {
  readonly keys: (names: readonly string[]) => void
  readonly suspender: (suspend: SuspendTerminal) => void
}

/** An empty React component that forwards key presses and pastes. */
const Host = ({ keys, suspender }: HostProps) => {
  suspender(useApp().suspendTerminal)
  useInput((input, key) => keys(keysOf(input, key)))
  usePaste((paste) => keys(pastedKeys(paste)))
  return null
}

/** Opens the terminal UI. Resolves after the terminal has been restored, and never rejects. */
export const openScreen = async (options: ScreenOptions): Promise<ScreenResult> => {
  const { stdin, stdout, process } = options
  const level = colourLevel(process.env, stdout.isTTY, () => stdout.getColorDepth())
  const encoder = (theme: ThemeName): AnsiEncoder => ansiEncoder({ theme, level, ascii: options.ascii })
  let ended: ExitReason | undefined
  let suspended = false
  let awaitsPaint = false
  let suspendTerminal: SuspendTerminal | undefined

  const end = (how: ExitReason): void => {
    ended ??= how
    ink.unmount()
  }
  /** Runs a callback. An exception closes the UI, so that its stack trace does not garble the screen. */
  const guarded = <A,>(act: () => A): A | undefined => {
    if (ended !== undefined) return undefined
    try {
      return act()
    } catch (error) {
      end({ by: "error", error })
      return undefined
    }
  }

  const paint = (): void => {
    if (suspended) return
    canvas.clear()
    options.paint(canvas, screen)
    // The paint callback may have quit.
    if (ended === undefined) surface.frame(canvas)
  }
  /** Schedules one paint for after all buffered input has been handled. */
  const repaint = (): void => {
    if (awaitsPaint) return
    awaitsPaint = true
    queueMicrotask(() => {
      awaitsPaint = false
      guarded(paint)
    })
  }
  const wake = (): void => {
    repaint()
    if (!suspended) clock.wake()
  }
  const resized = (): void => {
    canvas = canvasOf(stdout, level)
    surface.reset()
    guarded(() => options.resized?.(canvas.width, canvas.height))
    wake()
  }
  const suspend = async (): Promise<void> => {
    if (suspended || process.platform === "win32") return
    suspended = true
    clock.stop()
    await suspendTerminal?.(async () => {
      // Stop the whole process group, as a terminal does. Otherwise the shell waits for npm, which waits for its stopped child.
      process.kill(0, "SIGTSTP")
      await new Promise((resolve) => setTimeout(resolve, stopMillis))
    })
    suspended = false
    resized()
  }
  const keys = (names: readonly string[]): void => {
    for (const name of names) {
      if (name === "ctrl+z") suspend().catch((error: unknown) => end({ by: "error", error }))
      else if (name === "ctrl+l") surface.reset()
      else guarded(() => options.key(name, screen))
    }
    if (names.length > 0) wake()
  }

  const surface = new Surface({
    sink: stdout,
    encoder: encoder(options.theme),
    fps: options.fps,
    now: () => performance.now(),
    requestRepaint: repaint,
  })
  const clock = new FrameClock({
    frame: (wallMillis) =>
      guarded(() => {
        const moves = options.frame(wallMillis)
        if (moves) paint()
        return moves
      }) ?? false,
    fps: () => Math.min(surface.fps, options.neededFps?.() ?? surface.fps),
  })
  const screen: Screen = {
    quit: () => end({ by: "quit" }),
    wake,
    theme: (name) => {
      surface.reset(encoder(name))
      wake()
    },
  }
  let canvas = canvasOf(stdout, level)
  const printed = captureConsole()
  const unwatch = watchExits(options, end)
  const ink = render(
    <Host
      keys={keys}
      suspender={(suspend) => {
        suspendTerminal = suspend
      }}
    />,
    {
      stdin: withoutMouse(stdin, (pointing) => {
        guarded(() => options.mouse?.(pointing, canvas))
        wake()
      }),
      stdout: modesOnly(stdout),
      interactive: true,
      alternateScreen: true,
      exitOnCtrlC: false,
      patchConsole: false,
    },
  )
  stdout.on("resize", resized)
  resized()
  const failure = await ink.waitUntilExit().then(
    () => undefined,
    (error: unknown): ExitReason => ({ by: "error", error }),
  )
  stdout.off("resize", resized)
  clock.stop()
  unwatch()
  printed.restore()
  return { ...(ended ?? failure ?? { by: "quit" }), printed: printed.lines }
}

/** The options of `show`. */
export interface ShowOptions {
  readonly stdin: NodeJS.ReadStream
  readonly stdout: NodeJS.WriteStream
  readonly process: NodeJS.Process
  readonly ascii: boolean
  readonly scenario: Scenario
  /** The scenarios that the menu offers. */
  readonly scenarios: readonly Scenario[]
  /** Earlier sessions, newest first. */
  readonly recent: readonly RecentSession[]
  readonly session: SessionOptions
  /** The time to open at, in microseconds. */
  readonly at?: number
}

/** Why the UI exited, and the session's result. */
export interface ShowResult {
  readonly ended: ScreenResult
  readonly ending: SessionResult
  /** Whether the user has left the session to search its system for a violation. */
  readonly startsSearch?: boolean
}
