/** HTTP and TCP as nodes speak them: requests, responses and what goes over a connection as plain data, which a trace can tell. */

/** Text where the bytes are UTF-8. */
export type Body = string | { readonly base64: string }

interface Message {
  readonly headers: Readonly<Record<string, string>>
  readonly body?: Body
}

export interface HttpRequest extends Message {
  readonly _tag: "~request"
  /** Names it among all requests. */
  readonly id: string
  readonly port: number
  /** The method and the path, as in `GET /accounts?of=ann`. */
  readonly line: string
  /** The server's name for the connection over which the body comes bit by bit. */
  readonly stream?: string
}

export interface HttpResponse extends Message {
  readonly _tag: "~response"
  readonly status: number
  readonly cookies: readonly string[]
  /** The port at which the body is read, where it comes bit by bit. */
  readonly stream?: number
}

/** What is said besides: nobody listens on that port; nobody waits for the response any more; is anybody still at it? */
export interface HttpNotice {
  readonly _tag: "~refused" | "~aborted" | "~alive"
  /** The request. */
  readonly id: string
}

/** What one side of a connection tells the other. */
export type Segment = {
  /** Names the connection at whoever is told. */
  readonly id: string
} & (
  | { readonly _tag: "~connect"; readonly port: number }
  | { readonly _tag: "~bytes"; readonly body: Body }
  /** So many bytes were read: there is room for more. */
  | { readonly _tag: "~read"; readonly bytes: number }
  /** Nothing more comes; nobody knows the connection; is it still known? */
  | { readonly _tag: "~end" | "~reset" | "~known" }
)

/** Words for anything. */
type Format = (thing: unknown) => string

/** A request or an answer of Effect's Rpc. Its cluster packs one into the other. */
interface RpcEnvelope {
  readonly tag?: string
  readonly payload?: RpcEnvelope | null
  readonly request?: RpcEnvelope
  readonly exit?: { readonly value?: RpcEnvelope; readonly cause?: unknown }
}

const formatEnvelope = (told: RpcEnvelope | null | undefined, say: Format): string => {
  const { tag, payload, request = payload?.request, exit } = told ?? {}
  if (request !== undefined) return formatEnvelope(request, say)
  if (exit !== undefined) return exit.cause === undefined ? formatEnvelope(exit.value, say) : say(exit.cause)
  return tag === undefined ? say(told) : `${tag} ${say(payload)}`
}

/** What a database is asked, and answers. */
interface Query {
  readonly sql?: string
  readonly params?: readonly unknown[]
  readonly rows?: readonly unknown[]
}

/** A line of JSON as whoever speaks it means it; any other as it is. */
const formatLine = (line: string, say: Format): string => {
  try {
    const {
      _tag: kind,
      sql,
      params = [],
      rows,
      ...told
    } = JSON.parse(line) as RpcEnvelope & Query & { readonly _tag?: string }
    const values = params.values()
    if (sql !== undefined) return sql.replaceAll("?", () => JSON.stringify(values.next().value) ?? "?")
    if (rows !== undefined) return rows.length === 1 ? "1 row" : `${rows.length} rows`
    if (kind === undefined) return line
    return kind === "Request" || kind === "Exit" ? formatEnvelope(told, say) : say({ _tag: kind })
  } catch {
    return line
  }
}

/** Bytes in words: text as one line. */
const formatBody = (body: Body, say: Format): string => {
  if (typeof body !== "string") return `${Buffer.byteLength(body.base64, "base64")} bytes`
  const lines = body.trim().split("\n")
  return lines
    .map((line) => formatLine(line, say))
    .join(", ")
    .replace(/\s+/g, " ")
}

/** A message in words; undefined where it is none of HTTP or TCP. */
export const formatHttpOrTcp = (thing: object, say: Format): string | undefined => {
  const message = thing as HttpRequest | HttpResponse | HttpNotice | Segment
  switch (message._tag) {
    case "~request":
      return message.line
    case "~response":
      return String(message.status)
    case "~refused":
      return "connection refused"
    case "~aborted":
      return "gives up"
    case "~alive":
    case "~known":
      return "still there?"
    case "~connect":
      return `connects to port ${message.port}`
    case "~bytes":
      return formatBody(message.body, say)
    case "~read":
      return `has read ${message.bytes} bytes`
    case "~end":
      return "ends the connection"
    case "~reset":
      return "connection reset"
    default:
      return undefined
  }
}
