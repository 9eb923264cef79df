/**
 * Tracks fibers that failed without being observed. A program observes a failure by waiting for the fiber, or by reading its
 * exit later.
 *
 * This is the only module that uses private fields of Effect's fibers. The public hooks are not enough: a Supervisor does not
 * see `addObserver` (which `FiberSet` and `RpcServer` use) or a join after the fiber has ended, so `FiberDiagnostics` reports
 * both as unjoined defects. properties/kit/failures.test.ts fails if the fields change.
 */
import * as EffectCause from "effect/Cause"
import type * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import type { Simulation } from "#sim"

type AnyFiber = Fiber.Fiber<unknown, unknown>

interface Internals {
  readonly _observers?: readonly ((exit: Exit.Exit<unknown, unknown>) => void)[]
}

/** Whether an observer will receive the fiber's exit. The observer that a scope adds takes no argument, and does not count. */
const isAwaited = (fiber: AnyFiber): boolean =>
  (fiber as unknown as Internals)._observers?.some(({ length }) => length > 0) === true

/**
 * Calls `observed` when a program reads the exit of a fiber that has just ended. The operation that forks a fiber reads the exit
 * once, only to learn whether the fiber is still running, so that read does not count.
 */
const onExitRead = (fiber: AnyFiber, simulation: Simulation, observed: () => void): void => {
  const exit = fiber.pollUnsafe()
  const { events } = simulation
  const forker = Fiber.getCurrent()
  const operation = forker?.currentOpCount
  let reads = 0
  const isFork = () =>
    simulation.events === events && Fiber.getCurrent() === forker && forker?.currentOpCount === operation
  Object.defineProperty(fiber, "_exit", {
    get: () => {
      if (reads++ > 0 || !isFork()) observed()
      return exit
    },
  })
}

export class UnobservedFailures {
  readonly #fibers = new Set<AnyFiber>()

  get areAny(): boolean {
    return this.#fibers.size > 0
  }

  /** Tracks a fiber that has just failed, unless it was interrupted or is awaited. Returns whether it is tracked. */
  add(fiber: AnyFiber, cause: EffectCause.Cause<unknown>, simulation: Simulation): boolean {
    if (EffectCause.hasInterruptsOnly(cause) || isAwaited(fiber)) return false
    this.#fibers.add(fiber)
    onExitRead(fiber, simulation, () => this.#fibers.delete(fiber))
    return true
  }

  has(fiber: AnyFiber): boolean {
    return this.#fibers.has(fiber)
  }

  /** Marks the failure as observed. Returns whether it was unobserved until now. */
  observe(fiber: AnyFiber): boolean {
    return this.#fibers.delete(fiber)
  }
}
