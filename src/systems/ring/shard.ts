/**
 * A shard answers clients for the keys that are its own, takes those that will be, and does what the coordinator tells it.
 * Requests are served one after the other, each of which takes its share of a second.
 */
import * as Effect from "effect/Effect"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { Refused, recorder, stations, work } from "#kit"
import { type Commands, replicated, type Service } from "#systems/replication"
import { type Place, timing } from "./design.ts"
import { Adopted, Dropped, Holds, Migrated, SentAway, Served } from "./facts.ts"
import { BackgroundJobs } from "./jobs.ts"
import { shardOf } from "./map.ts"
import { KeyMigrator } from "./migrator.ts"
import { type RetryLater, retryLater, Shard, WrongShard } from "./protocol.ts"
import { unwritten, type Version } from "./row.ts"
import { type Command, ShardState, type Standing } from "./state.ts"

const format = ({ epoch, lsn }: Version): string => `${epoch}.${lsn}`

export const shard = (place: Place) =>
  Effect.gen(function* () {
    const { id, nodes, parameters, bootstrap, replaced } = place
    const record = yield* recorder
    // What would be answered too late is sent away at once.
    const { requests } = yield* stations({ requests: { workers: 1, patience: timing.attempt } }, timing.attempt)
    const name = shardOf(id)

    /** Does something when its turn has come. */
    const inTurn = <A, E, R>(serve: Effect.Effect<A, E, R>): Effect.Effect<A, E | RetryLater, R> => {
      if (parameters.effort === 0) return serve
      const turn = Effect.catch(work(requests, parameters.effort / 1000), () => {
        record(SentAway, {})
        return retryLater
      })
      return Effect.andThen(turn, serve)
    }

    const serviceOn = (log: Commands<Command>): Service<RpcGroup.Rpcs<typeof Shard>, Command> => {
      const state = new ShardState(name, place, {
        adopted: (map) => {
          migrator.begin()
          jobs.wake()
          record(Adopted, { map })
        },
        holds: (key, { version, content }) => {
          record(Holds, { key, version, content })
          jobs.wake()
        },
        dropped: (epoch, keys) => record(Dropped, { epoch, keys }),
        migrated: (format, left) => record(Migrated, { format, left }),
      })
      const migrator = new KeyMigrator(place, state, record)
      const jobs = new BackgroundJobs(place, state, migrator, log.leads)

      /** Refuses what this shard does not answer for, or not yet. */
      const admit = (standing: Standing): Effect.Effect<void, WrongShard | RetryLater> => {
        if (standing === "serve") return Effect.void
        return standing === "retry later" ? retryLater : Effect.fail(new WrongShard({ map: state.map }))
      }
      /** The epoch in which a request is carried out: its router's, or, where nobody asks by which map it came, this shard's. */
      const epochOf = (key: string, asked: number) => (state.trusts(key) ? state.map.epoch : asked)
      const confirmed = Effect.flatMap(log.confirmed, (so) => (so ? Effect.void : retryLater))
      const isThis = (epoch: number) => admit(epoch === state.map.epoch ? "serve" : "retry later")

      return {
        apply: (command, request) => state.apply(command, request),
        reset: () => state.reset(),
        works: jobs.works,
        handlers: {
          update: ({ key, epoch: asked, source, nth, change }) =>
            inTurn(
              Effect.gen(function* () {
                const epoch = epochOf(key, asked)
                yield* admit(state.standing(key, epoch))
                const request = `${source} ${nth} for ${key} in ${epoch}`
                yield* log.write(request, { _tag: "update", key, epoch, source, nth, change })
                const result = state.result(request)
                if (result._tag === "refused") return yield* new Refused({ reason: result.reason })
                if (result._tag === "misrouted") {
                  yield* admit(state.standing(key, epoch))
                  return yield* retryLater
                }
                yield* migrator.mirror(key, epoch)
                record(Served, { key, epoch, wrote: true, format: state.format })
                return result.version
              }),
            ),
          read: ({ key, epoch: asked }) =>
            inTurn(
              Effect.gen(function* () {
                const epoch = epochOf(key, asked)
                yield* admit(state.standing(key, epoch))
                yield* confirmed
                yield* admit(state.standing(key, epoch))
                const row = state.rows.get(key) ?? { version: unwritten, format: state.format, content: null }
                const { version, format, content } = row
                yield* migrator.mirror(key, epoch)
                record(Served, { key, epoch, wrote: false, format })
                return { version, format, content }
              }),
            ),
          range: ({ epoch, after, skip, limit }) =>
            inTurn(
              Effect.gen(function* () {
                yield* confirmed
                yield* admit(state.standingForAll(epoch))
                const rows = state.list(after).slice(skip, limit === 0 ? undefined : skip + limit)
                const { epoch: current, phase } = state.map
                // The copy moves the rows of earlier epochs. A newer row could be lost when the map flips.
                const recent = phase === "announced" ? rows.filter(({ version }) => version.epoch === current) : []
                for (const { key } of recent) yield* migrator.mirror(key, current)
                return rows
              }),
            ),

          // Rows are taken in the epoch in which they were sent, and in no other.
          take: Effect.fnUntraced(function* ({ epoch, rows }) {
            yield* isThis(epoch)
            const request = `rows in ${epoch}: ${rows.map(({ key, row }) => `${key} ${format(row.version)}`).join(", ")}`
            yield* log.write(request, { _tag: "rows", epoch, rows })
            if (state.result(request)._tag !== "done") return yield* retryLater
          }),
          compare: ({ epoch, held }) => Effect.map(isThis(epoch), () => state.lacks(held)),

          adopt: ({ map }) => Effect.asVoid(log.write(`adopt ${map.epoch} ${map.phase}`, { _tag: "adopt", map })),
          copy: ({ epoch }) => migrator.copy(epoch),
          verify: ({ epoch }) => migrator.verify(epoch),
          drop: ({ epoch }) =>
            Effect.andThen(isThis(epoch), Effect.asVoid(log.write(`drop in ${epoch}`, { _tag: "drop", epoch }))),
          // One more entry of its log for each batch, so whoever leads next goes on where the last one fell.
          convert: Effect.fnUntraced(function* ({ format }) {
            if (state.format >= format && state.behind(format) === 0) return
            yield* log.write(`convert ${state.conversions} to ${format}`, { _tag: "convert", format })
            if (state.behind(format) > 0) return yield* retryLater
          }),
        },
      }
    }
    const peers = nodes.shard.filter((peer) => shardOf(peer) === name)
    return yield* replicated({ id, peers, bootstrap, replaced, ack: "quorum" }, Shard, serviceOn)
  })
