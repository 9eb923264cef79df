/** The messages of Postgres's frontend/backend protocol, version 3: a type letter, a length of 4 bytes, and a body. */

/** The type of a message, such as `Q` for a query. */
export const typeOf = (message: Buffer): string => String.fromCharCode(message[0] ?? 0)

/** Encodes a message. Strings end with a zero byte, and numbers take 4 bytes. The first message of a client has the type "". */
export const encode = (type: string, ...parts: readonly (string | number | Uint8Array)[]): Buffer => {
  const bytesOf = (part: string | number | Uint8Array) => {
    if (typeof part === "string") return Buffer.from(`${part}\0`)
    return typeof part === "number" ? Buffer.from([part >> 24, part >> 16, part >> 8, part]) : part
  }
  const body = Buffer.concat(parts.map(bytesOf))
  return Buffer.concat([Buffer.from(type), bytesOf(body.length + 4), body])
}

/** Reads the body of a message from left to right. It throws a `RangeError` at the end. */
export class MessageReader {
  readonly #bytes: Buffer
  #at: number

  constructor(message: Buffer, at = 5) {
    this.#bytes = message
    this.#at = at
  }

  bytes(length = this.#bytes.length - this.#at): Buffer {
    this.#at += length
    return this.#bytes.subarray(this.#at - length, this.#at)
  }

  int32(): number {
    return this.bytes(4).readInt32BE()
  }

  int16(): number {
    return this.bytes(2).readUInt16BE()
  }

  string(): string {
    return this.bytes(this.#bytes.indexOf(0, this.#at) + 1 - this.#at)
      .subarray(0, -1)
      .toString()
  }

  /** A parameter, or a column of a row. */
  value(): Buffer | null {
    const length = this.int32()
    return length < 0 ? null : this.bytes(length)
  }

  list<A>(item: () => A): A[] {
    return Array.from({ length: this.int16() }, item)
  }
}

/** The fields of an error or a notice by their letter: `C` is the SQLSTATE code, and `M` is the text. */
export const fieldsOf = (message: Buffer): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(
    message
      .toString("utf8", 5)
      .split("\0")
      .map((field) => [field.slice(0, 1), field.slice(1)]),
  )

/** Splits a stream of bytes into messages. */
export class Frames {
  #rest: Buffer = Buffer.alloc(0)

  add(bytes: Uint8Array): void {
    this.#rest = Buffer.concat([this.#rest, bytes])
  }

  /** The next message, if it is complete. A client's messages have no type until it has sent its startup message. */
  take(hasType = true): Buffer | undefined {
    const at = hasType ? 1 : 0
    if (this.#rest.length < at + 4) return undefined
    const size = at + Math.max(4, this.#rest.readInt32BE(at))
    if (this.#rest.length < size) return undefined
    const message = this.#rest.subarray(0, size)
    this.#rest = this.#rest.subarray(size)
    return message
  }
}

/** The startup parameter with which a simulated replica requests the WAL. Each message of type `w` then has an LSN. */
export const walParameter = "snowglobe.wal"

/** What a client's first message requests: a session, a kind of encryption, or that the statement of another session is cancelled. */
export const openingOf = (message: Buffer): "startup" | "tls" | "gss" | "cancel" | undefined => {
  if (message.length < 8 || message.readInt16BE(0) !== 0) return undefined
  const code = message.readInt32BE(4)
  if (code >> 16 === 3) return "startup"
  if (code === 80_877_102) return "cancel"
  if (code === 80_877_103) return "tls"
  return code === 80_877_104 ? "gss" : undefined
}
