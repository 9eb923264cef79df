/**
 * `node:tls` as plain TCP. There is no handshake and no encryption, and every certificate is accepted. So a TLS client can also
 * talk to a plain server, and reports can show the messages.
 */
import net from "node:net"
import tls from "node:tls"
import { notSimulated } from "#simulator/world"
import { endpointOf } from "./net-endpoints.ts"
import { type ListeningServer, listening } from "./net-server.ts"
import { Socket, type SocketOptions } from "./net-socket.ts"
import { allowed, callable, callbackIn } from "./os.ts"

type TlsOptions = SocketOptions & Pick<tls.TLSSocketOptions, "isServer" | "requestCert" | "ALPNProtocols">

const version = "TLSv1.3"
const cipher = "TLS_AES_256_GCM_SHA384"

/** A certificate that passes `tls.checkServerIdentity` for a host, and never expires. */
const certificateOf = (host: string) => ({
  subject: { CN: host },
  issuer: { CN: "Snowglobe" },
  subjectaltname: `DNS:${host}`,
  valid_from: "Jan  1 00:00:00 1970 GMT",
  valid_to: "Dec 31 23:59:59 9999 GMT",
  raw: Buffer.from(host),
})

const notOverSocket = () => notSimulated("TLS over a stream that is not a socket", "pass a socket of node:net")

class TLSSocket extends Socket {
  readonly encrypted = true
  authorized: boolean
  authorizationError = null
  alpnProtocol: string | false
  servername: string | false = false
  secureConnecting: boolean
  /** The host that a client expects at the other end. */
  #host: string | undefined
  readonly #hasPeerCertificate: boolean

  /** With `plain`, the socket continues an existing connection, as after STARTTLS. */
  constructor(plain?: unknown, options: TlsOptions = {}) {
    super(options)
    const { isServer = false, requestCert = false, ALPNProtocols: offered } = options
    this.secureConnecting = !isServer
    this.#hasPeerCertificate = !isServer || requestCert
    this.authorized = isServer && requestCert
    // HTTP/2 is not simulated, so a client that also offers HTTP/1.1 uses that.
    this.alpnProtocol = (Array.isArray(offered) && offered.find((name) => name !== "h2")) || false
    this.on("connect", () => this.#becomeSecure())
    if (!plain) return
    if (plain instanceof Socket) {
      this.takeOver(plain)
      if (!this.connecting) this.#becomeSecure()
    } else {
      const fail = () => void this.destroy(notOverSocket())
      // While got loads, it creates such a socket only to find the class of Node's wrapper for streams.
      Object.assign(this, { _read: fail, _write: fail, _handle: { _parentWrap: new Socket() } })
    }
  }

  /** Takes the arguments of `tls.connect`: `(options, callback)` or `(port, host, options, callback)`. */
  static open(...args: readonly unknown[]): TLSSocket {
    const given = args.find((each) => typeof each === "object") as tls.ConnectionOptions | undefined
    const options = { ...(given?.socket ? {} : endpointOf(args)), ...given } as tls.ConnectionOptions & TlsOptions
    const socket = new TLSSocket(options.socket, options)
    socket.servername = options.servername || false
    socket.#host = options.servername || options.host
    const callback = callbackIn(args)
    if (callback) socket.once("secureConnect", callback)
    if (options.socket && !(options.socket instanceof Socket)) return socket.destroy(notOverSocket())
    return options.socket ? socket : socket.setTimeout(options.timeout ?? 0).connect(options)
  }

  /** Ends the handshake in a later turn of the event loop, because programs wait for it in their listeners for `connect`. */
  #becomeSecure(): void {
    setImmediate(() => {
      if (this.destroyed) return
      const isClient = this.secureConnecting
      this.authorized = this.#hasPeerCertificate
      this.secureConnecting = false
      this.emit("secure")
      if (isClient) this.emit("secureConnect")
    })
  }

  getPeerCertificate(): object {
    return this.#hasPeerCertificate ? certificateOf(this.#host ?? this.remoteAddress ?? "localhost") : {}
  }

  getProtocol(): string {
    return version
  }

  getCipher(): tls.CipherNameAndProtocol {
    return { name: cipher, standardName: cipher, version }
  }

  isSessionReused(): boolean {
    return false
  }
}

// Without a handshake, these methods have nothing to set or return.
for (const name of ["getSession", "setSession", "setServername", "disableRenegotiation", "getPeerX509Certificate"])
  Reflect.set(TLSSocket.prototype, name, () => {})

type ServerClass = new (...args: unknown[]) => ListeningServer

/** Extends a server class, so that it accepts TLS sockets. It ignores its key and its certificate. */
export const secure = (Base: ServerClass): ServerClass =>
  class Server extends Base {
    readonly #options: TlsOptions | undefined

    constructor(...args: unknown[]) {
      super(...args)
      this.#options = args.find((each) => typeof each === "object") as TlsOptions | undefined
      this.on("connection", (socket) => process.nextTick(() => this.emit("secureConnection", socket)))
    }

    override createSocket(options: SocketOptions): Socket {
      return new TLSSocket(undefined, { ...this.#options, ...options, isServer: true })
    }

    setSecureContext(): void {}

    addContext(): void {}
  }

class Server extends secure(listening(net.Server)) {
  constructor(...args: unknown[]) {
    super(args.find((each) => typeof each === "object"))
    const listener = callbackIn(args)
    if (listener) this.on("secureConnection", listener)
  }
}

const CallableServer = callable(Server)

export const simulatedTls = {
  ...allowed(tls, "checkServerIdentity", "getCiphers"),
  TLSSocket: callable(TLSSocket),
  Server: CallableServer,
  createServer: CallableServer,
  connect: TLSSocket.open,
  createSecureContext: () => ({ context: { addCACert: () => {} } }),
  getCACertificates: () => [],
  setDefaultCACertificates: () => {},
}
