/** What the bench uses of a package that has no types. */
declare module "consistent-hash" {
  export default class ConsistentHash {
    /** Adds a node at so many points of the ring, or at these. */
    add(node: string, many: number, points?: readonly number[]): this
    remove(node: string): this
    get(key: string): string | null
  }
}
