/** Incremental text input: decodes chunks of UTF-8, and splits the text into lines or JSON elements. */
import { Malformed } from "./malformed.ts"

type Decoder = InstanceType<typeof TextDecoder>

const decode = (decoder: Decoder, bytes: Uint8Array, line: number, stream: boolean): string => {
  try {
    return decoder.decode(bytes, { stream })
  } catch {
    throw new Malformed(line, "it is not text in UTF-8")
  }
}

const strictDecoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true })

/** Decodes complete UTF-8. Throws `Malformed`. */
export const textOf = (bytes: Uint8Array, line: number): string => decode(strictDecoder, bytes, line, false)

export const concatBytes = (one: Uint8Array, other: Uint8Array): Uint8Array => {
  if (one.length === 0) return other
  const both = new Uint8Array(one.length + other.length)
  both.set(one)
  both.set(other, one.length)
  return both
}

const lineFeed = 10

/** The maximum number of bytes that are held back while waiting for a line end. */
const maxPendingBytes = 4 * 1024 * 1024

/** Decodes chunks of UTF-8. It splits at line ends where it can, because concatenated strings are slow to scan. */
export class ChunkDecoder {
  readonly #decoder = new TextDecoder("utf-8", { fatal: true })
  #rest: Uint8Array = new Uint8Array()

  /** Returns the text up to the last line end. Throws `Malformed`. */
  push(piece: Uint8Array): string {
    const bytes = concatBytes(this.#rest, piece)
    const end = bytes.lastIndexOf(lineFeed) + 1
    const cut = end > 0 || bytes.length < maxPendingBytes ? end : bytes.length
    this.#rest = bytes.subarray(cut)
    return decode(this.#decoder, bytes.subarray(0, cut), 0, true)
  }

  /** Returns the remaining text. Throws `Malformed`. */
  end(): string {
    return decode(this.#decoder, this.#rest, 0, false)
  }
}
