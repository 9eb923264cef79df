/**
 * Tracks fibers that failed without being observed. A program observes a failure by waiting for the fiber, or by reading its
 * exit later. It also observes a defect that the dying fiber forwards, for example through a Deferred or a queue, once another
 * fiber raises it.
 *
 * This is the only module that uses private fields of Effect's fibers and exits. The public hooks are not enough: a Supervisor
 * does not see `addObserver` (which `FiberSet` and `RpcServer` use), a join after the fiber has ended, or the exit with which a
 * fiber is resumed. properties/simulator/kit/define/failures.test.ts fails if the fields change.
 */
import * as EffectCause from "effect/Cause"
import * as Context from "effect/Context"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import type { Simulation } from "#simulator/kernel"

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

/** The tracker of the world in which a fiber runs. It is undefined outside a simulation. */
export const CurrentUnobservedFailures = Context.Reference<UnobservedFailures | undefined>(
  "snowglobe/CurrentUnobservedFailures",
  { defaultValue: () => undefined },
)

// A fiber raises a failure by evaluating a failed Exit. The hook is on the prototype of failed exits, because a finalizer can
// resume the receiving fiber before the dying fiber ends, when its exit is not yet known. Successful steps do not pass through it.
const evaluateKey = "~effect/Effect/evaluate"
const failurePrototype = Object.getPrototypeOf(Exit.die(undefined))
const evaluateFailure = failurePrototype[evaluateKey]
failurePrototype[evaluateKey] = function (this: Exit.Failure<unknown, unknown>, fiber: AnyFiber): unknown {
  for (const reason of this.cause.reasons) {
    if (reason._tag === "Die") fiber.getRef(CurrentUnobservedFailures)?.raised(fiber, reason)
  }
  return evaluateFailure.call(this, fiber)
}

export class UnobservedFailures {
  readonly #fibers = new Map<AnyFiber, EffectCause.Cause<unknown>>()
  /** The fibers that raised each defect, in order. The key is the defect, because Effect copies a reason to annotate it. */
  readonly #raises = new Map<unknown, { readonly fiber: AnyFiber; readonly reason: EffectCause.Die }[]>()

  get hasAny(): boolean {
    return this.#fibers.size > 0
  }

  /** Tracks a fiber that has just failed, unless it was interrupted or is awaited. Returns whether it is tracked. */
  add(fiber: AnyFiber, cause: EffectCause.Cause<unknown>, simulation: Simulation): boolean {
    if (EffectCause.hasInterruptsOnly(cause) || isAwaited(fiber)) return false
    this.#fibers.set(fiber, cause)
    onExitRead(fiber, simulation, () => this.#fibers.delete(fiber))
    return true
  }

  /** Records that a fiber raises a defect, which it may still handle. */
  raised(fiber: AnyFiber, reason: EffectCause.Die): void {
    const raises = this.#raises.get(reason.defect)
    if (raises === undefined) this.#raises.set(reason.defect, [{ fiber, reason }])
    else raises.push({ fiber, reason })
  }

  /** Whether the fiber's failure is still unobserved. */
  has(fiber: AnyFiber): boolean {
    const cause = this.#fibers.get(fiber)
    if (cause === undefined) return false
    const defects = cause.reasons.filter(EffectCause.isDieReason)
    return defects.length === 0 || !defects.every((reason) => this.#isForwarded(fiber, reason))
  }

  /** Marks the failure as observed. Returns whether it was unobserved until now. */
  observe(fiber: AnyFiber): boolean {
    const wasUnobserved = this.has(fiber)
    this.#fibers.delete(fiber)
    return wasUnobserved
  }

  /**
   * Whether another fiber raised the same reason object after `source` did, and has not itself failed unobserved. Fibers that
   * run one shared `Effect.die(...)` value also share its reason, so one that handles it later hides the defect of `source`.
   */
  #isForwarded(source: AnyFiber, reason: EffectCause.Die): boolean {
    const raises = this.#raises.get(reason.defect) ?? []
    const first = raises.findIndex(({ fiber }) => fiber === source)
    return first >= 0 && raises.slice(first).some((later) => later.reason === reason && !this.#fibers.has(later.fiber))
  }
}
