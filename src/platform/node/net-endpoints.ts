/** The ports and addresses that programs give to sockets and servers, and Node's errors for them. */
import type net from "node:net"
import { notSimulated } from "#simulator/world"
import { anyAddress } from "../addresses.ts"
import { networkError, type TcpEndpoint } from "../tcp.ts"
import { familyOf, type OperatingSystem } from "./os.ts"

/** An error that Node itself raises, such as `ERR_SOCKET_CLOSED`. */
export const nodeError = (code: string, message: string, Type = Error): Error =>
  Object.assign(new Type(message), { code })

/** Converts a port, which may be a string. Throws as Node does if it is out of range. */
export const portOf = (given: unknown, min = 0): number => {
  const port = Number(given)
  if (Number.isInteger(port) && port >= min && port < 65_536) return port
  throw nodeError("ERR_SOCKET_BAD_PORT", `Port should be >= ${min} and < 65536. Received ${given}.`, RangeError)
}

export type EndpointOptions = Partial<
  Omit<net.TcpNetConnectOpts, "family"> & {
    family: number | string
    path: string
    fd: number
    ipv6Only: boolean
    reusePort: boolean
  }
>

/** Reads the arguments of `connect` and `listen`, which are `(options)`, `(port, host)` or `(path)`. */
export const endpointOf = ([first, host]: readonly unknown[]): EndpointOptions => {
  if (typeof first === "function") return {}
  const isPath = typeof first === "string" && Number.isNaN(Number(first))
  const given = isPath ? { path: first } : { port: first, host: typeof host === "string" ? host : undefined }
  return (typeof first === "object" && first !== null ? first : given) as EndpointOptions
}

export const noUnixSocket = () => notSimulated("a Unix domain socket", "use a TCP port")
export const noDescriptor = () => notSimulated("a socket on a file descriptor", "use a TCP port")

/** An address as Node describes it. */
export const addressInfo = (address: string, port: number): net.AddressInfo => ({
  address,
  family: `IPv${familyOf(address)}`,
  port,
})

/** The address to which a socket is bound for a host name, or the error of `syscall` if the node does not have it. */
export const localAddressOf = (
  os: OperatingSystem,
  host: string,
  port: number,
  syscall: "listen" | "bind",
): string | Error => {
  const addresses = os.resolve(host)
  if (addresses[0] === undefined) return networkError("getaddrinfo", "ENOTFOUND", host)
  return addresses.find((each) => os.owns(each)) ?? bindError(syscall, "EADDRNOTAVAIL", addresses[0], port)
}

export const bindError = (
  syscall: "listen" | "bind",
  code: "EADDRINUSE" | "EADDRNOTAVAIL",
  address: string,
  port: number,
): Error => {
  const text = code === "EADDRINUSE" ? "address already in use" : "address not available"
  const message = `listen ${code}: ${text} ${address}${port === 0 ? "" : `:${port}`}`
  return Object.assign(networkError(syscall, code, address, port), syscall === "listen" && { message })
}

/** The addresses of a connection. `listener` is the address of the server that accepted it. On `::`, it shows IPv4 in the form of IPv6. */
export const endsOf = (
  os: OperatingSystem,
  { peer, address, localPort, remotePort }: TcpEndpoint,
  listener?: string,
) => {
  const prefix = listener === anyAddress && familyOf(address) === 4 ? "::ffff:" : ""
  const [local, remote] = os.endsOf(peer, address, listener === undefined)
  const family = `IPv${familyOf(prefix + address)}`
  return {
    localAddress: prefix + local,
    localPort,
    localFamily: family,
    remoteAddress: prefix + remote,
    remotePort,
    remoteFamily: family,
  }
}

export type SocketEnds = ReturnType<typeof endsOf>
