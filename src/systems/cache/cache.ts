/** A cache node that several web servers share. It can restore its entries from a snapshot after a restart. */
import * as Effect from "effect/Effect"
import { durable, serve } from "#kit"
import type { NodeSelf } from "./design.ts"
import { Cache } from "./protocol.ts"
import { nothing, rowsInMemory, Snapshot } from "./rows.ts"

/** The interval between snapshots, in milliseconds. */
const saveEvery = 500

export const cacheServer = ({ design: { fill, update, restart }, parameters }: NodeSelf) =>
  serve(
    Cache,
    Effect.gen(function* () {
      const follows = update === "change-feed" || update === "write-through"
      // A cache without the change feed cannot update a snapshot, so it restarts empty.
      const saved = follows && restart !== "empty" ? yield* durable("/snapshot", Snapshot, nothing) : undefined
      const { at, entries } = saved?.value ?? nothing
      const rows = yield* rowsInMemory({
        follows,
        compares: fill === "versioned",
        ttl: update === "ttl" ? parameters.ttl : Number.POSITIVE_INFINITY,
        // With `snapshot-only`, resume from the highest possible version, so that changes since the snapshot are
        // skipped.
        from: { at: restart === "snapshot-only" ? Number.MAX_SAFE_INTEGER : at, entries },
      })
      if (saved !== undefined) {
        const save = Effect.suspend(() => {
          const snapshot = rows.snapshot()
          return snapshot === undefined ? Effect.void : saved.set(snapshot)
        })
        yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(saveEvery), save)))
      }
      return {
        get: ({ key }) => Effect.sync(() => rows.get(key)),
        set: ({ key, row }) => Effect.sync(() => rows.set(key, row)),
        delete: ({ key, version }) => Effect.sync(() => rows.forget(key, version)),
      }
    }),
  )
