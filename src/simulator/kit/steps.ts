/**
 * Steps, for writing a protocol as its paper does: on each message or timer, a node updates its state, syncs the changes to disk,
 * and only then sends its messages.
 */

import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import { Is } from "#simulator/world"
import type { NodeServices } from "./define/system.ts"
import { type Fact, record } from "./invariants/facts.ts"
import { notify } from "./rpc/client.ts"
import type { Durable } from "./storage/durable.ts"
import type { Journal } from "./storage/journal.ts"

/** A `Storage.durable` value that steps change. `set` takes effect in memory at once, and on disk before the step ends. */
export interface StepValue<A> {
  readonly value: A
  readonly set: (value: A) => void
}

/** A `Storage.journal` that steps change. Changes take effect in memory at once, and on disk before the step ends. */
export interface StepLog<A> {
  /** All entries, including those that were recovered at startup. */
  readonly entries: readonly A[]
  readonly append: (...entries: readonly A[]) => void
  /** Keeps the first `length` entries, and deletes the rest. */
  readonly truncate: (length: number) => void
}

/** Sends one-way messages from a step, as in `send("server2").vote({ term })`. They leave after the step's sync. */
export type StepSender<R extends Rpc.Any> = (to: string) => {
  readonly [Request in R as Request["_tag"]]: (payload: Rpc.PayloadConstructor<Request>) => void
}

/** The steps of one node, created with `makeSteps`. A write, a message, `record` or `after` outside a step is a defect. */
export interface Steps {
  /**
   * Runs `change` as one step, and returns its result once the step has ended. The step writes its changes to disk, file by file in
   * the order of their first change, and then sends its messages. No other step runs in between. `change` is synchronous:
   * it is a defect if it returns an Effect or a promise. To pass an Effect to the caller, return it in a field of an object.
   * If it throws, this step and all later ones die with that error.
   */
  readonly run: <A>(change: () => A) => Effect.Effect<A, never, NodeServices>
  /** Opens a `Storage.durable` value for use in steps. */
  readonly value: <A, R>(file: Effect.Effect<Durable<A>, never, R>) => Effect.Effect<StepValue<A>, never, R>
  /** Opens a `Storage.journal` for use in steps. */
  readonly log: <A, R>(file: Effect.Effect<Journal<A>, never, R>) => Effect.Effect<StepLog<A>, never, R>
  /** Returns a function that sends the requests of a group as one-way messages. */
  readonly sender: <R extends Rpc.Any>(group: RpcGroup.RpcGroup<R>) => StepSender<R>
  /** Records a fact after the current step's sync, with the values that its fields have now. */
  readonly record: <F extends Fact>(fact: F, fields: Omit<F["Type"], "_tag">) => void
  /** Runs `change` as a new step, `delay` after the current step ends. A plain number is in milliseconds. */
  readonly after: (delay: Duration.Input, change: () => void) => void
  /** Runs `change` as a step after each `delay`, until the node stops. An Effect computes a new delay each time. */
  readonly every: (
    delay: Duration.Input | Effect.Effect<Duration.Input>,
    change: () => void,
  ) => Effect.Effect<void, never, NodeServices>
  /** Waits until `condition` is true. It is tested between steps, so it sees only state that is on disk. */
  readonly until: (condition: () => boolean) => Effect.Effect<void>
}

type Action = Effect.Effect<unknown, never, NodeServices>

interface Waiter {
  readonly condition: () => boolean
  readonly resume: (result: Effect.Effect<void>) => void
}

/** Checks the results of a callback. By then the user's code has left the stack, so the error gets the stack of this call. */
const returning = <A>(shape: Is.Shape, callback: () => A, what: string): (() => A) => {
  const origin = Error.stackTraceLimit > 0 ? new Error() : undefined
  return () => {
    const result = callback()
    if (shape.test(result)) return result
    const error = new Error(Is.mismatch(shape, result, what))
    throw Object.assign(error, { stack: origin?.stack?.replace(/^.*/, () => `${error}`) })
  }
}

const guardSteps = Is.methods<Steps>({
  run: { change: Is.callback },
  value: { file: Is.effect },
  log: { file: Is.effect },
  sender: { group: Is.group },
  after: { delay: Is.duration, change: Is.callback },
  every: { delay: Is.either(Is.effect, Is.duration), change: Is.callback },
  until: { condition: Is.callback },
})
const guardValue = Is.methods<StepValue<unknown>>({ set: { value: Is.any } })

class NodeSteps implements Steps {
  readonly #scope: Scope.Scope
  readonly #lock = Semaphore.makeUnsafe(1)
  #phase: "idle" | "changing" | "syncing" = "idle"
  /** The defect of a step that has thrown. Its changes are only in memory, so no other step may follow. */
  #defect: Effect.Effect<never> | undefined
  /** The files that the current step has changed, each as the Effect that writes its changes. */
  readonly #writes = new Set<Action>()
  #outbox: Action[] = []
  readonly #waiters = new Set<Waiter>()

  constructor(scope: Scope.Scope) {
    this.#scope = scope
  }

  readonly run: Steps["run"] = (change) => this.#run(returning(Is.finished, change, "the result of a step"))

  readonly #run: Steps["run"] = (change) =>
    this.#lock.withPermit(
      Effect.suspend(() => {
        if (this.#defect !== undefined) return this.#defect
        const result = this.#apply(change)
        const actions = [...this.#writes, ...this.#outbox]
        this.#writes.clear()
        this.#outbox = []
        const end = () => {
          this.#phase = "idle"
          this.#wake()
          return result
        }
        if (actions.length === 0) return Effect.succeed(end())
        // An interrupted step would leave changes in memory that later steps take for durable.
        return Effect.uninterruptible(Effect.map(Effect.all(actions, { discard: true }), end))
      }),
    )

  #apply<A>(change: () => A): A {
    this.#phase = "changing"
    try {
      return change()
    } catch (error) {
      this.#defect = Effect.die(error)
      throw error
    } finally {
      this.#phase = "syncing"
    }
  }

  readonly value: Steps["value"] = (file) =>
    Effect.map(file, (durable) => {
      const write = Effect.suspend(() => durable.set(cell.value))
      const cell = {
        value: durable.value,
        set: (value: typeof durable.value) => {
          this.#expectStep("set")
          cell.value = value
          this.#writes.add(write)
        },
      }
      return guardValue(cell)
    })

  readonly log: Steps["log"] = (file) =>
    Effect.map(file, (journal) => {
      const entries = [...journal.restored]
      /** The number of entries on disk, and how many of them the current step keeps. */
      let onDisk = entries.length
      let kept = onDisk
      const write = Effect.gen(function* () {
        if (kept < onDisk) yield* journal.truncate(kept)
        if (kept < entries.length) yield* journal.append(...entries.slice(kept))
        onDisk = entries.length
        kept = onDisk
      })
      return {
        entries,
        append: (...added) => {
          this.#expectStep("append")
          entries.push(...added)
          if (added.length > 0) this.#writes.add(write)
        },
        truncate: (length) => {
          this.#expectStep("truncate")
          if (length >= entries.length) return
          entries.length = length
          kept = Math.min(kept, length)
          this.#writes.add(write)
        },
      }
    })

  readonly sender = <R extends Rpc.Any>(group: RpcGroup.RpcGroup<R>): StepSender<R> => {
    const known = new Map<string, unknown>()
    const senderTo = (node: string) =>
      Object.fromEntries(
        Object.entries<(payload: never) => Action>(notify(group, node)).map(([tag, send]) => [
          tag,
          (payload: never) => this.#afterSync(tag, send(payload)),
        ]),
      )
    return (to) => {
      if (!known.has(to)) known.set(to, senderTo(to))
      return known.get(to) as ReturnType<StepSender<R>>
    }
  }

  readonly record: Steps["record"] = (fact, fields) => this.#afterSync("record", record(fact, fields))

  readonly after: Steps["after"] = (delay, change) =>
    this.#afterSync("after", Effect.forkIn(Effect.delay(this.run(change), delay), this.#scope))

  readonly every: Steps["every"] = (delay, change) => {
    const sleep = Effect.isEffect(delay) ? Effect.flatMap(delay, Effect.sleep) : Effect.sleep(delay)
    return Effect.asVoid(Effect.forkIn(Effect.forever(Effect.andThen(sleep, this.run(change))), this.#scope))
  }

  readonly until: Steps["until"] = (condition) =>
    this.#until(returning(Is.boolean, condition, "the condition of `until`"))

  readonly #until: Steps["until"] = (condition) =>
    Effect.callback((resume) => {
      if (this.#defect !== undefined) return resume(this.#defect)
      if (this.#phase === "idle" && condition()) return resume(Effect.void)
      const waiter = { condition, resume }
      this.#waiters.add(waiter)
      return Effect.sync(() => this.#waiters.delete(waiter))
    })

  #wake(): void {
    for (const waiter of this.#waiters) {
      if (!waiter.condition()) continue
      this.#waiters.delete(waiter)
      waiter.resume(Effect.void)
    }
  }

  #afterSync(name: string, action: Action): void {
    this.#expectStep(name)
    this.#outbox.push(action)
  }

  #expectStep(name: string): void {
    if (this.#phase !== "changing") throw new Error(`"${name}" was called outside a step: call it inside steps.run`)
  }
}

/**
 * Creates the `Steps` of a node. A step is a plain function that updates the node's state. Its changes are synced to disk before
 * its messages are sent, and it excludes all other steps, whether a message or a timer starts them.
 *
 * @example
 * const steps = yield* makeSteps
 * const term = yield* steps.value(Storage.durable("/term", Schema.Int, 0))
 * const send = steps.sender(Peer)
 * yield* steps.every("1 second", () => {
 *   term.set(term.value + 1)
 *   send("server2").requestVote({ term: term.value })
 * })
 */
export const makeSteps: Effect.Effect<Steps, never, Scope.Scope> = Effect.map(Effect.scope, (scope) =>
  guardSteps(new NodeSteps(scope)),
)
