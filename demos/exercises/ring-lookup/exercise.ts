/**
 * Exercise: consistent hashing with virtual nodes.
 *
 * Two routers map keys to servers. Servers join and leave, and each router builds a new ring when it learns of a change. The
 * routers do not talk to each other, and they may list the same servers in different orders.
 *
 * A ring is the range of hash values, bent into a circle. Each server has many points on it, its virtual nodes. A point is
 * the hash of a text that you choose, and 100 points for each server are enough. Keep your variables inside `createRing`.
 *
 * Your function must keep 5 invariants, which are checked for up to 600 keys:
 * - has-owner: every key belongs to one of the given servers.
 * - next-point: a key belongs to the server of the first point at or after its hash. After the last point comes the first.
 * - routers-agree: the same servers give a key the same owner, in whatever order they are listed.
 * - few-keys-move: a key moves only to a server that has joined, or from a server that has left.
 * - balanced: no server owns more than 1.5× its fair share of the keys.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check ring-lookup
 */

/** Maps any text to an evenly distributed integer from 0 to 2³² − 1. The same text always gives the same integer. */
export type Hash = (text: string) => number

/** Returns the name of the server that owns a key. */
export type Lookup = (key: string) => string

/** Builds the ring for 2 to 4 servers, such as `["B", "A", "D"]`, and returns the function that looks up a key in it. */
export function createRing(servers: readonly string[], hash: Hash): Lookup {
  throw new Error("TODO: place the virtual nodes on the ring, and return a function that finds the owner of a key")
}
