/** A minimal node for kernel tests: a process with a clock and randomness, but no network or disk. */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import * as Random from "effect/Random"
import * as Scheduler from "effect/Scheduler"
import {
  Cause,
  CurrentCause,
  HardwareClock,
  hashText,
  NodeClock,
  NodeRandom,
  Process,
  type SchedulingPolicy,
  type Simulation,
} from "#simulator/kernel"

export interface TestNode {
  readonly process: Process
  readonly hardware: HardwareClock
  /** Starts a program under a new cause with the given name. */
  readonly run: <A, E>(program: Effect.Effect<A, E>, cause?: string) => Fiber.Fiber<A, E>
}

export const testNode = (
  simulation: Simulation,
  name = "n1",
  policy: SchedulingPolicy = "fifo",
  node = 0,
): TestNode => {
  const hardware = new HardwareClock()
  const process = new Process(simulation, node, hashText(name), policy, hardware)
  const context = Context.makeUnsafe<never>(
    new Map<string, unknown>([
      [Scheduler.Scheduler.key, process],
      [Clock.Clock.key, new NodeClock(process)],
      [Random.Random.key, new NodeRandom(simulation, hashText(name))],
    ]),
  )
  return {
    process,
    hardware,
    run: (program, cause = "program") => {
      const own = Context.add(context, CurrentCause, new Cause(hashText(cause), -1))
      return simulation.sandbox.enter(() => simulation.runAs(process, () => Effect.runForkWith(own)(program)))
    },
  }
}

/** An event budget that none of the test programs reaches. */
export const eventBudget = 1_000_000
