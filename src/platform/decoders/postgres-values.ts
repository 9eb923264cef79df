/** Formats the values in Postgres messages as SQL literals, for traces and reports. */
import { shortenMiddle } from "#simulator/kit"
import type { MessageReader } from "./postgres-wire.ts"

const maxValueLength = 40
const binaryFormat = 1

/** Timestamps count microseconds from this time. */
const postgresEpoch = Date.UTC(2000, 0)
const timestamp = (bytes: Buffer) => new Date(postgresEpoch + Number(bytes.readBigInt64BE() / 1000n)).toJSON()

/** A numeric has a count of digits, the weight of the first, a sign and a scale. The digits follow in base 10,000. */
const numeric = (bytes: Buffer): string => {
  const digits = Array.from({ length: bytes.readInt16BE() }, (_, nth) => bytes.readInt16BE(8 + 2 * nth))
  const size = digits.reduce((sum, digit, nth) => sum + digit * 10_000 ** (bytes.readInt16BE(2) - nth), 0)
  return (bytes[4] === 0 ? size : -size).toFixed(bytes.readInt16BE(6))
}

/** Decoders of the binary format, by the OID of the type. */
const binaryDecoders = new Map<number | undefined, (bytes: Buffer) => unknown>([
  [16, (bytes) => bytes[0] === 1], // bool
  [20, (bytes) => bytes.readBigInt64BE()], // int8
  [21, (bytes) => bytes.readInt16BE()], // int2
  [23, (bytes) => bytes.readInt32BE()], // int4
  [700, (bytes) => bytes.readFloatBE()], // float4
  [701, (bytes) => bytes.readDoubleBE()], // float8
  [1114, timestamp],
  [1184, timestamp], // timestamptz
  [1700, numeric],
  [2950, (bytes) => bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")], // uuid
  [3802, (bytes) => bytes.subarray(1)], // jsonb, which is text after a version byte
])

const literalOf = (text: string): string => {
  const isNumberOrBoolean = /^(-?\d+(\.\d+)?|true|false)$/.test(text)
  return isNumberOrBoolean ? text : `'${shortenMiddle(text, maxValueLength)}'`
}

/** A type without a decoder may still be readable, as `text` is. */
const formatBinary = (bytes: Buffer, type: number | undefined): string => {
  const text = String(binaryDecoders.get(type)?.(bytes) ?? bytes)
  const isUnreadable = /[\0-\b\ufffd]/.test(text)
  return isUnreadable ? `(${bytes.length} bytes)` : literalOf(text)
}

/** Reads the values of a DataRow or a Bind message. `formats` has a code for each value, or one for all. `types` has the known OIDs. */
export const readLiterals = (reader: MessageReader, formats: readonly number[], types: readonly number[]): string[] =>
  reader
    .list(() => reader.value())
    .map((bytes, nth) => {
      if (bytes === null) return "NULL"
      const format = formats[nth] ?? formats[0]
      return format === binaryFormat ? formatBinary(bytes, types[nth]) : literalOf(String(bytes))
    })
