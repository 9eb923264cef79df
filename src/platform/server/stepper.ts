/** The clock and the timers of a node that drives a real server in lockstep. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import * as Scheduler from "effect/Scheduler"
import type { NodeServices, recorder } from "#simulator/kit"
import { type Cause, CurrentCause, epochMillis, Network, type Process, type TimerCallback } from "#simulator/world"

const runTask: TimerCallback = { run: (task) => (task as () => void)() }

const maxWritesShown = 4

/** Lists the first few of some writes for a report, and counts the others. */
export const listWrites = <A>(writes: readonly A[], format: (write: A) => string): string =>
  writes.slice(0, maxWritesShown).map(format).join(", ") +
  (writes.length > maxWritesShown ? ` and ${writes.length - maxWritesShown} more` : "")

export class Stepper {
  readonly record: Effect.Success<typeof recorder>
  readonly #services: Context.Context<NodeServices>
  readonly #process: Process

  constructor(services: Context.Context<NodeServices>, record: Stepper["record"]) {
    this.record = record
    // A write must not be preempted, or the next write could overtake it.
    this.#services = Context.add(services, Scheduler.PreventSchedulerYield, true)
    this.#process = Context.get(services, Scheduler.Scheduler) as Process
  }

  /** The time on the node's clock, in microseconds since 1970. */
  get now(): number {
    const { clock, simulation } = this.#process
    return epochMillis * 1000 + (clock === undefined ? simulation.now : clock.elapsed(simulation.now) + clock.offset)
  }

  get network(): Network["Service"] {
    return Context.get(this.#services, Network)
  }

  /** The cause of the running task. */
  get cause(): Cause {
    return this.#process.simulation.runningCause()
  }

  /** Runs a task under `cause` after some milliseconds on the node's clock. */
  after(millis: number, cause: Cause, task: () => void): void {
    this.#process.setTimer(millis, runTask, () => this.under(cause, task))
  }

  /** Announces that something expires after some milliseconds on the node's clock, so that the search can aim calls at that time. */
  announce(kind: string, millis: number, isPending = () => true): void {
    const { clock, simulation } = this.#process
    simulation.onDeadline?.({
      kind,
      millis,
      at: clock.timeOf(clock.elapsed(simulation.now) + Math.round(millis * 1000), simulation.now),
      isPending,
    })
  }

  /** Names something that is not simulated in the verdict. The client gets an error with `message`, and `instead` is a hint. */
  addGap(name: string, instead: string, message: string): void {
    this.#process.simulation.sandbox.addServerGap({ name, instead, site: "" }, message)
  }

  /** Ends the run without a verdict, because it depends on something that is not simulated. */
  endRun({ name, instead }: { readonly name: string; readonly instead: string }): void {
    const { simulation, node } = this.#process
    simulation.sandbox.escaped(name, instead, "", node)
  }

  /** Runs a task under `cause` now. */
  under(cause: Cause, task: () => void): void {
    const { simulation } = this.#process
    const before = simulation.ambientCause
    simulation.ambientCause = cause
    try {
      task()
    } finally {
      simulation.ambientCause = before
    }
  }

  /**
   * Runs a task after the time that a step of the server takes: up to 1 ms, and up to 20 ms for 1 step in 8. If it runs after only a
   * `share` of that time, it receives the milliseconds that are left.
   */
  soon(cause: Cause, task: (left: number) => void, share = 1): void {
    this.after(0, cause, () => {
      const millis = Math.random() * (Math.random() < 1 / 8 ? 20 : 1)
      this.after(millis * share, cause, () => task(millis * (1 - share)))
    })
  }

  fork(effect: Effect.Effect<unknown, unknown>, cause: Cause): Fiber.Fiber<void> {
    return Effect.runForkWith(Context.add(this.#services, CurrentCause, cause))(Effect.ignore(effect))
  }
}
