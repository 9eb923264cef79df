/** One value that survives a loss of power. */
import * as Effect from "effect/Effect"
import type * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { type StateFact, stateEmitter, nameOf } from "../view/state.ts"
import { openJournal } from "./journal.ts"
import { type Storage, storage } from "./stored.ts"

export interface Durable<A> {
  /** What it holds. */
  readonly value: A
  /** Durable on return. Without `sync` it stays in memory until the next one that is synced. */
  readonly set: (value: A, options?: { readonly sync?: boolean }) => Effect.Effect<void>
  /** Changes it, one update after the other, and returns the new value. Durable on return. */
  readonly update: (change: (value: A) => A) => Effect.Effect<A>
}

/** One value in a file of its own; `initial` until one is written. */
export const durable = <A>(
  path: string,
  schema: Schema.Codec<A, unknown>,
  initial: A,
): Storage<Durable<A>, string, A> =>
  storage(path, schema, (wire) =>
    Effect.gen(function* () {
      const log = yield* openJournal<unknown>(path)
      const listener = yield* stateEmitter
      const one = yield* Semaphore.make(1)
      const name = nameOf(path)
      const tell = (thing: unknown, more: Pick<StateFact, "durable" | "isAtRisk">) =>
        listener({ name, of: "value", things: [[name, thing]], ...more })
      const [last] = log.restored.slice(-1)
      let value = last === undefined ? initial : (wire.in(last) as A)
      tell(wire.out(value), last === undefined ? {} : { durable: "found" })

      const update = (change: (value: A) => A) =>
        one.withPermit(
          Effect.suspend(() => {
            const next = change(value)
            const plain = wire.out(next)
            return Effect.map(log.write(plain), () => {
              value = next
              tell(plain, { durable: "written" })
              return next
            })
          }),
        )
      return {
        get value() {
          return value
        },
        update,
        set: (next, { sync = true } = {}) =>
          sync
            ? Effect.asVoid(update(() => next))
            : Effect.sync(() => {
                value = next
                tell(wire.out(next), { isAtRisk: true })
              }),
      }
    }),
  )
