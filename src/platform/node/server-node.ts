/** A node of `defineNodeSystem` that is backed by a real server, such as Postgres, instead of a program. */
import type * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type { Designs, NodeContext, NodeServices, RealServer } from "#simulator/kit"

/** A named value that a program or a server has recorded. Invariants read it with `facts(name)`. */
export const RecordedValue = Schema.TaggedStruct("Recorded", {
  name: Schema.String,
  value: Schema.Unknown,
  label: Schema.optionalKey(Schema.String),
})

interface Definition extends RealServer {
  /** The node's host names besides its id, as the user gave them. `defineNodeSystem` validates them. */
  readonly hosts?: readonly string[] | undefined
  readonly role: {
    readonly program: (node: NodeContext<string, Designs, string>) => Effect.Effect<unknown, never, NodeServices>
    readonly crashes: boolean
  }
}

/** A real server as a node of `defineNodeSystem`. Create one with `postgres` or `redis`. */
export class ServerNode {
  readonly definition: Definition

  constructor(definition: Definition) {
    this.definition = definition
  }

  /** This node as the role `name` among the nodes of one system, which it may refer to. */
  among(_name: string, _nodes: Readonly<Record<string, unknown>>): ServerNode {
    return this
  }
}
