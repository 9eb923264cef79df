/** Mouse reports (SGR mode 1006) are removed from the input before Ink can parse them as keys. */

/** A mouse event, with the column and row of its cell (from 0). */
export interface Pointing {
  readonly what: "press" | "drag" | "wheel up" | "wheel down"
  readonly x: number
  readonly y: number
}

/** Returns the escape sequence that turns reporting of buttons, drags and the wheel on or off. */
export const mouseMode = (isOn: boolean): string => {
  const end = isOn ? "h" : "l"
  return `\u001b[?1000${end}\u001b[?1002${end}\u001b[?1006${end}`
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: mouse reports start with the escape character
const report = /\u001b\[<(\d+);(\d+);(\d+)([Mm])/g

const kinds: Readonly<Record<number, Pointing["what"]>> = { 0: "press", 32: "drag", 64: "wheel up", 65: "wheel down" }

/** Wraps stdin, so that mouse reports go to the callback instead of the reader. */
export const withoutMouse = (stdin: NodeJS.ReadStream, tell: (pointing: Pointing) => void): NodeJS.ReadStream => {
  const read = (size?: number): unknown => {
    const chunk: unknown = stdin.read(size)
    if (typeof chunk !== "string" && !(chunk instanceof Uint8Array)) return chunk
    const text = chunk.toString()
    if (!text.includes("\u001b[<")) return chunk
    return text.replace(report, (_, button: string, x: string, y: string, end: string) => {
      const what = kinds[Number(button)]
      if (what !== undefined && end === "M") tell({ what, x: Number(x) - 1, y: Number(y) - 1 })
      return ""
    })
  }
  return new Proxy(stdin, {
    get: (target, property) => {
      if (property === "read") return read
      const value: unknown = Reflect.get(target, property, target)
      return typeof value === "function" ? value.bind(target) : value
    },
  })
}
