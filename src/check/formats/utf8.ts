/** Text from its bytes. */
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

/** The text that bytes are; throws `Malformed`. */
export const textOf = (bytes: Uint8Array, line: number): string => decode(strictDecoder, bytes, line, false)

/** Bytes one after the other. */
export const concatBytes = (one: Uint8Array, other: Uint8Array): Uint8Array => {
  if (one.length === 0) return other
  const both = new Uint8Array(one.length + other.length)
  both.set(one)
  both.set(other, one.length)
  return both
}

const lineFeed = 10

/** So long a line is waited for, in bytes. */
const maxPendingBytes = 4 * 1024 * 1024

/**
 * The text of bytes that come in pieces. Where its lines are of any ordinary length they are never cut in two: a text that is put
 * together again is slow to look through.
 */
export class ChunkDecoder {
  readonly #decoder = new TextDecoder("utf-8", { fatal: true })
  #rest: Uint8Array = new Uint8Array()

  /** The text as far as it can be told; throws `Malformed`. */
  push(piece: Uint8Array): string {
    const bytes = concatBytes(this.#rest, piece)
    const end = bytes.lastIndexOf(lineFeed) + 1
    const cut = end > 0 || bytes.length < maxPendingBytes ? end : bytes.length
    this.#rest = bytes.subarray(cut)
    return decode(this.#decoder, bytes.subarray(0, cut), 0, true)
  }

  /** What is left at the end; throws `Malformed`. */
  end(): string {
    return decode(this.#decoder, this.#rest, 0, false)
  }
}
