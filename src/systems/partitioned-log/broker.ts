/**
 * A broker, which keeps the partitions on a replicated log. The leader serves batches, long-polls idle consumers, and
 * expires consumers whose session times out. Group membership is replicated; heartbeat times are not.
 */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { monotonicClock, NotLeader, recorder } from "#kit"
import { type Commands, replicated, type Service } from "#systems/replication"
import type { Place } from "./design.ts"
import { type Command, Partitions } from "./partitions.ts"
import { type Batch, Broker, IllegalGeneration } from "./protocol.ts"

/** The long-poll duration and the session timeout of a consumer, in milliseconds. */
const hold = 500
const session = 900
/** The interval between checks for expired sessions, in milliseconds. */
const look = 100

type Answer = Effect.Effect<Batch | null, IllegalGeneration>

export const broker = ({ id, nodes, parameters, design, bootstrap, replaced }: Place) =>
  Effect.gen(function* () {
    const now = yield* monotonicClock
    const record = yield* recorder
    const found = () => new Partitions(parameters.partitions, design, record)

    return yield* replicated(
      { id, peers: nodes.broker, bootstrap, replaced, ack: design.acks === "all" ? "quorum" : "memory" },
      Broker,
      (log: Commands<Command>): Service<RpcGroup.Rpcs<typeof Broker>, Command> => {
        let partitions = found()
        /**
         * The time of each consumer's last request in this epoch. A new leader gives every consumer a full session
         * timeout.
         */
        const heard = new Map<string, number>()
        let epoch = 0
        const waiting = new Map<string, (answer: Answer) => void>()

        /** Responds to the long polls that have new entries. After a rebalance (`isOver`), it fails all of them. */
        const answer = (isOver: boolean) => {
          for (const [reader, resume] of waiting) {
            const batch = partitions.next(reader)
            if (batch === undefined && !isOver) continue
            waiting.delete(reader)
            resume(isOver ? Effect.fail(new IllegalGeneration()) : Effect.succeed(batch ?? null))
          }
        }
        const giveUp = Effect.suspend(() => {
          if (!log.leads()) return Effect.void
          if (epoch !== log.epoch()) heard.clear()
          epoch = log.epoch()
          const silent = [...partitions.readers].filter((reader) => {
            const since = heard.get(reader) ?? now()
            heard.set(reader, since)
            return now() - since > session
          })
          return Effect.forEach(
            silent,
            (reader) => {
              heard.delete(reader)
              const request = `${reader} leaves ${partitions.generation}`
              return Effect.forkDetach(Effect.ignore(log.write(request, { _tag: "leave", reader })))
            },
            { discard: true },
          )
        })

        return {
          apply: (command) => {
            const { generation } = partitions
            partitions.apply(command)
            answer(generation !== partitions.generation)
          },
          reset: () => {
            partitions = found()
          },
          works: Effect.forever(Effect.andThen(Effect.sleep(look), giveUp)),
          handlers: {
            append: ({ id, key }) =>
              Effect.map(log.write(id, { _tag: "append", id, key }), ({ epoch, lsn }) => ({ wrote: { epoch, lsn } })),
            backlog: ({ partition }) =>
              Effect.flatMap(log.confirmed, (isCurrent) =>
                isCurrent ? Effect.succeed(partitions.backlog(partition)) : Effect.fail(new NotLeader({ leader: id })),
              ),
            join: (_, { from }) => {
              heard.set(from, now())
              const joined = partitions.readers.has(from)
                ? Effect.void
                : log.write(`${from} joins after ${partitions.generation}`, { _tag: "join", reader: from })
              return Effect.map(joined, () => partitions.generation)
            },
            fetch: ({ generation }, { from }) => {
              heard.set(from, now())
              if (generation !== partitions.generation) return Effect.fail(new IllegalGeneration())
              const batch = partitions.next(from)
              if (batch !== undefined) return Effect.succeed(batch)
              const coming = Effect.callback<Batch | null, IllegalGeneration>(
                (resume) => void waiting.set(from, resume),
              )
              return Effect.map(Effect.timeoutOption(coming, hold), Option.getOrNull)
            },
            commit: ({ generation, partition, offset }, { from }) => {
              heard.set(from, now())
              if (design.fence === "generation" && generation !== partitions.generation)
                return Effect.fail(new IllegalGeneration())
              const request = `${from} commits ${partition}/${offset} in ${generation}`
              return Effect.asVoid(log.write(request, { _tag: "commit", generation, partition, offset }))
            },
          },
        }
      },
    )
  })
