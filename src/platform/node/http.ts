/** `node:http` and `node:https`: Node's own server, client and parser, on simulated sockets. */
import http from "node:http"
import https from "node:https"
import type { Duplex } from "node:stream"
import { connect } from "./net.ts"
import { nodeError } from "./net-endpoints.ts"
import { listening } from "./net-server.ts"
import { openSockets } from "./net-socket.ts"
import { allowed, callable, callbackIn, inheritable, type OperatingSystem } from "./os.ts"
import { secure, simulatedTls } from "./tls.ts"

/** The listener with which a server starts a real timer for `headersTimeout` and `requestTimeout`. */
export const connectionTracker = "setupConnectionsTracking"

/** The parser that Node attaches to a socket. An upgraded connection, such as a WebSocket, has none any more. */
interface Parser {
  onIncoming: (request: http.IncomingMessage, keepsAlive: boolean) => unknown
  close?(): void
}

const parserOf = (socket: Duplex) => Reflect.get(socket, "parser") as Parser | null | undefined

/** The latest request on a connection: when it began in milliseconds, and its message once the headers are complete. */
interface Progress {
  readonly startedAt: number
  readonly request?: http.IncomingMessage
}

/** A response class that omits the `Date` header, which Node takes from the real clock. */
const withoutDate = (Response: typeof http.ServerResponse<http.IncomingMessage>) =>
  class ServerResponse extends Response {
    override sendDate = false
  }

const DefaultResponse = withoutDate(http.ServerResponse)

/** Node tracks the connections of a server in native code with the real clock, so this class tracks them itself. */
class Server extends listening(http.Server) {
  declare readonly headersTimeout: number
  declare readonly requestTimeout: number
  declare readonly connectionsCheckingInterval: number
  readonly #progress = new Map<Duplex, Progress>()
  #checking: NodeJS.Timeout | undefined

  constructor(...args: unknown[]) {
    const options = (typeof args[0] === "object" ? args[0] : undefined) as http.ServerOptions | null | undefined
    const ServerResponse = options?.ServerResponse ? withoutDate(options.ServerResponse) : DefaultResponse
    super(
      { ...options, ServerResponse },
      args.find((each) => typeof each === "function"),
    )
    for (const listener of this.listeners("listening"))
      if (listener.name === connectionTracker) this.off("listening", listener as () => void)
    this.on("connection", (socket) => this.#track(socket)).on("listening", () => {
      this.#checking = setInterval(() => this.#endSlowRequests(), this.connectionsCheckingInterval).unref()
    })
  }

  #track(socket: Duplex): void {
    const parser = parserOf(socket) as Parser
    const begin = () => void this.#progress.set(socket, { startedAt: performance.now() })
    begin()
    Reflect.set(parser, Reflect.get(parser.constructor, "kOnMessageBegin"), begin)
    const { onIncoming } = parser
    parser.onIncoming = (request, keepsAlive) => {
      this.#progress.set(socket, { startedAt: this.#progress.get(socket)?.startedAt ?? 0, request })
      return onIncoming(request, keepsAlive)
    }
    socket.once("close", () => this.#progress.delete(socket))
  }

  /** The connections that still carry HTTP. */
  get #connections(): readonly (readonly [Duplex, Progress])[] {
    return [...this.#progress].filter(([socket]) => parserOf(socket) && !socket.destroyed)
  }

  /** Enforces `headersTimeout` and `requestTimeout`. Node's error listener responds with 408, or emits `clientError`. */
  #endSlowRequests(): void {
    for (const [socket, { startedAt, request }] of this.#connections) {
      const limits = request === undefined ? [this.headersTimeout, this.requestTimeout] : [this.requestTimeout]
      if (request?.complete || !limits.some((limit) => limit > 0 && performance.now() - startedAt > limit)) continue
      this.#progress.delete(socket)
      const onError = socket.listeners("error").find(({ name }) => name === "socketOnError")
      onError?.call(socket, nodeError("ERR_HTTP_REQUEST_TIMEOUT", "Request timeout"))
    }
  }

  override close(callback?: (error?: Error) => void): this {
    clearInterval(this.#checking)
    this.closeIdleConnections()
    return super.close(callback)
  }

  closeIdleConnections(): void {
    for (const [socket, { request }] of this.#connections) {
      const response = Reflect.get(socket, "_httpMessage") as http.ServerResponse | null | undefined
      if (request?.complete && response?.writableEnded !== false) socket.destroy()
    }
  }

  closeAllConnections(): void {
    for (const [socket] of this.#connections) socket.destroy()
  }
}

class Agent extends inheritable(http.Agent) {
  override createConnection(options: http.ClientRequestArgs): Duplex {
    return connect(options)
  }
}

class SecureAgent extends Agent {
  defaultPort = 443
  protocol = "https:"

  override createConnection(options: http.ClientRequestArgs): Duplex {
    return simulatedTls.connect(options)
  }

  /** Connections with different TLS options are in different pools. */
  override getName(options?: https.RequestOptions): string {
    return https.Agent.prototype.getName.call(this, options)
  }
}

const SecureServer = secure(Server)

/** Frees the native HTTP parsers of the connections that are still open. Each of them would keep its whole run in memory. */
export const freeParsers = (os: OperatingSystem): void => {
  for (const socket of os.state(openSockets)) parserOf(socket)?.close?.()
}

/** The sandbox wraps the exported class, but not the constructor of its prototype. */
const RealRequest = http.ClientRequest.prototype.constructor as new (...args: unknown[]) => http.ClientRequest

/** Takes `(url, options, callback)`, each of which is optional. */
const withAgent = (globalAgent: http.Agent, args: readonly unknown[]): unknown[] => {
  const url = args.filter((each) => typeof each === "string" || each instanceof URL)
  const options = (args.find((each) => typeof each === "object" && !(each instanceof URL)) ?? {}) as http.RequestOptions
  return [...url, { ...options, _defaultAgent: globalAgent }, callbackIn(args)]
}

const request = (globalAgent: http.Agent, args: readonly unknown[]) => new RealRequest(...withAgent(globalAgent, args))

/** The sandbox returns the module of the running process. */
const ownAgent = () => process.getBuiltinModule("node:http").globalAgent

const ClientRequest = new Proxy(RealRequest, {
  construct: (_, args, made) => Reflect.construct(RealRequest, withAgent(ownAgent(), args), made),
  apply: (_, self, args) => Reflect.apply(RealRequest, self, withAgent(ownAgent(), args)),
})

const httpClasses = { Server: callable(Server), Agent: callable(Agent) }
const httpsClasses = { Server: callable(SecureServer), Agent: callable(SecureAgent) }

/** `exported` returns the module as the program sees it, because a program may replace `globalAgent`. */
const moduleOf = (classes: { Server: typeof SecureServer; Agent: typeof Agent }, exported: () => typeof http) => ({
  ...classes,
  createServer: classes.Server,
  globalAgent: new classes.Agent({ keepAlive: true, scheduling: "lifo", timeout: 5000 }),
  request: (...args: readonly unknown[]) => request(exported().globalAgent, args),
  get: (...args: readonly unknown[]) => request(exported().globalAgent, args).end(),
})

export const simulatedHttp = (exported: () => typeof http) => ({
  ...allowed(http, "validateHeaderName", "validateHeaderValue"),
  ClientRequest,
  ...moduleOf(httpClasses, exported),
})

export const simulatedHttps = (exported: () => typeof http) => moduleOf(httpsClasses, exported)
