/** A test harness with a service on one simulated node and its client on another. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type { Machine } from "#kit"
import type { Fault, World } from "#world"
import { eventBudget, second, testWorld } from "../world/test-world.ts"

/** Runs for 60 s of simulated time, and returns the client's result, if it finished, and the world. */
export const simulated = <A, E>(
  service: Layer.Layer<never, unknown, Machine>,
  client: Effect.Effect<A, E, Machine>,
  faults: readonly Fault[] = [],
): { readonly answer: A | undefined; readonly world: World } => {
  let answer: A | undefined
  const answered = Effect.tap(client, (got) =>
    Effect.sync(() => {
      answer = got
    }),
  )
  const world = testWorld(
    { server: () => Layer.launch(Layer.fresh(service)), client: () => Effect.andThen(answered, Effect.never) },
    { faults, calmAt: 50 * second },
  )
  world.advance(60 * second, eventBudget)
  return { answer, world }
}
