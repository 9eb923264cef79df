/** The interface of a protocol that traces can show, and the display of payloads. */
import { plural } from "#simulator/text"

/** A message as a trace shows it, such as `POST /deposit` with the text of its body. */
export interface ProtocolMessage {
  readonly head: string
  readonly text?: string
}

/** What a reader found at the start of its input. */
export interface ParsedMessage extends ProtocolMessage {
  /** The number of bytes that it takes, which is at least 1. It exceeds the input if the message is incomplete. */
  readonly length: number
  /** Whether these bytes are a later part of a message, such as a chunk of an HTTP body. */
  readonly isContinuation?: boolean
}

/** Reads one direction of a connection, one message per call. Returns undefined if the length is not known yet. */
export type StreamParser = (bytes: Buffer) => ParsedMessage | undefined

/** Returns the readers for a new connection if its first bytes belong to the protocol. */
export type Protocol = (
  opening: Buffer,
) => { readonly fromClient: StreamParser; readonly fromServer: StreamParser } | undefined

/** Matches a run of control characters and of bytes that are not UTF-8. */
const binary = /(?:[^\P{Cc}\t\r\n]|\ufffd)+/gu

/** Shows bytes as text if most of them are text, with `·` for each run of other bytes. Otherwise gives their number. */
export const textOf = (bytes: Buffer): string => {
  const text = bytes.toString()
  const isText = 2 * text.replace(binary, "").length >= text.length
  const isRandom = (text.match(binary)?.length ?? 0) > 1 + text.length / 8
  return isText && !isRandom ? text.replace(binary, "·") : plural(bytes.length, "byte")
}
