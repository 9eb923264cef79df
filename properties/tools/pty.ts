/**
 * Runs a command in a real pseudo-terminal, with a headless xterm that emulates the screen. The command runs under a shell that
 * outlives it and reports the terminal's settings, so that a test can check that the command restored them.
 */
import { spawn } from "@lydell/node-pty"
import type { IBufferCell, Terminal } from "@xterm/headless"
import xterm from "@xterm/headless"
import { noteStart } from "../support/cost/started.ts"
import { eventually } from "../support/eventually.ts"

/** One character cell. `colour` is 0xRRGGBB, or undefined for the terminal's default. */
interface Cell {
  readonly glyph: string
  readonly colour: number | undefined
  readonly bold: boolean
  readonly faint: boolean
  readonly underline: boolean
  readonly inverse: boolean
}

type Cells = readonly (readonly Cell[])[]

/** xterm's values for the 16 ANSI colours. Other terminals use other values. */
const ansiColours = [
  0x000000, 0xcd0000, 0x00cd00, 0xcdcd00, 0x0000ee, 0xcd00cd, 0x00cdcd, 0xe5e5e5, 0x7f7f7f, 0xff0000, 0x00ff00,
  0xffff00, 0x5c5cff, 0xff00ff, 0x00ffff, 0xffffff,
]

const cubeSteps = [0, 95, 135, 175, 215, 255]

/** Converts an index in xterm's 256-colour palette to 0xRRGGBB. */
export const paletteColour = (index: number): number => {
  if (index < 16) return ansiColours[index] ?? 0
  if (index >= 232) return (8 + 10 * (index - 232)) * 0x010101
  const step = (weight: number): number => cubeSteps[Math.floor((index - 16) / weight) % 6] ?? 0
  return (step(36) << 16) | (step(6) << 8) | step(1)
}

const colourIn = (cell: IBufferCell): number | undefined =>
  cell.isFgDefault() ? undefined : cell.isFgRGB() ? cell.getFgColor() : paletteColour(cell.getFgColor())

/** Reads the glyph, colour and attributes of each visible cell of a terminal, row by row. */
const cellsOf = (terminal: Terminal): Cells => {
  const { active } = terminal.buffer
  return Array.from({ length: terminal.rows }, (_, row) =>
    Array.from({ length: terminal.cols }, (_, column): Cell => {
      const cell = active.getLine(active.baseY + row)?.getCell(column)
      return {
        glyph: cell?.getChars() || " ",
        colour: cell && colourIn(cell),
        bold: (cell?.isBold() ?? 0) !== 0,
        faint: (cell?.isDim() ?? 0) !== 0,
        underline: (cell?.isUnderline() ?? 0) !== 0,
        inverse: (cell?.isInverse() ?? 0) !== 0,
      }
    }),
  )
}

export interface PtyOptions {
  readonly columns?: number
  readonly rows?: number
  /** Overrides for a minimal environment (PATH, HOME, the compile cache, no state folder or shell history, true colour). `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>
}

/** The modes that a terminal is in. */
interface Modes {
  /** Whether the main screen is shown, rather than the alternate one. */
  readonly mainScreen: boolean
  /** Whether the cursor is visible. */
  readonly cursor: boolean
  readonly bracketedPaste: boolean
  /** Whether mouse tracking is on. */
  readonly mouse: boolean
}

/** The exit code of the process, and the state in which it left the terminal. */
interface ExitState extends Modes {
  readonly code: number
  /** Whether line editing, echo, signal keys and output processing are on again. */
  readonly sane: boolean
}

export interface Pty extends Disposable {
  /** Waits until the screen contains the text or the predicate is true. Throws with the screen's text if the process exits first. */
  readonly until: (expected: string | (() => boolean)) => Promise<void>
  /** Sends keys, given as the bytes that a terminal sends for them. */
  readonly press: (keys: string) => void
  readonly resize: (columns: number, rows: number) => void
  /** The visible rows without trailing blanks. After the process exits, this is the main screen. */
  readonly text: () => string
  readonly cells: () => Cells
  readonly modes: () => Modes
  /** The process id of the shell. The command is its child. */
  readonly pid: number
  /** The number of bytes written to the terminal so far. */
  readonly bytes: () => number
  /** Everything written to the terminal so far. */
  readonly output: () => string
  /** Sends a signal to the process, and to the shell, which survives all but SIGKILL. */
  readonly kill: (signal: NodeJS.Signals) => void
  /** Closes the terminal, as closing its window would. */
  readonly hangUp: () => void
  readonly ended: Promise<ExitState>
}

/** A shell script that runs the command, and then reports `stty -a` in an invisible escape sequence. */
const shell = `trap : INT TERM HUP; "$@"; code=$?; printf '\\033]777;%s\\007' "$(stty -a | tr '\\n' ' ')"; exit $code`

/** Ink brackets each frame with these sequences (synchronized output, DEC mode 2026). */
const [beginUpdate, endUpdate] = ["\u001b[?2026h", "\u001b[?2026l"]

export const openPty = (command: readonly string[], options: PtyOptions = {}): Pty => {
  const { columns = 80, rows = 24, env = {} } = options
  const terminal = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true, scrollback: 1000 })
  noteStart()
  const pty = spawn("/bin/sh", ["-c", shell, "sh", ...command], {
    cols: columns,
    rows,
    env: {
      PATH: process.env.PATH,
      HOME: process.env.HOME,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      XDG_STATE_HOME: "/dev/null",
      HISTFILE: "/dev/null",
      TERM: "xterm-256color",
      COLORTERM: "truecolor",
      ...env,
    },
  })
  let output = ""
  let cursor = true
  let line = ""
  let gone = false
  for (const [final, shows] of [
    ["h", true],
    ["l", false],
  ] as const) {
    terminal.parser.registerCsiHandler({ prefix: "?", final }, (parameters) => {
      if (parameters.includes(25)) cursor = shows
      return false
    })
  }
  terminal.parser.registerOscHandler(777, (data) => {
    line = data
    return true
  })
  // A frame can arrive in several chunks. A real terminal shows it only when it is complete, and a test must not read half of it either.
  let emulated = 0
  const emulateUpTo = (end: number): void => {
    if (end <= emulated) return
    terminal.write(output.slice(emulated, end))
    emulated = end
  }
  pty.onData((data) => {
    output += data
    const begin = output.lastIndexOf(beginUpdate)
    emulateUpTo(begin > output.lastIndexOf(endUpdate) ? begin : output.length)
  })
  // The emulator's responses to queries (size, name) go back to the process, as in a real terminal.
  terminal.onData((answer) => pty.write(answer))

  const shown = () => new Promise<void>((resolve) => terminal.write("", resolve))
  const text = (): string => {
    const { active } = terminal.buffer
    const rows = Array.from({ length: terminal.rows }, (_, row) => active.getLine(active.baseY + row))
    return rows
      .map((row) => row?.translateToString(true) ?? "")
      .join("\n")
      .trimEnd()
  }
  const kill = (signal: NodeJS.Signals): void => {
    if (!gone) process.kill(-pty.pid, signal)
  }
  const modes = (): Modes => ({
    mainScreen: terminal.buffer.active.type === "normal",
    cursor,
    bracketedPaste: terminal.modes.bracketedPasteMode,
    mouse: terminal.modes.mouseTrackingMode !== "none",
  })
  const ended = new Promise<ExitState>((resolve) => {
    pty.onExit(async ({ exitCode }) => {
      gone = true
      emulateUpTo(output.length)
      await shown()
      resolve({
        code: exitCode,
        ...modes(),
        sane: ["icanon", "echo", "isig", "opost"].every((mode) => line.split(/[\s;]+/).includes(mode)),
      })
    })
  })
  return {
    until: async (expected) => {
      const isMet = typeof expected === "string" ? () => text().includes(expected) : expected
      const missing = () => new Error(`The screen does not show ${expected}, but:\n${text()}`)
      let wasMet = false
      await eventually(async () => {
        const hasExited = gone
        await shown()
        wasMet = isMet()
        if (!wasMet && !hasExited) throw missing()
      })
      if (!wasMet) throw missing()
    },
    press: (keys) => pty.write(keys),
    resize: (columns, rows) => {
      terminal.resize(columns, rows)
      pty.resize(columns, rows)
    },
    text,
    cells: () => cellsOf(terminal),
    modes,
    pid: pty.pid,
    bytes: () => Buffer.byteLength(output),
    output: () => output,
    kill,
    hangUp: () => (pty as unknown as { destroy(): void }).destroy(),
    ended,
    [Symbol.dispose]: () => kill("SIGKILL"),
  }
}
