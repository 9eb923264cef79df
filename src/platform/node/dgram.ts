/** `node:dgram` on the datagrams of the simulated network, and the lookups of `node:dns`. The address of a node is its id. */
import type { RemoteInfo } from "node:dgram"
import { EventEmitter } from "node:events"
import { type AddressInfo, isIP } from "node:net"
import { promisify } from "node:util"
import * as Effect from "effect/Effect"
import { type Datagram, serveOthers } from "#kit"
import { outsideSandbox, refuse } from "#world"
import { packed, received } from "../body.ts"
import { networkError } from "../tcp.ts"
import { nodeError, portOf } from "./net.ts"
import { callbackIn, currentOs, type OperatingSystem } from "./os.ts"

type Receiver = (bytes: Uint8Array, node: string, port: number) => void

/** Creates the table of bound UDP ports, and starts to deliver datagrams to them. */
const createPorts = (os: OperatingSystem): Map<number, Receiver> => {
  const ports = new Map<number, Receiver>()
  const deliver = (message: unknown, node: string) => {
    const { port, from, body = "" } = message as Datagram
    ports.get(port)?.(received(body), node, from)
    return Effect.void
  }
  os.fork(serveOthers(deliver, ["~datagram"]))
  return ports
}

/** The largest payload of a UDP datagram over IPv4, in bytes. */
const maxPayload = 65_507

type Part = string | ArrayBufferView

const bytesOf = (part: Part): Buffer =>
  typeof part === "string" ? Buffer.from(part) : Buffer.from(part.buffer, part.byteOffset, part.byteLength)

class Socket extends EventEmitter {
  readonly #os = currentOs()
  readonly #ports = this.#os.state(createPorts, "node")
  #port: number | undefined
  /** After `connect`, the only peer that the socket sends to and receives from. */
  #peer: { readonly node: string; readonly port: number } | undefined
  #isClosed = false
  #hasRef = true
  #release: (() => void) | undefined
  readonly #unbind = () => {
    this.#release?.()
    if (this.#os.closers.delete(this.#unbind)) this.#ports.delete(this.#port as number)
  }

  #expectOpen(): void {
    if (this.#isClosed) throw nodeError("ERR_SOCKET_DGRAM_NOT_RUNNING", "Not running")
  }

  /** Calls a function in a later turn of the event loop, unless the socket has been closed by then. */
  #later(task: () => void): void {
    this.#os.dispatch(() => this.#isClosed || task())
  }

  #addressOf(node: string): string {
    return node === this.#os.network.self ? "127.0.0.1" : node
  }

  #freePort(): number {
    const port = this.#os.connections.freePort()
    return this.#ports.has(port) ? this.#freePort() : port
  }

  bind(...args: readonly unknown[]): this {
    this.#expectOpen()
    if (this.#port !== undefined) throw nodeError("ERR_SOCKET_ALREADY_BOUND", "Socket is already bound")
    const [first] = args
    const given = Number(typeof first === "object" ? (first as { port?: number } | null)?.port : first)
    const port = given || this.#freePort()
    this.#os.connections.servesDatagrams ||= port === given
    if (this.#ports.has(port)) {
      this.#later(() => this.emit("error", networkError("bind", "EADDRINUSE", "0.0.0.0", port)))
      return this
    }
    const callback = callbackIn(args)
    if (callback) this.once("listening", callback)
    this.#port = port
    this.#ports.set(port, (bytes, node, from) => {
      if (this.#peer !== undefined && (this.#peer.node !== node || this.#peer.port !== from)) return
      const sender: RemoteInfo = { address: this.#addressOf(node), family: "IPv4", port: from, size: bytes.length }
      this.#later(() => this.emit("message", bytes, sender))
    })
    this.#os.closers.add(this.#unbind)
    this.#release = this.#os.hold(() => this.#hasRef)
    this.#later(() => this.emit("listening"))
    return this
  }

  connect(port: number, ...args: readonly unknown[]): void {
    if (this.#peer !== undefined) throw nodeError("ERR_SOCKET_DGRAM_IS_CONNECTED", "Already connected")
    this.#peer = this.#destinationOf([port, ...args])
    if (this.#port === undefined) this.bind()
    const callback = callbackIn(args)
    if (callback) this.once("connect", callback)
    this.#later(() => this.emit("connect"))
  }

  disconnect(): void {
    this.remoteAddress()
    this.#peer = undefined
  }

  #destinationOf([port, host]: readonly unknown[]) {
    const name = typeof host === "string" ? host : "localhost"
    // An unknown name fails when the socket sends.
    return { port: portOf(port, 1), node: this.#os.nodeOf(name) ?? name }
  }

  /** Takes `(message, offset, length, port, host, callback)`. The range, the host and the callback are optional. */
  send(message: Part | readonly Part[], ...args: readonly unknown[]): void {
    const whole = Buffer.concat([message].flat().map(bytesOf))
    const hasRange = typeof args[1] === "number"
    const bytes = hasRange ? whole.subarray(Number(args[0]), Number(args[0]) + Number(args[1])) : whole
    const { node, port } = this.#peer ?? this.#destinationOf(args.slice(hasRange ? 2 : 0))
    this.#expectOpen()
    if (this.#port === undefined) this.bind()
    const callback = callbackIn(args)
    // As in Node, only a callback learns that a datagram is too large.
    if (bytes.length > maxPayload) {
      setImmediate(() => callback?.(networkError("send", "EMSGSIZE", this.#addressOf(node), port)))
      return
    }
    const datagram: Datagram = { _tag: "~datagram", port, from: this.#port as number, ...packed(bytes) }
    try {
      this.#os.network.sendUnsafe(node, datagram)
      if (callback) setImmediate(callback, null, bytes.length)
    } catch {
      setImmediate(callback ?? ((error) => this.emit("error", error)), networkError("getaddrinfo", "ENOTFOUND", node))
    }
  }

  close(callback?: () => void): this {
    this.#expectOpen()
    if (typeof callback === "function") this.once("close", callback)
    this.#isClosed = true
    this.#unbind()
    process.nextTick(() => this.emit("close"))
    return this
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isClosed) await new Promise<void>((resolve) => this.close(resolve))
  }

  ref(): this {
    this.#hasRef = true
    return this
  }

  unref(): this {
    this.#hasRef = false
    return this
  }

  address(): AddressInfo {
    this.#expectOpen()
    if (this.#port === undefined) throw networkError("getsockname", "EBADF")
    return { address: "0.0.0.0", family: "IPv4", port: this.#port }
  }

  remoteAddress(): AddressInfo {
    if (this.#peer === undefined) throw nodeError("ERR_SOCKET_DGRAM_NOT_CONNECTED", "Not connected")
    return { address: this.#addressOf(this.#peer.node), family: "IPv4", port: this.#peer.port }
  }
}

// These settings have no effect on the simulated network.
for (const name of ["setTTL", "setRecvBufferSize", "setSendBufferSize"])
  Reflect.set(Socket.prototype, name, function (this: Socket) {
    return this
  })

for (const name of [
  "setBroadcast",
  "addMembership",
  "setMulticastTTL",
  "setMulticastLoopback",
  "setMulticastInterface",
])
  Reflect.set(Socket.prototype, name, () => refuse(`${name} of a UDP socket`, "send each datagram to a node's id"))

export const simulatedDgram = {
  Socket,
  createSocket: (options: string | { readonly signal?: AbortSignal }, listener?: () => void) => {
    const socket = listener ? new Socket().on("message", listener) : new Socket()
    if (typeof options === "object") options.signal?.addEventListener("abort", () => socket[Symbol.asyncDispose]())
    return socket
  },
}

/** Resolves a host name to the id of its node. An IP address resolves to itself. */
const lookup = (host: string, options?: unknown) => {
  const address = outsideSandbox(() => isIP(host))
    ? host
    : host === "localhost"
      ? "127.0.0.1"
      : currentOs().nodeOf(host)
  if (address === undefined) return networkError("getaddrinfo", "ENOTFOUND", host)
  const found = { address, family: 4 }
  return (options as { readonly all?: boolean } | undefined)?.all ? [found] : found
}

/** A name has one address, so the order of results does not matter. */
const resultOrder = { setDefaultResultOrder: () => {}, getDefaultResultOrder: () => "verbatim" }

export const simulatedDnsPromises = {
  ...resultOrder,
  lookup: (host: string, options?: unknown) => {
    const found = lookup(host, options)
    return new Promise((resolve, reject) => setImmediate(found instanceof Error ? reject : resolve, found))
  },
}

const lookupWithCallback = (host: string, ...args: readonly unknown[]): void => {
  const found = lookup(host, args[0])
  const results =
    found instanceof Error ? [found] : Array.isArray(found) ? [null, found] : [null, found.address, found.family]
  setImmediate(() => callbackIn(args)?.(...results))
}

export const simulatedDns = {
  ...resultOrder,
  lookup: Object.assign(lookupWithCallback, { [promisify.custom]: simulatedDnsPromises.lookup }),
}
