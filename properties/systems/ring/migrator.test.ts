/** A shard's handover: the verification before the map flips finds and repairs the rows that the copy missed. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import { expect, it } from "vitest"
import { everyKey } from "../../../src/systems/ring/keys.ts"
import { firstMap, placementOf } from "../../../src/systems/ring/map.ts"
import { KeyMigrator } from "../../../src/systems/ring/migrator.ts"
import { ShardState } from "../../../src/systems/ring/state.ts"
import { among, askedOf, placeOf } from "./asked.ts"

it("is not done while the new owner lacks rows, and sends the missing rows", async () => {
  const nothing = () => {}
  const place = placeOf({}, { shards: 1, spare: 1, pace: 0 })
  const watcher = { adopted: nothing, holds: nothing, dropped: nothing, migrated: nothing }
  const state = new ShardState("s1", place, watcher)
  const [one = "", other = ""] = everyKey.filter((key) => placementOf("ring", 2).owner(key) === "s2")
  const map = { ...firstMap({ shards: 1 }), epoch: 2, phase: "announced", other: { shards: 2, routes: {} } } as const
  state.apply({ _tag: "adopt", map }, "adopt")
  for (const key of [one, other]) {
    state.apply({ _tag: "update", key, epoch: 2, source: "c1", nth: 1, change: { _tag: "put", text: key } }, key)
  }
  const { asked, network } = askedOf("s1")
  const migrator = new KeyMigrator(place, state, nothing)
  const last = () => asked.at(-1)
  const lookAgain = (lacks: readonly string[]) =>
    Effect.gen(function* () {
      const looking = yield* Effect.forkChild(Effect.isSuccess(migrator.verify(2)), { startImmediately: true })
      expect(last()?.message).toMatchObject({ _tag: "compare", payload: { held: [{ key: one }, { key: other }] } })
      last()?.answer(lacks)
      yield* TestClock.adjust(1)
      if (lacks.length > 0) {
        const message = { _tag: "take", payload: { epoch: 2, rows: [{ key: other }] } }
        expect(last()).toMatchObject({ to: "s2", message })
        last()?.answer("ok")
      }
      return yield* Fiber.join(looking)
    })
  expect(await among(network, Effect.all([lookAgain([other]), lookAgain([])]))).toEqual([false, true])
})
