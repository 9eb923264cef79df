/** `node:dgram` on the datagrams of the simulated network, and the lookups of `node:dns`. */
import dns from "node:dns"
import { EventEmitter } from "node:events"
import type { AddressInfo } from "node:net"
import { promisify } from "node:util"
import * as Effect from "effect/Effect"
import { type Datagram, serveOthers } from "#simulator/kit"
import { notSimulated, outsideSandbox, refuse } from "#simulator/world"
import { addressField, destinationOf, Ports } from "../addresses.ts"
import { packed, received } from "../body.ts"
import { networkError } from "../tcp.ts"
import { addressInfo, bindError, localAddressOf, nodeError, portOf } from "./net-endpoints.ts"
import { callbackIn, currentOs, familyOf, type OperatingSystem } from "./os.ts"

type Receiver = (bytes: Uint8Array, sender: string, port: number) => void

/** Creates the table of bound UDP ports, and starts to deliver datagrams to them. */
const createPorts = (os: OperatingSystem): Ports<Receiver> => {
  const ports = new Ports<Receiver>()
  const deliver = (message: unknown, node: string) => {
    const { port, from, body = "" } = message as Datagram
    const address = destinationOf(os.network, node, message as Datagram)
    ports.at(port, address)?.(received(body), os.endsOf(node, address, false)[1], from)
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

interface Destination {
  /** An address, or a host name that no node has. */
  readonly address: string
  readonly port: number
}

class Socket extends EventEmitter {
  readonly #os = currentOs()
  readonly #ports = this.#os.state(createPorts, "node")
  readonly #isIpv6: boolean
  #local: AddressInfo | undefined
  /** After `connect`, the only peer that the socket sends to and receives from. */
  #peer: Destination | undefined
  #isClosed = false
  #hasRef = true
  #release: (() => void) | undefined
  readonly #unbind = () => {
    if (this.#os.closers.delete(this.#unbind)) this.#release?.()
  }

  constructor(options?: string | { readonly type?: string }) {
    super()
    this.#isIpv6 = (typeof options === "object" ? options.type : options) === "udp6"
  }

  #expectOpen(): void {
    if (this.#isClosed) throw nodeError("ERR_SOCKET_DGRAM_NOT_RUNNING", "Not running")
  }

  /** Calls a function in a later turn of the event loop, unless the socket has been closed by then. */
  #later(task: () => void): void {
    this.#os.dispatch(() => this.#isClosed || task())
  }

  #freePort(): number {
    const port = this.#os.connections.freePort()
    return this.#ports.has(port) ? this.#freePort() : port
  }

  bind(...args: readonly unknown[]): this {
    this.#expectOpen()
    if (this.#local !== undefined) throw nodeError("ERR_SOCKET_ALREADY_BOUND", "Socket is already bound")
    const [first, second] = args
    const options = (
      typeof first === "object" ? first : { port: first, address: second }
    ) as Partial<AddressInfo> | null
    const given = Number(options?.port)
    const port = given || this.#freePort()
    this.#os.connections.servesDatagrams ||= port === given
    const host = (typeof options?.address === "string" && options.address) || "0.0.0.0"
    const address = this.#isIpv6
      ? notSimulated("UDP over IPv6", "use udp4")
      : localAddressOf(this.#os, host, port, "bind")
    if (address instanceof Error) return this.#fail(address)
    const free = this.#ports.bind(port, address, (bytes, sender, from) => {
      if (this.#peer !== undefined && (this.#peer.address !== sender || this.#peer.port !== from)) return
      this.#later(() => this.emit("message", bytes, { ...addressInfo(sender, from), size: bytes.length }))
    })
    if (free === undefined) return this.#fail(bindError("bind", "EADDRINUSE", address, port))
    const callback = callbackIn(args)
    if (callback) this.once("listening", callback)
    this.#local = addressInfo(address, port)
    this.#os.closers.add(this.#unbind)
    const release = this.#os.hold(() => this.#hasRef)
    this.#release = () => {
      free()
      release()
    }
    this.#later(() => this.emit("listening"))
    return this
  }

  #fail(error: Error): this {
    this.#later(() => this.emit("error", error))
    return this
  }

  connect(port: number, ...args: readonly unknown[]): void {
    if (this.#peer !== undefined) throw nodeError("ERR_SOCKET_DGRAM_IS_CONNECTED", "Already connected")
    this.#peer = this.#destinationOf([port, ...args])
    if (this.#local === undefined) this.bind()
    const callback = callbackIn(args)
    if (callback) this.once("connect", callback)
    this.#later(() => this.emit("connect"))
  }

  disconnect(): void {
    this.remoteAddress()
    this.#peer = undefined
  }

  #destinationOf([port, host]: readonly unknown[]): Destination {
    const name = (typeof host === "string" && host) || "localhost"
    // An unknown name fails when the socket sends.
    return { port: portOf(port, 1), address: this.#os.resolve(name)[0] ?? name }
  }

  /** Takes `(message, offset, length, port, host, callback)`. The range, the host and the callback are optional. */
  send(message: Part | readonly Part[], ...args: readonly unknown[]): void {
    const whole = Buffer.concat([message].flat().map(bytesOf))
    const hasRange = typeof args[1] === "number"
    const bytes = hasRange ? whole.subarray(Number(args[0]), Number(args[0]) + Number(args[1])) : whole
    const { address: host, port } = this.#peer ?? this.#destinationOf(args.slice(hasRange ? 2 : 0))
    this.#expectOpen()
    if (this.#local === undefined) this.bind()
    const callback = callbackIn(args)
    if (this.#local === undefined) return
    if (familyOf(host) === 0) {
      setImmediate(callback ?? ((error) => this.emit("error", error)), networkError("getaddrinfo", "ENOTFOUND", host))
      return
    }
    // As in Node, only a callback learns that a datagram is too large.
    if (bytes.length > maxPayload) {
      setImmediate(() => callback?.(networkError("send", "EMSGSIZE", host, port)))
      return
    }
    const { network } = this.#os
    const { node, address } = this.#os.route(host)
    if (node !== undefined) {
      const fields = { port, from: this.#local.port, ...addressField(network, node, address), ...packed(bytes) }
      network.sendUnsafe(node, { _tag: "~datagram", ...fields } satisfies Datagram)
    }
    if (callback) setImmediate(callback, null, bytes.length)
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
    if (this.#local === undefined) throw networkError("getsockname", "EBADF")
    return { ...this.#local }
  }

  remoteAddress(): AddressInfo {
    if (this.#peer === undefined) throw nodeError("ERR_SOCKET_DGRAM_NOT_CONNECTED", "Not connected")
    return addressInfo(this.#peer.address, this.#peer.port)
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
  createSocket: (
    options: string | { readonly type?: string; readonly signal?: AbortSignal },
    listener?: () => void,
  ) => {
    const socket = listener ? new Socket(options).on("message", listener) : new Socket(options)
    if (typeof options === "object") options.signal?.addEventListener("abort", () => socket[Symbol.asyncDispose]())
    return socket
  },
}

/** The result of `lookup`, or its error. */
const lookup = (host: string, given?: unknown) => {
  const { all, family } = (typeof given === "object" ? (given ?? {}) : { family: given }) as dns.LookupOptions
  const wantsIpv6 = (family === 6 || family === "IPv6") && familyOf(host) === 0
  const found = (wantsIpv6 ? [] : currentOs().resolve(host)).map((address) => ({ address, family: familyOf(address) }))
  if (found[0] === undefined) return networkError("getaddrinfo", "ENOTFOUND", host)
  return all ? found : found[0]
}

/** A list of name servers. As in Node, `lookup` does not use it, and the queries that would are refused. */
class NameServers {
  #servers = ["127.0.0.11"]

  /** A real resolver validates the addresses. It sends nothing. */
  setServers(servers: readonly string[]): void {
    this.#servers = outsideSandbox(() => {
      const real = new dns.Resolver()
      real.setServers(servers)
      return real.getServers()
    })
  }

  getServers(): string[] {
    return [...this.#servers]
  }
}

const defaults = () => ({ servers: new NameServers(), order: "verbatim" })

const settings = {
  // A name has only IPv4 addresses, so their order has no effect.
  setDefaultResultOrder: (order: string) => {
    if (!["verbatim", "ipv4first", "ipv6first"].includes(order))
      throw nodeError("ERR_INVALID_ARG_VALUE", `The argument 'dnsOrder' is invalid. Received '${order}'`, TypeError)
    currentOs().state(defaults).order = order
  },
  getDefaultResultOrder: () => currentOs().state(defaults).order,
  setServers: (servers: readonly string[]) => currentOs().state(defaults).servers.setServers(servers),
  getServers: () => currentOs().state(defaults).servers.getServers(),
}

/** A resolver has the queries of its module, which the sandbox refuses. */
const resolverOf = (module: object): (new () => object) => {
  class Resolver extends NameServers {
    cancel(): void {}

    setLocalAddress(): void {}
  }
  const queries = Object.entries(module).filter(([name]) => /^(?:resolve|reverse)/.test(name))
  const methods = queries.map(([name]) => [name, (...args: unknown[]) => Reflect.get(module, name)(...args)])
  Object.assign(Resolver.prototype, Object.fromEntries(methods))
  return Resolver
}

export const simulatedDnsPromises = {
  ...settings,
  Resolver: resolverOf(dns.promises),
  lookup: (host: string, options?: unknown) => {
    const found = lookup(host, options)
    return new Promise((resolve, reject) => setImmediate(found instanceof Error ? reject : resolve, found))
  },
}

const lookupWithCallback = (host: string, ...args: readonly unknown[]): void => {
  const found = lookup(host, args[0])
  const callbackArguments = () => {
    if (found instanceof Error) return [found]
    return Array.isArray(found) ? [null, found] : [null, found.address, found.family]
  }
  const results = callbackArguments()
  setImmediate(() => callbackIn(args)?.(...results))
}

export const simulatedDns = {
  ...settings,
  Resolver: resolverOf(dns),
  lookup: Object.assign(lookupWithCallback, { [promisify.custom]: simulatedDnsPromises.lookup }),
}
