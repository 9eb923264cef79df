/** Fake streams and a fake process for the UI, connected to a terminal emulator. */
import { Console } from "node:console"
import { EventEmitter } from "node:events"
import { PassThrough } from "node:stream"
import xterm from "@xterm/headless"
import { expect, onTestFinished, vi } from "vitest"
import type { TerminalIo } from "../../../src/ui/app.tsx"
import { eventually } from "../../support/eventually.ts"
// This turns on Ink's colours.
import "../../tools/ink-frame.ts"

// Vitest's console lacks Node's `Console` constructor.
Object.assign(console, { Console })

/**
 * Waits for pending effects, including the timeout that distinguishes the escape key from an escape sequence. Timers fire in the order
 * in which they are due, and each step ends a turn of the event loop, so the machine's speed does not matter.
 */
export const settled = async (): Promise<void> => {
  for (const millis of [0, 30, 0, 0]) await new Promise((resolve) => setTimeout(() => setImmediate(resolve), millis))
}

/** A UI that is still open on it is closed after the test. */
export const fakeTerminal = (columns = 80, rows = 24, env: NodeJS.ProcessEnv = {}) => {
  const emulator = new xterm.Terminal({ cols: columns, rows, convertEol: true, allowProposedApi: true })
  const written: string[] = []
  const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode: vi.fn(), ref: vi.fn(), unref: vi.fn() })
  const stdout = Object.assign(new EventEmitter(), {
    ...{ isTTY: true, columns, rows, getColorDepth: () => 24 },
    write: (text: string, done?: () => void): boolean => {
      if (text !== "") written.push(text)
      if (text !== "") emulator.write(text)
      if (done !== undefined) setImmediate(done)
      return true
    },
  })
  const process = Object.assign(new EventEmitter(), { env, pid: 7, platform: "linux", kill: vi.fn() })
  onTestFinished(async () => {
    process.emit("SIGTERM")
    await eventually(() => expect(process.eventNames()).toEqual([]))
  })
  return {
    ...{ written, stdin, stdout, process },
    io: { stdin, stdout, process, ascii: false } as unknown as TerminalIo,
    all: () => written.join(""),
    /** What the emulator shows once the pending output has arrived, without trailing blanks. */
    text: async (): Promise<string> => {
      await settled()
      await new Promise<void>((resolve) => emulator.write("", resolve))
      const { active } = emulator.buffer
      const lineOf = (y: number) => active.getLine(active.baseY + y)?.translateToString(true, 0, emulator.cols)
      return Array.from({ length: emulator.rows }, (_, y) => lineOf(y)?.trimEnd()).join("\n")
    },
    resize: (columns: number, rows: number): void => {
      emulator.resize(columns, rows)
      Object.assign(stdout, { columns, rows }).emit("resize")
    },
  }
}
