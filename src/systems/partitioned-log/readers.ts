/** The consumers, and the database that stores their effects. */
import * as Effect from "effect/Effect"
import { client, serve } from "#kit"
import type { Place } from "./design.ts"
import { type Batch, Broker, Database, Effects, Fenced } from "./protocol.ts"

/** The consumer's timeout, in milliseconds. It is slightly longer than the broker's long poll. */
const timeout = 700

/**
 * A consumer. It fetches a batch, makes its effects durable, and then commits the offset. The next owner of the
 * partition resumes at the last commit, so it repeats uncommitted entries in the same order.
 */
export const reader = ({ nodes, design, parameters }: Place) => {
  const broker = client(Broker, nodes.broker, { timeout })
  const database = client(Database, nodes.database[0], { timeout: 400, deadline: "1 hour" })

  const read = Effect.fnUntraced(function* ({ partition, offset, entries }: Batch, generation: number) {
    for (const [nth, entry] of entries.entries()) {
      yield* Effect.sleep(parameters.work)
      yield* database.write({ entry, partition, offset: offset + nth, generation })
    }
  })
  /** Joins the group and consumes until the next rebalance or error. */
  const join = Effect.fnUntraced(function* () {
    const generation = yield* broker.join()
    for (;;) {
      const batch = yield* broker.fetch({ generation })
      if (batch === null) continue
      const { partition, offset, entries } = batch
      const commit = broker.commit({ generation, partition, offset: offset + entries.length })
      if (design.offsets === "before-effect") yield* commit
      yield* read(batch, generation)
      if (design.offsets === "after-effect") yield* commit
    }
  })
  return Effect.forkScoped(Effect.forever(Effect.ignore(Effect.suspend(join))))
}

/** The database. It stores an effect at most once per generation, and can fence off older generations. */
export const database = ({ design, parameters }: Place) =>
  serve(
    Database,
    Effect.map(Effects, (effects) => {
      const done = new Set<string>()
      /** The latest generation that has written in a partition. */
      const latest = new Map<number, number>()
      const processed: string[][] = Array.from({ length: parameters.partitions }, () => [])
      const know = ({ entry, partition, offset, generation }: (typeof effects.restored)[number]) => {
        processed[partition]?.push(entry)
        done.add(`${partition}/${offset} ${generation}`)
        latest.set(partition, Math.max(latest.get(partition) ?? 0, generation))
      }
      for (const effect of effects.restored) know(effect)
      return {
        processed: ({ partition }) => Effect.succeed([...(processed[partition] ?? [])]),
        write: (effect) => {
          const { partition, offset, generation } = effect
          if (done.has(`${partition}/${offset} ${generation}`)) return Effect.void
          const isLate = generation < (latest.get(partition) ?? 0)
          if (isLate && design.fence === "generation") return Effect.fail(new Fenced())
          return Effect.map(effects.append(effect), () => know(effect))
        },
      }
    }),
    { concurrency: 1 },
  )
