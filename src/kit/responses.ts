/** Requests between nodes, paired with their responses. They are the client history where a node is the client, such as a worker. */
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { Kind, MessageKind } from "#world"
import { type At, type Events, events } from "./events.ts"
import { isFailed, type RequestMessage, wiresOf } from "./wire.ts"

type Responded<R extends Rpc.Any> = R extends Rpc.Any
  ? {
      readonly _tag: R["_tag"]
      readonly from: string
      readonly request: Rpc.Payload<R>
      /** When the request arrived. */
      readonly arrived: At
    } & ({ readonly isOk: true; readonly response: Rpc.Success<R> } | { readonly isOk: false })
  : never

/** Responses to the named requests, at the time when the server sends them. The network may still lose them. */
export const responses = <R extends Rpc.Any, Tag extends R["_tag"]>(
  group: RpcGroup.RpcGroup<R>,
  ...tags: readonly Tag[]
): Events<Responded<Extract<R, { readonly _tag: Tag }>>> => {
  const wanted = new Map([...wiresOf(group)].filter(([tag]) => tags.includes(tag as Tag)))
  return events([Kind.deliver, Kind.send], (tell) => {
    /** By the entry of its delivery, which is the cause of every message that its handler sends. */
    const open = new Map<number, { readonly message: RequestMessage; readonly peer: number; readonly arrived: At }>()
    return ({ kind, index, cause, detail, peer, value }, reading) => {
      if (kind === Kind.deliver) {
        const message = value as RequestMessage
        if (detail === MessageKind.request && wanted.has(message?._tag))
          open.set(index, { message, peer, arrived: reading.at })
        return
      }
      const known = detail === MessageKind.answer ? open.get(cause) : undefined
      const wires = known && wanted.get(known.message._tag)
      if (known === undefined || wires === undefined) return
      open.delete(cause)
      const isOk = !isFailed(value)
      const responded = {
        _tag: known.message._tag,
        from: reading.context.name(known.peer),
        request: wires.payload.read(known.message.payload),
        arrived: known.arrived,
        isOk,
        response: isOk ? wires.success.read(value) : undefined,
      }
      tell(responded as never, reading)
    }
  })
}
