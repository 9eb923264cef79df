/** RESP 2 and 3, the protocol of Redis. Bytes are kept in Latin-1 strings, so binary values pass unchanged. */
export type Command = readonly string[]
export type RespValue = string | number | null | Error | readonly RespValue[]

/** A value with the bytes that encode it. */
export interface RespFrame {
  readonly value: RespValue
  readonly bytes: string
}

export const toBytes = (text: string): string => Buffer.from(text).toString("latin1")
export const toText = (bytes: string): string => Buffer.from(bytes, "latin1").toString()

export const bulk = (bytes: string): string => `$${bytes.length}\r\n${bytes}\r\n`
export const encode = (command: Command): string => `*${command.length}\r\n${command.map(bulk).join("")}`

/** The value that starts at an offset, and where it ends. Returns undefined if it is incomplete. A map becomes a flat array. */
export const parse = (bytes: string, at = 0): readonly [RespValue, number] | undefined => {
  const lineEnd = bytes.indexOf("\r\n", at)
  if (lineEnd < 0) return undefined
  const [type, line] = [bytes.charAt(at), bytes.slice(at + 1, lineEnd)]
  const size = Number(line)
  let end = lineEnd + 2
  if (type === "-") return [new Error(line), end]
  if (type === ":") return [size, end]
  if (!"$=!*~>%_".includes(type)) return [line, end]
  if (!/^\d+$/.test(line)) return [null, end]
  if ("$=!".includes(type))
    return bytes.length < end + size + 2 ? undefined : [bytes.slice(end, end + size), end + size + 2]
  const values: RespValue[] = []
  while (values.length < (type === "%" ? 2 * size : size)) {
    const next = parse(bytes, end)
    if (next === undefined) return undefined
    values.push(next[0])
    end = next[1]
  }
  return [values, end]
}

export const framesOf = (bytes: string): RespFrame[] => {
  const frames: RespFrame[] = []
  for (let at = 0, next = parse(bytes); next !== undefined; at = next[1], next = parse(bytes, at))
    frames.push({ value: next[0], bytes: bytes.slice(at, next[1]) })
  return frames
}

/** Replaces the elements of an array. */
export const mapElements = (array: string, map: (element: RespFrame, nth: number) => string): string => {
  const start = array.indexOf("\r\n") + 2
  return array.slice(0, start) + framesOf(array.slice(start)).map(map).join("")
}

/** Like `parse`, for a client's data. A line that is not an array is a command whose words are separated by spaces. */
export const parseRequest = (bytes: string, at: number): readonly [RespValue, number] | undefined => {
  if (bytes[at] === "*") return parse(bytes, at)
  const end = bytes.indexOf("\n", at)
  return end < 0 ? undefined : [bytes.slice(at, end).match(/\S+/g) ?? [], end + 1]
}

/**
 * The server's hash seed decides in which order a client gets the copies of a message that matches several of its patterns, and the
 * confirmations of an UNSUBSCRIBE without arguments. This function sorts both by their pattern or channel, the second element.
 */
export const sortPushes = (bytes: string, hasUnsubscribed: boolean): string => {
  if (!(hasUnsubscribed || bytes.includes("pmessage"))) return bytes
  const runs: { readonly key: string | undefined; readonly frames: RespFrame[] }[] = []
  for (const frame of framesOf(bytes)) {
    const [kind, , channel, message] = [frame.value].flat()
    const isConfirmation = hasUnsubscribed && String(kind).endsWith("unsubscribe")
    const keyOfConfirmation = isConfirmation ? "" : undefined
    const key = kind === "pmessage" ? `${channel} ${message}` : keyOfConfirmation
    if (key === undefined || key !== runs.at(-1)?.key) runs.push({ key, frames: [] })
    runs.at(-1)?.frames.push(frame)
  }
  const sorted = runs.flatMap(({ frames }) => {
    if (frames.length === 1) return frames.map((frame) => frame.bytes)
    const names = frames.map(({ value }) => (value as Command)[1] ?? "").sort()
    return frames.map((frame, at) =>
      mapElements(frame.bytes, (old, nth) => (nth === 1 ? bulk(names[at] ?? "") : old.bytes)),
    )
  })
  return sorted.join("")
}

const maxWordLength = 40
const maxWords = 12

/** Formats a command or a reply for a report. */
export const format = (value: RespValue | undefined): string => {
  if (value instanceof Error) return toText(value.message)
  if (Array.isArray(value)) {
    const words = (value as unknown[]).flat(8) as RespValue[]
    const shown = words.slice(0, maxWords).map(format).join(" ")
    return words.length > maxWords ? `${shown} …` : shown || "(empty)"
  }
  const bytes = String(value ?? "(nil)")
  const text = toText(bytes).replace(/\s+/g, " ")
  if (/[\p{Cc}\ufffd]/u.test(text)) return `(${bytes.length} bytes)`
  return text.length > maxWordLength ? `${text.slice(0, maxWordLength - 1)}…` : text || '""'
}
