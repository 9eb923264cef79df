/** RESP 2 and 3, the protocol of Redis. A command or a reply is shown as its values, as in `SET x 1`. */
import * as Schema from "effect/Schema"
import { isSqlStatement, type SqlLoss, type SqlStatement } from "./postgres-statements.ts"
import { type Protocol, type StreamParser, textOf } from "./protocol.ts"

/** The fact that a Redis node records when a command or a transaction ends, or starts to wait. */
export const RedisCommand = Schema.TaggedStruct("RedisCommand", {
  /** The client's node and the number of its connection, as in `c1#2`. */
  connection: Schema.String,
  command: Schema.String,
  /** The reply, followed by the writes of a script, or `waits`. */
  result: Schema.String,
  hasWritten: Schema.Boolean,
})

/** The fact that a Redis node records when data disappears without a command. `text` says which data. */
export const RedisLoss = Schema.TaggedStruct("RedisLoss", {
  how: Schema.Literals(["expired", "evicted", "crashed"]),
  text: Schema.String,
})

/** Whether a fact is a real server's record of data that has disappeared. */
export const isDataLoss = (value: unknown): value is typeof RedisLoss.Type | typeof SqlLoss.Type => {
  const tag = (value as { readonly _tag?: string } | null)?._tag
  return tag === "RedisLoss" || tag === "SqlLoss"
}

export const isRedisCommand = (value: unknown): value is typeof RedisCommand.Type =>
  (value as { readonly _tag?: string } | null)?._tag === "RedisCommand"

/** Whether a fact is a real server's record of a request: an SQL statement or a Redis command. */
export const isStatement = (value: unknown): value is typeof SqlStatement.Type | typeof RedisCommand.Type =>
  isSqlStatement(value) || isRedisCommand(value)

const read: StreamParser = (bytes) => {
  const words: string[] = []
  let length = 0
  // An array or a map adds its elements to the values that remain.
  for (let remaining = 1; remaining > 0; remaining--) {
    const end = bytes.indexOf("\r\n", length)
    if (end < 0) return undefined
    const [type, line] = [bytes.toString("latin1", length, length + 1), bytes.toString("utf8", length + 1, end)]
    const size = /^\d+$/.test(line) ? Number(line) : -1
    length = end + 2
    if (!"$=!*~>%_".includes(type)) words.push(line)
    else if (size < 0) words.push("(nil)")
    else if ("$=!".includes(type)) {
      // The text or the digest of a script would hide its keys.
      const isScript = words.length === 1 && /^eval(sha)?(_ro)?$/i.test(words[0] ?? "")
      words.push(isScript ? "(script)" : textOf(bytes.subarray(length, length + size)) || '""')
      length += size + 2
    } else if (size === 0) words.push("(empty)")
    else remaining += type === "%" ? 2 * size : size
  }
  return { length, head: words.join(" ").replace(/\s+/g, " ") }
}

export const resp: Protocol = (opening) =>
  /^\*\d+\r\n/.test(opening.toString("latin1", 0, 16)) ? { fromClient: read, fromServer: read } : undefined
