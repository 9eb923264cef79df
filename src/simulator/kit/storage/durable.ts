/** A single value that survives power loss. */

import * as Effect from "effect/Effect"
import type * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import type { Mutable } from "effect/Types"
import { Is } from "#simulator/world"
import { nameOf, type StateFact, stateEmitter } from "../display/node-state.ts"
import { wireCodecOf } from "../rpc/codecs.ts"
import { openJournal } from "./journal.ts"
import { type Storage, storage } from "./stored-events.ts"

/** A durable value, opened with `durable`. */
export interface Durable<A> {
  /** The current value. */
  readonly value: A
  /** Replaces the value, which is durable on return. With `sync: false`, it changes only in memory. */
  readonly set: (value: A, options?: { readonly sync?: boolean }) => Effect.Effect<void>
  /** Updates the value atomically and returns the new value, which is durable on return. */
  readonly update: (change: (value: A) => A) => Effect.Effect<A>
}

const guardMethods = Is.methods<Durable<unknown>>({
  set: { value: Is.any, "options?": Is.struct({ sync: Is.boolean }) },
  update: { change: Is.callback },
})

/**
 * Stores one value at `path`. It is a copy of `initial` until the first write. A write to a full disk is retried forever.
 * A failed sync is a defect, and so is a value that does not match the Schema.
 *
 * @example
 * const epoch = yield* Storage.durable("/epoch", Schema.Int, 0)
 * yield* epoch.update((n) => n + 1)
 */
export const durable = Is.guard("durable", { path: Is.string, schema: Is.schema, initial: Is.any })(
  <A>(path: string, schema: Schema.Codec<A, unknown>, initial: A): Storage<Durable<A>, string, A> => {
    const first = wireCodecOf(schema, `what is written to ${path}`).out(initial)
    return storage(path, schema, (wire) =>
      Effect.gen(function* () {
        const log = yield* openJournal<unknown>(path)
        const listener = yield* stateEmitter
        const lock = yield* Semaphore.make(1)
        const name = nameOf(path)
        const emit = (value: unknown, more: Pick<StateFact, "durable" | "isAtRisk">) =>
          listener({ name, of: "value", things: [[name, value]], ...more })
        const [last] = log.restored.slice(-1)
        const restored = wire.in(last === undefined ? first : last) as A
        emit(wire.out(restored), last === undefined ? {} : { durable: "found" })

        const update = (change: (value: A) => A) =>
          lock.withPermit(
            Effect.suspend(() => {
              const next = change(cell.value)
              const plain = wire.out(next)
              return log.write([plain], () => {
                cell.value = next
                emit(plain, { durable: "written" })
                return next
              })
            }),
          )
        // `value` is not a getter, because V8 stores getters in the old generation, where this one would keep the finished run alive.
        const cell: Mutable<Durable<A>> = {
          value: restored,
          update,
          set: (next, options) =>
            options?.sync !== false
              ? Effect.asVoid(update(() => next))
              : Effect.sync(() => {
                  cell.value = next
                  emit(wire.out(next), { isAtRisk: true })
                }),
        }
        return guardMethods(cell)
      }),
    )
  },
)
