/** The `Socket` of `node:net`, on a simulated TCP connection. */
import { AsyncResource } from "node:async_hooks"
import type net from "node:net"
import { Duplex } from "node:stream"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import { notSimulated, random } from "#simulator/world"
import { networkError, type TcpEndpoint } from "../tcp.ts"
import {
  addressInfo,
  type EndpointOptions,
  endpointOf,
  endsOf,
  noDescriptor,
  nodeError,
  noUnixSocket,
  portOf,
  type SocketEnds,
} from "./net-endpoints.ts"
import { findServerGaps } from "./not-simulated.ts"
import { callbackIn, currentOs, familyOf, inheritable } from "./os.ts"
import type { FileCode } from "./project.ts"

/** The probability that a read ends at a random byte. TCP does not preserve the boundaries of writes. */
const splitProbability = 1 / 16
/** The probability that the process is too busy to read for 1 ms, so that later data is joined, or a close finds unread data. */
const busyProbability = 1 / 16
/** The size of Node's read buffer, in bytes. */
const maxRead = 65_536
/** How long Linux lets a connection be idle before a keep-alive probe, unless the program sets a delay, in milliseconds. */
const defaultKeepAliveMillis = 7_200_000

/** A process's defaults for a host with several addresses: whether it tries them in turn, and how long it waits for each, in milliseconds. */
export const addressSelection = () => ({ isOn: true, attemptMillis: 250 })
export const minAttemptMillis = 10

const noSocketMocks = () =>
  notSimulated(
    "the socket mocks of nock or msw",
    'they need real sockets, so replace the mock by a node with hosts: ["api.example.com"]',
  )

/** Whether a file is the part of nock 15 and msw that replaces the handles of sockets. */
export const hasSocketMocks = ({ path, code }: FileCode): boolean =>
  path.includes("/node_modules/@mswjs/interceptors/") && code.includes("._handle.getpeername")

type Done = (error?: Error | null) => void

export type SocketOptions = Pick<
  net.ServerOpts,
  "allowHalfOpen" | "highWaterMark" | "keepAlive" | "keepAliveInitialDelay"
> &
  Pick<net.SocketConstructorOpts, "signal" | "onread" | "fd">

/** The sockets of a process that have not emitted `close`. Get them with `os.state(openSockets)`. */
export const openSockets = (): Set<Socket> => new Set()

export class Socket extends inheritable(Duplex) {
  connecting = false
  bytesRead = 0
  timeout: number | undefined
  localAddress: string | undefined
  localPort: number | undefined
  localFamily: string | undefined
  remoteAddress: string | undefined
  remotePort: number | undefined
  remoteFamily: string | undefined
  readonly #os = currentOs()
  /** As in Node, events run in the asynchronous context in which the socket was created or connected. */
  #scope = new AsyncResource("TCPWRAP")
  #attempt: Fiber.Fiber<unknown> | undefined
  #connection: TcpEndpoint | undefined
  #ends: SocketEnds | undefined
  /** The other end in the words of a report, such as `to db:5432` or `from c1`. */
  #peer: string | undefined
  #bytesFlushed = 0
  #idleTimer: NodeJS.Timeout | undefined
  #keepAliveMillis: number | undefined
  #isReading = false
  #hasRef = true
  /** The plain socket that this TLS socket continues, and the reverse. Only the TLS socket reads. */
  #plain: Socket | undefined
  #successor: Socket | undefined
  /** With this option, data goes to a callback instead of the stream. */
  readonly #onread: SocketOptions["onread"]
  /** Notifies the server that accepted the socket. */
  #onDestroy: (() => void) | undefined
  readonly #close = () => this.#connection?.close("closed")

  constructor(options: SocketOptions = {}) {
    const { allowHalfOpen, highWaterMark, keepAlive, keepAliveInitialDelay, signal, onread, fd } = options
    super({
      allowHalfOpen: Boolean(allowHalfOpen),
      emitClose: false,
      ...(highWaterMark !== undefined && { highWaterMark }),
      ...(signal && { signal }),
    })
    this.#onread = onread
    this.setKeepAlive(keepAlive, keepAliveInitialDelay)
    if (fd !== undefined) this._read = this._write = () => void this.destroy(noDescriptor())
    // The mocks replace the method of the prototype.
    if (this.#os.mocksSockets) this.connect = () => this.#failToConnect(noSocketMocks())
  }

  #failToConnect(error: Error): this {
    // Writes wait for the attempt, so that its error is the one that the program gets.
    this.connecting = true
    setImmediate(() => this.destroy(error))
    return this
  }

  connect(...args: readonly unknown[]): this {
    const endpoint = endpointOf(args)
    if (endpoint.path) return this.#failToConnect(noUnixSocket())
    if (endpoint.port === undefined)
      throw nodeError("ERR_MISSING_ARGS", 'The "options" or "port" or "path" argument must be specified', TypeError)
    const [host, port] = [endpoint.host || "localhost", portOf(endpoint.port)]
    const callback = callbackIn(args)
    if (callback) this.once("connect", callback)
    // Programs reconnect by calling `connect` on a closed socket.
    if (this.destroyed) (this as unknown as { _undestroy(): void })._undestroy()
    this.connecting = true
    this.#peer = `to ${host}:${port}`
    this.#scope = new AsyncResource("TCPWRAP")
    this.#touch()
    this.#os.state(openSockets).add(this)
    this.#lookUp(host, endpoint, (addresses) => this.#connectWith(this.#dialAny(host, port, addresses, endpoint)))
    return this
  }

  /** Finds the addresses to try. As in Node, that is only the first one if the program has chosen a family or a local address. */
  #lookUp(host: string, endpoint: EndpointOptions, done: (addresses: readonly string[]) => void): void {
    if (familyOf(host) !== 0) return void done([host])
    const { lookup, localAddress, autoSelectFamily } = endpoint
    const family = [4, 6].find((each) => endpoint.family === each || endpoint.family === `IPv${each}`)
    const all = family === undefined && !localAddress && (autoSelectFamily ?? this.#os.state(addressSelection).isOn)
    const onFound = (found: readonly string[]) => {
      const addresses = all ? [...new Set(found)] : found.slice(0, 1)
      for (const each of addresses) process.nextTick(() => this.emit("lookup", null, each, familyOf(each), host))
      done(addresses)
    }
    if (!lookup) return void onFound(this.#os.resolve(host))
    lookup(host, all ? { all } : { family }, (error, found) => {
      if (!this.connecting) return
      if (error) process.nextTick(() => this.destroy(error))
      else onFound(typeof found === "string" ? [found] : found.map(({ address }) => address))
    })
  }

  #dial(found: string, port: number): Effect.Effect<TcpEndpoint, Error> {
    const { node, address } = this.#os.route(found)
    return node === undefined
      ? Effect.fail(networkError("connect", "EHOSTUNREACH", address, port))
      : this.#os.connections.connect(node, port, address)
  }

  /** Tries the addresses in turn. The last attempt has no timeout besides that of TCP. */
  #dialAny(
    host: string,
    port: number,
    addresses: readonly string[],
    endpoint: EndpointOptions,
  ): Effect.Effect<TcpEndpoint, Error> {
    const last = addresses.at(-1)
    if (last === undefined) return Effect.fail(networkError("getaddrinfo", "ENOTFOUND", host))
    if (addresses.length === 1) return this.#dial(last, port)
    const millis = endpoint.autoSelectFamilyAttemptTimeout ?? this.#os.state(addressSelection).attemptMillis
    return Effect.gen({ self: this }, function* () {
      const errors: NodeJS.ErrnoException[] = []
      for (const address of addresses) {
        const duration = address === last ? Number.POSITIVE_INFINITY : Math.max(minAttemptMillis, millis)
        const orElse = () => Effect.fail(networkError("connect", "ETIMEDOUT", address, port))
        const result = yield* Effect.result(Effect.timeoutOrElse(this.#dial(address, port), { duration, orElse }))
        if (result._tag === "Success") return result.success
        errors.push(result.failure)
      }
      return yield* Effect.fail(Object.assign(new AggregateError(errors), { code: errors[0]?.code }))
    })
  }

  #connectWith(dial: Effect.Effect<TcpEndpoint, Error>): void {
    const attempt = this.#os.call(dial, (exit) => {
      if (this.#attempt !== attempt) return Exit.isSuccess(exit) ? exit.value.close("closed") : undefined
      if (Exit.isFailure(exit)) return void this.destroy(Cause.squash(exit.cause) as Error)
      this.#peer = `to ${exit.value.peer}:${exit.value.remotePort}`
      this.attach(exit.value, endsOf(this.#os, exit.value))
      this.emit("connect")
      this.emit("ready")
      if (!this.isPaused()) this._read()
    })
    this.#attempt = attempt
  }

  /** Starts to use an established connection. */
  attach(connection: TcpEndpoint, ends: SocketEnds, onDestroy?: () => void): void {
    Object.assign(this, ends)
    this.#ends = ends
    this.#peer ??= `from ${connection.peer}`
    this.connecting = false
    this.#connection = connection
    this.#onDestroy = onDestroy
    this.#os.closers.add(this.#close)
    this.#os.state(openSockets).add(this)
    this.#touch()
    connection.keepAlive(this.#keepAliveMillis)
  }

  /** Continues the connection of another socket, which gets no more data. As in Node, closing either socket closes both. */
  protected takeOver(plain: Socket): void {
    this.#plain = plain
    plain.#successor = this
    plain.on("error", (error) => this.destroy(error)).once("close", () => this.destroy())
    const start = () => {
      this.#peer = plain.#peer
      this.#keepAliveMillis ??= plain.#keepAliveMillis
      this.attach(plain.#connection as TcpEndpoint, plain.#ends as SocketEnds)
      if (plain.readableLength > 0) this.push(plain.read())
      if (!this.isPaused()) this._read()
    }
    this.connecting = plain.pending
    if (!plain.pending) start()
    else
      plain.once("connect", () => {
        start()
        this.emit("connect")
      })
  }

  /** Lets a report name the peer if the program crashes now. The error itself must stay as it is in Node. */
  #noteDisconnect(how: "ends" | "fails"): void {
    if (this.#peer === undefined) return
    this.#os.lastDisconnect = { what: `its connection ${this.#peer} ${how}`, at: this.#os.incarnation.simulation.now }
  }

  /** Restarts the wait for the `timeout` event. */
  #touch(): void {
    this.#idleTimer?.refresh()
    if (this.#plain !== undefined) this.#plain.#touch()
  }

  override _read(): void {
    const connection = this.#connection
    if (connection === undefined) return void this.once("connect", () => this._read())
    if (this.#isReading || this.#successor) return
    this.#isReading = true
    const read = () =>
      this.#connection === connection &&
      !this.#successor &&
      this.#scope.runInAsyncScope(this.#readFrom, this, connection)
    // The read happens in a later turn of the event loop, so it joins all segments that have arrived by then.
    this.#os.call(connection.readable, () => (random() < busyProbability ? setTimeout(read, 1) : read()))
  }

  #readFrom(connection: TcpEndpoint): void {
    const onread = this.#onread
    if (onread && this.isPaused()) {
      this.#isReading = false
      return
    }
    const buffer = typeof onread?.buffer === "function" ? onread.buffer() : onread?.buffer
    const available = Math.min(connection.available, buffer?.length ?? maxRead)
    const isSplit = available > 1 && random() < splitProbability
    const taken = connection.take(isSplit ? 1 + Math.floor(random() * (available - 1)) : available)
    this.#touch()
    if (connection.hasEnded) this.#noteDisconnect("ends")
    if (taken instanceof Uint8Array) {
      this.bytesRead += taken.length
      findServerGaps(this.#os, this, taken)
      this.#isReading = false
      buffer?.set(taken)
      if (buffer && onread?.callback(taken.length, buffer) === false) this.pause()
      else if ((buffer || this.push(taken)) && this.#connection === connection) this._read()
    } else if (taken === "closed") {
      this.push(null)
      // This emits `end` even if the program never reads.
      this.read(0)
    } else this.destroy(taken)
  }

  override resume(): this {
    super.resume()
    if (this.#onread && !this.pending) this._read()
    return this
  }

  override write(chunk: unknown, ...rest: readonly unknown[]): boolean {
    if (this.allowHalfOpen || !this.readableEnded || !this.writableEnded)
      return Reflect.apply(super.write, this, [chunk, ...rest])
    const error = nodeError("EPIPE", "This socket has been ended by the other party")
    const callback = callbackIn(rest)
    if (callback) process.nextTick(callback, error)
    this.destroy(error)
    return false
  }

  override _writev(chunks: { chunk: Uint8Array }[], done: Done): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), "binary", done)
  }

  override _write(bytes: Uint8Array, encoding: string, done: Done): void {
    if (this.#connection !== undefined) this.#send(this.#connection, bytes, done)
    else if (!this.connecting) done(nodeError("ERR_SOCKET_CLOSED", "Socket is closed"))
    else {
      const retry = () => this.off("close", fail)._write(bytes, encoding, done)
      const fail = () => {
        this.off("connect", retry)
        done(nodeError("ERR_SOCKET_CLOSED_BEFORE_CONNECTION", "Socket closed before the connection was established"))
      }
      this.once("connect", retry).once("close", fail)
    }
  }

  #send(connection: TcpEndpoint, bytes: Uint8Array, done: Done): void {
    this.#touch()
    const finish = (error?: Error) => {
      this.#bytesFlushed += bytes.length
      this.#touch()
      done(error)
    }
    const unblock = (error?: NodeJS.ErrnoException) => {
      if (error?.code !== "ECONNRESET" || !this.#isReading || connection.available > 0) return finish(error)
      // libuv reads before it writes, so the read gets the error, and closing the socket cancels the write.
      setImmediate(finish, networkError("write", "ECANCELED"))
      this.destroy(networkError("read", "ECONNRESET"))
    }
    // As in Node, a write that fits into the send buffer completes at once.
    let isBlocked = false
    connection.enqueue(bytes, (error) =>
      isBlocked ? this.#os.dispatch(() => this.#scope.runInAsyncScope(unblock, this, error)) : finish(error),
    )
    isBlocked = true
  }

  override _final(done: Done): void {
    if (this.connecting) return void this.once("connect", () => this._final(done))
    this.#connection?.finish()
    setImmediate(done)
  }

  override _destroy(error: Error | null, done: Done): void {
    if (error) this.#noteDisconnect("fails")
    clearTimeout(this.#idleTimer)
    this.#attempt?.interruptUnsafe()
    this.#close()
    this.#os.closers.delete(this.#close)
    this.connecting = this.#isReading = false
    this.#attempt = this.#connection = this.#idleTimer = undefined
    done(error)
    this.#onDestroy?.()
    this.#plain?.destroy()
    setImmediate(() => {
      this.#os.state(openSockets).delete(this)
      this.#scope.runInAsyncScope(() => this.emit("close", error !== null))
    })
  }

  destroySoon(): void {
    if (this.writable) this.end()
    if (this.writableFinished) this.destroy()
    else this.once("finish", () => this.destroy())
  }

  resetAndDestroy(): this {
    if (this.connecting) return this.once("connect", () => this.resetAndDestroy())
    if (this.#connection === undefined) return this.destroy(nodeError("ERR_SOCKET_CLOSED", "Socket is closed"))
    this.#connection.abort()
    return this.destroy()
  }

  setTimeout(millis: number, callback?: () => void): this {
    if (this.destroyed) return this
    this.timeout = millis
    clearTimeout(this.#idleTimer)
    this.#idleTimer = millis > 0 ? setTimeout(() => this.emit("timeout"), millis).unref() : undefined
    if (callback === undefined) return this
    return millis > 0 ? this.once("timeout", callback) : this.off("timeout", callback)
  }

  setKeepAlive(isEnabled = false, millis = 0): this {
    // Node rounds the delay down to whole seconds.
    this.#keepAliveMillis = isEnabled ? Math.trunc(millis / 1000) * 1000 || defaultKeepAliveMillis : undefined
    this.#connection?.keepAlive(this.#keepAliveMillis)
    return this
  }

  setNoDelay(): this {
    return this
  }

  ref(): this {
    this.#hasRef = true
    return this
  }

  unref(): this {
    this.#hasRef = false
    return this
  }

  /** Whether it keeps the event loop alive. As in libuv, a connection attempt or a write does that even after `unref`. */
  get keepsLoopAlive(): boolean {
    const isReading = this.#isReading && !this.readableEnded && this.#successor === undefined
    return this.connecting || this.writableLength > 0 || (this.#hasRef && isReading)
  }

  address(): Partial<net.AddressInfo> {
    const { localAddress: address = "", localPort: port = 0 } = this
    return this.#connection === undefined ? {} : addressInfo(address, port)
  }

  get bytesWritten(): number {
    return this.#bytesFlushed + this.writableLength
  }

  get bufferSize(): number {
    return this.writableLength
  }

  get pending(): boolean {
    return this.#connection === undefined
  }

  get readyState(): net.SocketReadyState {
    if (this.connecting) return "opening"
    if (this.readable) return this.writable ? "open" : "readOnly"
    return this.writable ? "writeOnly" : "closed"
  }
}
