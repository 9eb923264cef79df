/** Console capture keeps the last lines that were logged, to print them after the UI exits. */

const mostLines = 200

export interface Printed {
  /** The captured lines, oldest first. */
  readonly lines: readonly string[]
  /** Restores the global console. */
  readonly restore: () => void
}

/** Captures the output of the global console until `restore` is called. */
export const capturePrinted = (): Printed => {
  const lines: string[] = []
  const keep = {
    write: (chunk: string): boolean => {
      lines.push(...chunk.replace(/\n$/, "").split("\n"))
      lines.splice(0, Math.max(0, lines.length - mostLines))
      return true
    },
  }
  const own = { ...console }
  // With `ignoreErrors: false`, a `Console` needs only the stream's `write` method.
  const stream = keep as unknown as NodeJS.WritableStream
  Object.assign(console, new console.Console({ stdout: stream, stderr: stream, ignoreErrors: false, colorMode: false }))
  return { lines, restore: () => Object.assign(console, own) }
}
