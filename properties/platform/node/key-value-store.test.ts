/** Effect's file store runs unmodified on a simulated disk. It never syncs, so a crash loses its writes. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Path from "effect/Path"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import { expect, it } from "vitest"
import { eventBudget, fault, second, testWorld } from "../../simulator/world/test-world.ts"

it.each([
  ["kept", ["1", undefined, 1]],
  ["lost", [undefined, undefined, 0]],
] as const)("the file store after a crash in which unsynced writes are %s", (mode, after) => {
  const found: unknown[] = []
  const program = Effect.gen(function* () {
    const store = yield* KeyValueStore.KeyValueStore
    found.push([yield* store.get("a"), yield* store.get("b"), yield* store.size])
    yield* store.set("a", "1")
    yield* store.set("b", "2")
    yield* store.remove("b")
    return yield* Effect.never
  }).pipe(Effect.provide(KeyValueStore.layerFileSystem("/data").pipe(Layer.provide(Path.layer))))
  testWorld({ server: () => program }, { faults: [fault("bounce", "server", second, { mode })] }).advance(
    2 * second,
    eventBudget,
  )
  expect(found).toEqual([[undefined, undefined, 0], after])
})
