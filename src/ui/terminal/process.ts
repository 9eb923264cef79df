/** Guards the process while the UI runs: it wraps the streams for Ink, holds back console output, and watches for reasons to exit. */
import { cellsOf } from "#simulator/text"
import { asciiOf, codeOf } from "./glyphs.ts"

/** Returns a stream with some methods replaced. */
export const overriding = <Stream extends object>(stream: Stream, methods: object): Stream =>
  new Proxy(stream, {
    get: (target, name) => {
      const value: unknown = Reflect.get(Object.hasOwn(methods, name) ? methods : target, name)
      return typeof value === "function" ? value.bind(target) : value
    },
  })

/** Each cell gets one character, so that the columns stay. An accent belongs to the character before it. */
const toAscii = (text: string): string =>
  text.replace(/[ -~]?\P{ASCII}+/gu, (run) =>
    cellsOf(run)
      .map((cell) => String.fromCharCode(asciiOf(codeOf(cell))))
      .join(""),
  )

/** Wraps stdout, so that each glyph becomes its ASCII fallback, including those of Ink's own borders. */
export const inAscii = (stdout: NodeJS.WriteStream): NodeJS.WriteStream =>
  overriding(stdout, { write: (text: string, done?: () => void) => stdout.write(toAscii(text), done) })

// Console capture keeps the last lines that were logged, to print them after the UI exits.

const maxLines = 200

export interface CapturedConsole {
  /** The captured lines, oldest first. */
  readonly lines: readonly string[]
  /** Restores the global console. */
  readonly restore: () => void
}

/** Captures the output of the global console until `restore` is called. */
export const captureConsole = (): CapturedConsole => {
  const lines: string[] = []
  const keep = {
    write: (chunk: string): boolean => {
      lines.push(...chunk.replace(/\n$/, "").split("\n"))
      lines.splice(0, Math.max(0, lines.length - maxLines))
      return true
    },
  }
  const original = { ...console }
  // With `ignoreErrors: false`, a `Console` needs only the stream's `write` method.
  const stream = keep as unknown as NodeJS.WritableStream
  Object.assign(console, new console.Console({ stdout: stream, stderr: stream, ignoreErrors: false, colorMode: false }))
  return { lines, restore: () => Object.assign(console, original) }
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const

/** Why the UI exited. A closed terminal or input counts as "quit". */
export type ExitReason =
  | { readonly by: "quit" }
  | { readonly by: "signal"; readonly signal: (typeof signals)[number] }
  | { readonly by: "error"; readonly error: unknown }

/** The streams and process to watch. */
export interface ProcessIo {
  readonly stdin: NodeJS.ReadStream
  readonly stdout: NodeJS.WriteStream
  readonly process: NodeJS.Process
}

/**
 * Calls `end` on a signal, on a closed terminal or input, and on an `error` event of the process, which the command emits for an uncaught
 * error of its own. Returns a function that stops watching.
 */
export const watchExits = ({ stdin, stdout, process }: ProcessIo, end: (how: ExitReason) => void): (() => void) => {
  const quit = () => end({ by: "quit" })
  const failed = (error: unknown) => end({ by: "error", error })
  const signalled = signals.map((signal) => [signal, () => end({ by: "signal", signal })] as const)
  for (const [signal, act] of signalled) process.on(signal, act)
  process.on("error", failed)
  for (const event of ["end", "error"] as const) stdin.on(event, quit)
  // This listener is never removed, because restoring a closed terminal raises another error.
  stdout.on("error", quit)
  return () => {
    for (const [signal, act] of signalled) process.off(signal, act)
    process.off("error", failed)
    for (const event of ["end", "error"] as const) stdin.off(event, quit)
  }
}
