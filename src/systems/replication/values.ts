/** The machine that a replicated log drives here: keys and their latest values, and the reads of them. */
import * as Effect from "effect/Effect"
import type { LogEntry as Entry } from "#kit"
import { isRequest, type Read, type Reply, type Write } from "./protocol.ts"
import type { Duties, Log } from "./state-machine.ts"

interface Version {
  readonly value: string
  readonly epoch: number
  readonly lsn: number
}

/** What a primary waits for before it answers. */
const ways = { primary: "shown", confirmed: "confirmed", leased: "leased" } as const

/** What a node of a replicated key-value store does with its log. */
export const keyValues = (log: Log): Duties => {
  const values = new Map<string, Version>()

  const answer = (message: Read): Reply => {
    if (log.applied() < message.token) return { _tag: "Behind", applied: log.applied() }
    const version = values.get(message.key)
    if (version === undefined) return { _tag: "Value", value: null, epoch: 0, lsn: 0 }
    return { _tag: "Value", value: version.value, epoch: version.epoch, lsn: version.lsn }
  }

  const read = (message: Read): Effect.Effect<Reply> => {
    if (message.as === "any") return Effect.succeed(answer(message))
    if (!log.leads()) return Effect.succeed(notPrimary(log))
    return Effect.map(
      log[ways[message.as]],
      (so): Reply =>
        so === "early" ? { _tag: "Behind", applied: log.applied() } : so ? answer(message) : notPrimary(log),
    )
  }

  /** A client takes `Busy` to mean that its write has no effect, so a duplicate of the message must be rejected as well. */
  const rejected = new Set<string>()
  const write = ({ request, key, value, afterBusy }: Write): Effect.Effect<Reply> =>
    rejected.has(request) && !afterBusy
      ? Effect.succeed({ _tag: "Busy" })
      : Effect.map(log.write(request, key, value), (reply) => {
          if (reply._tag === "Busy") rejected.add(request)
          return reply
        })

  return {
    machine: {
      apply: ({ key, value, epoch, lsn }: Entry) => {
        values.set(key, { value, epoch, lsn })
      },
      reset: () => values.clear(),
    },
    serve: (message) => {
      if (!isRequest(message)) return Effect.void
      return message._tag === "Read" ? read(message) : write(message)
    },
  }
}

const notPrimary = (log: Log): Reply => ({ _tag: "NotPrimary", hint: log.hint() })
