/** The addresses of a node: a private IPv4 address, and the loopback addresses, which no other node can reach. */
import type { Network } from "#simulator/world"

/** A socket that is bound to this address receives at all addresses, of IPv4 too. It is the default of Node's servers. */
export const anyAddress = "::"

export const isLoopback = (address: string): boolean => address === "::1" || address.startsWith("127.")

/** Whether a socket that is bound to `bound` receives at `address`. */
const covers = (bound: string, address: string): boolean =>
  bound === address || bound === anyAddress || (bound === "0.0.0.0" && !address.includes(":"))

/** The sockets of one protocol, by port and address. */
export class Ports<Receiver> {
  readonly #bound = new Set<{ readonly port: number; readonly address: string; readonly receiver: Receiver }>()

  get isEmpty(): boolean {
    return this.#bound.size === 0
  }

  /** Whether a port is in use at any address. */
  has(port: number): boolean {
    return [...this.#bound].some((each) => each.port === port)
  }

  /** The socket that receives at a port and an address, if any. */
  at(port: number, address: string): Receiver | undefined {
    return [...this.#bound].find((each) => each.port === port && covers(each.address, address))?.receiver
  }

  /** Binds a socket, and returns a function that unbinds it. It returns undefined if the address is in use. */
  bind(port: number, address: string, receiver: Receiver): (() => void) | undefined {
    for (const each of this.#bound)
      if (each.port === port && (covers(each.address, address) || covers(address, each.address))) return undefined
    const binding = { port, address, receiver }
    this.#bound.add(binding)
    return () => void this.#bound.delete(binding)
  }
}

/** The field with which a message to `peer` names its destination. The usual destinations need none. */
export const addressField = ({ self }: Network["Service"], peer: string, address: string): { address?: string } =>
  peer === self && address !== "127.0.0.1" ? { address } : {}

/** The address at which a message from `peer` has arrived. */
export const destinationOf = (
  { self, addressOf }: Network["Service"],
  peer: string,
  { address }: { readonly address?: string },
): string => address ?? (peer === self ? "127.0.0.1" : addressOf(self))

/** The result of `os.networkInterfaces` on a node with this address. */
export const interfacesOf = (own: string) => {
  const lo = { mac: "00:00:00:00:00:00", internal: true }
  const mac = ["02:42", ...own.split(".").map((byte) => Number(byte).toString(16).padStart(2, "0"))].join(":")
  const allBits = Array(8).fill("ffff").join(":")
  return {
    lo: [
      { address: "127.0.0.1", netmask: "255.0.0.0", family: "IPv4", ...lo, cidr: "127.0.0.1/8" },
      { address: "::1", netmask: allBits, family: "IPv6", ...lo, cidr: "::1/128", scopeid: 0 },
    ],
    eth0: [{ address: own, netmask: "255.255.0.0", family: "IPv4", mac, internal: false, cidr: `${own}/16` }],
  }
}
