/** Looks up the nodes of a world by name. */
import type { Incarnation } from "./incarnation.ts"
import type { Node as Machine } from "./node.ts"

/** A node whose running process is an `Incarnation`. */
export type Node = Machine<Incarnation>

export class Directory {
  /** All nodes, by index. */
  readonly nodes: readonly Node[]
  readonly #byId: ReadonlyMap<string, Node>

  constructor(nodes: readonly Node[]) {
    this.nodes = nodes
    this.#byId = new Map(nodes.map((node) => [node.id, node]))
  }

  node(id: string): Node | undefined {
    return this.#byId.get(id)
  }

  /** Resolves a name that the node `from` uses: either a full id, or a name within the same part. */
  reached(from: Node, name: string): Node | undefined {
    return this.#byId.get(name) ?? (from.part === "" ? undefined : this.#byId.get(`${from.part}.${name}`))
  }

  /** The ids of a part's nodes, without its clients. */
  within(part: string): readonly string[] {
    return this.nodes.flatMap((node) => (node.part === part && !node.client ? [node.id] : []))
  }
}
