/** Builds the nodes of a part for the `World`: its servers and its clients. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type { WorldOptions } from "#simulator/world"
import type { ResolvedPart } from "./resolve.ts"

/** The nodes of a part. */
export const nodesOf = (part: ResolvedPart): WorldOptions["nodes"] => {
  const { as, system, parameters, design, topology } = part
  const peers = part.nodes.map(({ id }) => id)
  return [
    ...part.nodes.map(({ id, hosts, region, gracePeriod, survivesDefects = false }) => ({
      id,
      hosts,
      region,
      gracePeriod,
      survivesDefects,
      topology,
      disk: system.disk,
      client: false,
      part: as,
      program: (bootstrap: boolean, replaced: boolean) =>
        system.boot({ id, peers, bootstrap, replaced, parameters, design }),
    })),
    ...part.clients.map(({ id, region }) => ({
      id,
      region,
      topology,
      client: true,
      part: as,
      program: () => Effect.void,
    })),
  ]
}

/** Returns a function that deep-copies a message by encoding and decoding it with its part's Schema. */
export const messageCopier = (parts: readonly ResolvedPart[]): ((part: string, message: unknown) => unknown) => {
  const codecs = new Map(
    parts.map(({ as, system }) => [
      as,
      [Schema.encodeUnknownSync(system.message), Schema.decodeUnknownSync(system.message)] as const,
    ]),
  )
  return (part, message) => {
    const codec = codecs.get(part)
    return codec === undefined ? message : codec[1](codec[0](message))
  }
}
