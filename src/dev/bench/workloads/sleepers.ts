/** W1: ten fibers, each sleeping 1 to 7 virtual milliseconds in a loop. An operation is a wake-up. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import { named, type World } from "#world"
import { claim, type Workload } from "../measure.ts"
import { Countdown, worldOf } from "./uniform-world.ts"

const sleepers = Array.from({ length: 10 }, (_, nth) => nth)
const least = 1
const most = 7
export const restOf = (round: number): number => least + (round % most)

export const sleepersHere: Workload = {
  name: "W1 sleepers",
  play: (wakes) => {
    const countdown = new Countdown()
    const sleeper = Effect.fnUntraced(function* (nth: number) {
      for (let round = nth; ; round++) {
        yield* Effect.sleep(restOf(round))
        countdown.count(world)
      }
    })
    const program = Effect.forEach(sleepers, (nth) => named(`sleeper ${nth}`, sleeper(nth)), {
      concurrency: "unbounded",
      discard: true,
    })
    const world: World = worldOf(["n1"], () => program)
    world.boot()
    return countdown.play(world, wakes)
  },
}

/** How many wake-ups each sleeper takes on, where nobody can stop the clock in between. */
const shareOf = (wakes: number): number => Math.ceil(wakes / sleepers.length)

export const sleepersOnTestClock: Workload = {
  name: "W1 on TestClock",
  play: async (wakes) => {
    const share = shareOf(wakes)
    let seen = 0
    const sleeper = Effect.fnUntraced(function* (nth: number) {
      for (let round = 0; round < share; round++) {
        yield* Effect.sleep(restOf(nth + round))
        seen++
      }
    })
    const program = Effect.gen(function* () {
      const fibers = yield* Effect.forEach(sleepers, (nth) => Effect.forkChild(sleeper(nth)))
      yield* TestClock.adjust(share * most)
      yield* Fiber.joinAll(fibers)
    })
    await Effect.runPromise(Effect.provide(program, TestClock.layer()))
    claim("wake-ups on TestClock", seen, share * sleepers.length)
    return seen
  },
}
