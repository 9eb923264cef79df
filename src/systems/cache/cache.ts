/** A cache that several servers use. What it has it remembers over a restart. */
import * as Effect from "effect/Effect"
import { durable, serve } from "#kit"
import type { NodeSelf } from "./design.ts"
import { Cache } from "./protocol.ts"
import { nothing, rowsInMemory, Snapshot } from "./rows.ts"

/** Between two snapshots, in milliseconds. */
const saveEvery = 500

export const cacheServer = ({ design: { fill, update, restart }, parameters }: NodeSelf) =>
  serve(
    Cache,
    Effect.gen(function* () {
      const follows = update === "change-feed" || update === "write-through"
      // Whoever does not hear of changes has to begin anew.
      const saved = follows && restart !== "empty" ? yield* durable("/snapshot", Snapshot, nothing) : undefined
      const { at, entries } = saved?.value ?? nothing
      const rows = yield* rowsInMemory({
        follows,
        compares: fill === "versioned",
        ttl: update === "ttl" ? parameters.ttl : Number.POSITIVE_INFINITY,
        // Nothing is newer than the newest: what has changed until now is not told.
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
