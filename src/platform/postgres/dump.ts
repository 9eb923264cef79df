/** The plain format of `pg_dump` and `pg_dumpall`, which is a script for `psql` and not only SQL. */
import { epochMillis } from "#simulator/world"
import { nextToken } from "./lexer.ts"
import { generatedUuids } from "./uuids.ts"

/** SQL that the server accepts as one request, and the data of each `COPY … FROM stdin` in it. */
interface Script {
  readonly sql: string
  readonly copies: readonly string[]
  readonly isDump: boolean
}

/** What `scriptOf` removes, if it starts at a token. The data of a COPY and the commands of `psql` are not SQL. */
const removed = new RegExp(
  [
    String.raw`^(?<copy>COPY [^;]* FROM stdin;\r?\n)(?<data>[^]*?)(?<=\n)\\\.$`,
    String.raw`^(?<command>\\(?:(?:un)?restrict|connect|encoding)\b.*)`,
    // `--clean` drops what does not exist here, and a dump has its large objects in a transaction of their own.
    "^(?:DROP .*|ALTER .* DROP .*|BEGIN|COMMIT|CREATE ROLE postgres);$",
  ].join("|"),
  "my",
)

/** Separates the SQL of a script from its data and from the commands of `psql` that dumps contain. Lines keep their numbers. */
export const scriptOf = (given: string): Script => {
  // The user's code has decoded the file, and Node keeps a byte order mark, which psql skips.
  const text = given.replace(/^\uFEFF/, "")
  const isDump = /^-- PostgreSQL database (?:cluster )?dump|^\\restrict /m.test(text)
  const copies: string[] = []
  let [sql, from] = ["", 0]
  for (let token = nextToken(text, 0); token !== undefined; token = nextToken(text, Math.max(from, token.end))) {
    removed.lastIndex = token.start
    const match = removed.exec(text)
    const { copy = "", data, command } = match?.groups ?? {}
    if (match === null || (data === undefined && command === undefined && !isDump)) continue
    if (data !== undefined) copies.push(data)
    sql += text.slice(from, token.start) + copy + (data ?? "").replace(/[^\n]+/g, "")
    from = removed.lastIndex
  }
  return { sql: sql + text.slice(from), copies, isDump }
}

/** Matches a date with a time, or else the seconds, milliseconds or microseconds since 1970. */
const times = /\b\d{4}-\d\d-\d\d([ T])\d\d:\d\d:\d\d(\.\d+)?|\b(\d{10})((?:\d{3})*)(?:\.\d+)?\b/g

/** Replaces the times between `from` and `to`, in UTC or in the local time zone, by the start of simulated time. */
export const withoutRealTimes = (dump: string, from: number, to: number): string => {
  const isReal = (millis: number) => millis >= from - 1000 && millis <= to + 1000
  const start = new Date(epochMillis).toJSON()
  return dump.replace(times, (time: string, separator = "", fraction = "", seconds = "", smaller = "") => {
    if (seconds !== "") return isReal(seconds * 1000) ? `${epochMillis / 1000}${"0".repeat(smaller.length)}` : time
    if (!isReal(Date.parse(`${time}Z`)) && !isReal(Date.parse(time))) return time
    // Postgres omits a fraction that happens to be 0, and JavaScript does not.
    return start.slice(0, separator === "T" && fraction !== "" ? -1 : -5).replace("T", separator)
  })
}

/** Replaces these UUIDs by numbered ones of the same version, which are sorted in the given order. */
export const withNumberedUuids = (dump: string, uuids: readonly string[]): string => {
  const numbers = new Map(uuids.map((uuid, nth) => [uuid, `${nth + 1}`.padStart(12, "0")]))
  // Version 7 starts with its time.
  const time = epochMillis.toString(16).padStart(12, "0").replace(/.{8}/, "$&-")
  return dump.replace(generatedUuids, (uuid) =>
    numbers.has(uuid) ? `${time}-${uuid[14]}000-8000-${numbers.get(uuid)}` : uuid,
  )
}
