/** The servers of `node:net`, `node:http` and `node:tls`, which listen on the simulated network. */
import type net from "node:net"
import { notSimulated, outsideSandbox } from "#simulator/world"
import { anyAddress } from "../addresses.ts"
import type { TcpEndpoint } from "../tcp.ts"
import {
  addressInfo,
  bindError,
  endpointOf,
  endsOf,
  localAddressOf,
  noDescriptor,
  nodeError,
  noUnixSocket,
  portOf,
  type SocketEnds,
} from "./net-endpoints.ts"
import { Socket, type SocketOptions } from "./net-socket.ts"
import { callbackIn, currentOs, inheritable } from "./os.ts"

/** The instances of Node's server classes, without the members that `listening` replaces. They keep their options as fields. */
type ServerBase = new (
  ...args: unknown[]
) => NodeJS.EventEmitter & Readonly<net.ServerOpts> & { readonly maxConnections?: number }

export interface ListeningServer extends InstanceType<ServerBase> {
  close(callback?: (error?: Error) => void): this
  /** Creates the socket for a connection that the server accepts. */
  createSocket(options: SocketOptions): Socket
}

/** Extends one of Node's server classes, so that it listens on the simulated network. */
export const listening = (
  Real: abstract new (...args: never[]) => object,
): (new (
  ...args: unknown[]
) => ListeningServer) => {
  // The constructors do no I/O, but the sandbox would refuse them.
  const Base = new Proxy(inheritable(Real), {
    construct: (target, args, made) => outsideSandbox(() => Reflect.construct(target, args, made)),
  }) as unknown as ServerBase

  return class Server extends Base {
    readonly #os = currentOs()
    #address: net.AddressInfo | null = null
    #connections = 0
    #hasRef = true
    #release: (() => void) | undefined
    readonly #unbind = () => {
      this.#release?.()
      this.#release = undefined
      this.#os.closers.delete(this.#unbind)
      this.#address = null
    }

    listen(...args: readonly unknown[]): this {
      if (this.listening)
        throw nodeError("ERR_SERVER_ALREADY_LISTEN", "Listen method has been called more than once without closing.")
      const { connections } = this.#os
      const { host, port: given, signal, path, fd, ipv6Only, reusePort } = endpointOf(args)
      if (path) return this.#fail(noUnixSocket())
      if (fd !== undefined) return this.#fail(noDescriptor())
      const port = portOf(given ?? 0) || connections.freePort()
      const address = localAddressOf(this.#os, host || anyAddress, portOf(given ?? 0), "listen")
      const callback = callbackIn(args)
      if (callback) this.once("listening", callback)
      signal?.addEventListener("abort", () => this.close(), { once: true })
      if (address instanceof Error) return this.#fail(address)
      // The only IPv6 address of a node is its loopback address.
      const bound = ipv6Only && address === anyAddress ? "::1" : address
      const free = connections.ports.bind(port, bound, (connection) => this.#os.dispatch(() => this.#admit(connection)))
      if (free === undefined)
        return this.#fail(
          reusePort ? notSimulated("the option reusePort") : bindError("listen", "EADDRINUSE", address, port),
        )
      this.#address = addressInfo(address, port)
      this.#os.closers.add(this.#unbind)
      const release = this.#os.hold(() => this.#hasRef)
      this.#release = () => {
        free()
        release()
      }
      process.nextTick(() => this.listening && this.emit("listening"))
      return this
    }

    #fail(error: Error): this {
      process.nextTick(() => this.emit("error", error))
      return this
    }

    #admit(connection: TcpEndpoint): void {
      const ends = endsOf(this.#os, connection, this.#address?.address)
      if (!this.listening) connection.abort()
      else if (this.#connections < (this.maxConnections ?? Number.POSITIVE_INFINITY)) this.#accept(connection, ends)
      else {
        this.emit("drop", ends)
        connection.close("closed")
      }
    }

    createSocket(options: SocketOptions): Socket {
      return new Socket(options)
    }

    #accept(connection: TcpEndpoint, ends: SocketEnds): void {
      // The server keeps its keep-alive delay in seconds.
      const { allowHalfOpen, highWaterMark, keepAlive, keepAliveInitialDelay: seconds = 0 } = this
      const socket = this.createSocket({
        allowHalfOpen,
        highWaterMark,
        keepAlive,
        keepAliveInitialDelay: seconds * 1000,
      })
      this.#connections++
      Object.assign(socket, { server: this }).attach(connection, ends, () => {
        this.#connections--
        this.#closeIfDrained()
      })
      if (this.pauseOnConnect) socket.pause()
      else socket.read(0)
      this.emit("connection", socket)
    }

    #closeIfDrained(): void {
      if (!this.listening && this.#connections === 0) process.nextTick(() => this.emit("close"))
    }

    close(callback?: (error?: Error) => void): this {
      const errors = this.listening ? [] : [nodeError("ERR_SERVER_NOT_RUNNING", "Server is not running.")]
      if (typeof callback === "function") this.once("close", () => callback(...errors))
      this.#unbind()
      this.#closeIfDrained()
      return this
    }

    async [Symbol.asyncDispose](): Promise<void> {
      if (this.listening) await new Promise((resolve) => this.close(resolve))
    }

    ref(): this {
      this.#hasRef = true
      return this
    }

    unref(): this {
      this.#hasRef = false
      return this
    }

    getConnections(callback: (error: null, count: number) => void): this {
      process.nextTick(callback, null, this.#connections)
      return this
    }

    get listening(): boolean {
      return this.#address !== null
    }

    address(): net.AddressInfo | null {
      return this.#address && { ...this.#address }
    }
  }
}
