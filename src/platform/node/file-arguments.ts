/** Reads and validates the arguments of the functions of `node:fs`. The errors have Node's codes, but shorter messages. */
import { constants } from "node:fs"
import { inspect } from "node:util"
import type { OpenFlag } from "effect/FileSystem"
import { accessOf, epochMillis, type OpenMode } from "#simulator/world"
import { posixUrl, withSlashes } from "./posix.ts"

/** The options of all functions. Each function reads those that Node documents for it. */
export interface Options {
  readonly encoding?: BufferEncoding | "buffer" | null | undefined
  readonly flag?: unknown
  readonly mode?: unknown
  readonly signal?: AbortSignal
  readonly flush?: boolean
  readonly force?: boolean
  readonly errorOnExist?: boolean
  readonly filter?: unknown
  readonly recursive?: boolean
  readonly withFileTypes?: boolean
  readonly throwIfNoEntry?: boolean
  readonly bigint?: boolean
}

export interface OpenFlags extends OpenMode {
  /** Whether each write waits for a sync (`O_SYNC` or `O_DSYNC`). */
  readonly syncs: boolean
}

const problems = {
  ERR_INVALID_ARG_TYPE: [TypeError, "has the wrong type"],
  ERR_INVALID_ARG_VALUE: [TypeError, "is invalid"],
  ERR_OUT_OF_RANGE: [RangeError, "is out of range"],
} as const

export const invalid = (code: keyof typeof problems, name: string, value: unknown): never => {
  const [Class, problem] = problems[code]
  throw Object.assign(new Class(`The "${name}" argument ${problem}. Received ${inspect(value, { depth: 0 })}`), {
    code,
  })
}

export const integerOf = (value: unknown, name: string, min = 0, max = Number.MAX_SAFE_INTEGER): number => {
  if (typeof value !== "number") return invalid("ERR_INVALID_ARG_TYPE", name, value)
  return Number.isInteger(value) && min <= value && value <= max ? value : invalid("ERR_OUT_OF_RANGE", name, value)
}

export const descriptorOf = (value: unknown): number => integerOf(value, "fd", 0, 2 ** 31 - 1)

const decodedPath = (value: unknown): unknown => {
  if (value instanceof URL) return posixUrl.fileURLToPath(value)
  return value instanceof Uint8Array ? `${Buffer.from(value)}` : value
}

export const pathOf = (value: unknown): string => {
  const path = decodedPath(value)
  if (typeof path !== "string") return invalid("ERR_INVALID_ARG_TYPE", "path", value)
  return path.includes("\0") ? invalid("ERR_INVALID_ARG_VALUE", "path", value) : withSlashes(path)
}

/** Reads an object of options, or an encoding in its place. */
export const optionsOf = (value: unknown): Options => {
  const options = typeof value === "string" ? { encoding: value } : (value ?? {})
  if (typeof options !== "object") return invalid("ERR_INVALID_ARG_TYPE", "options", value)
  const { encoding } = options as Options
  const isKnown = !encoding || encoding === "buffer" || Buffer.isEncoding(encoding)
  return isKnown ? options : invalid("ERR_INVALID_ARG_VALUE", "encoding", encoding)
}

/** Reads permissions, which may be an octal string. */
export const modeOf = (value: unknown): number => {
  if (typeof value !== "string") return integerOf(value, "mode", 0, 2 ** 32 - 1) & 0o7777
  return /^[0-7]+$/.test(value) ? modeOf(Number.parseInt(value, 8)) : invalid("ERR_INVALID_ARG_VALUE", "mode", value)
}

export const flagsOf = (value: unknown): OpenFlags => {
  if (typeof value !== "number") {
    if (typeof value !== "string" || !/^(rs?|sr|[wa]x?|x[wa]|as|sa)\+?$/.test(value))
      return invalid("ERR_INVALID_ARG_VALUE", "flags", value)
    const flag = value.replace("s", "").replace(/^x(.)/, "$1x") as OpenFlag
    return { ...accessOf(flag), syncs: value.includes("s") }
  }
  const has = (flag: number) => (value & flag) !== 0
  return {
    reads: !has(constants.O_WRONLY),
    writes: has(constants.O_WRONLY | constants.O_RDWR),
    appends: has(constants.O_APPEND),
    creates: has(constants.O_CREAT),
    exclusive: has(constants.O_CREAT) && has(constants.O_EXCL),
    truncates: has(constants.O_TRUNC),
    syncs: has(constants.O_SYNC | constants.O_DSYNC),
  }
}

/** A view of the same memory, which must be a typed array or a `DataView`. */
export const bufferOf = (value: unknown): Buffer =>
  ArrayBuffer.isView(value)
    ? Buffer.from(value.buffer, value.byteOffset, value.byteLength)
    : invalid("ERR_INVALID_ARG_TYPE", "buffer", value)

export const bytesOf = (data: unknown, encoding: unknown): Buffer =>
  typeof data === "string" ? Buffer.from(data, (encoding || "utf8") as BufferEncoding) : bufferOf(data)

/** Reads an offset in a file. Returns undefined for the descriptor's current position. */
export const positionOf = (value: unknown): number | undefined =>
  (typeof value === "number" || typeof value === "bigint") && value >= 0 ? Number(value) : undefined

/** Reads the arguments `(offset, length, position)`, which may also be one object. Returns that part of the buffer, and the position. */
export const rangeOf = (
  view: unknown,
  [first, ...rest]: readonly unknown[],
  isRead = false,
): [Buffer, number | undefined] => {
  const buffer = bufferOf(view)
  const given =
    typeof first === "object" && first !== null ? first : { offset: first, length: rest[0], position: rest[1] }
  const { offset, length, position } = given as Readonly<Record<string, unknown>>
  if (isRead && length === 0) return [buffer.subarray(0, 0), undefined]
  if (isRead && length && buffer.length === 0) invalid("ERR_INVALID_ARG_VALUE", "buffer", view)
  const from = integerOf(offset ?? 0, "offset", 0, buffer.length)
  const count = integerOf(length ?? buffer.length - from, "length", 0, buffer.length - from)
  return [buffer.subarray(from, from + count), positionOf(position)]
}

const dateOrSecondsInMillis = (time: unknown): number => {
  if (time instanceof Date) return time.getTime()
  return typeof time === "number" ? time * 1000 : Number.NaN
}

/** Converts a `Date`, or seconds since 1970, to microseconds since the start of the run. */
export const microsOf = (time: unknown): number => {
  const seconds = typeof time === "string" ? Number(time) : time
  const millis = dateOrSecondsInMillis(seconds)
  return Number.isFinite(millis)
    ? Math.round((millis - epochMillis) * 1000)
    : invalid("ERR_INVALID_ARG_TYPE", "time", time)
}

export const throwIfAborted = (signal: AbortSignal | undefined): void => {
  if (!signal?.aborted) return
  const error = new Error("The operation was aborted", { cause: signal.reason })
  throw Object.assign(error, { name: "AbortError", code: "ABORT_ERR" })
}
