/** How a node answers: an `RpcGroup`, each request by a function. */
import type * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { type Handler as ByHand, CallTimeout, Network } from "#world"
import { expectEffect, handlerOf, undeclaredError } from "../define/errors.ts"
import type { Machine } from "../define/system.ts"
import { failedWith, type RequestMessage, type RpcCodecs, rpcCodecsOf } from "./wire.ts"

/** Who asks, and for whom. */
export interface Asker {
  /** The id of the node or client that sent the request. */
  readonly from: string
  /**
   * The id of the client's operation that it is about, however many nodes lie between; empty for what a node does by
   * itself. It stays the same however often the operation is tried.
   */
  readonly id: string
}

/**
 * What a node answers, request by request. One that arrives twice is handled twice. Where an answer depends on one that did not
 * come (`CallTimeout`), none is given.
 */
export type Handlers<R extends Rpc.Any> = {
  readonly [Request in R as Request["_tag"]]: (
    payload: Rpc.Payload<Request>,
    asker: Asker,
  ) => Effect.Effect<Rpc.Success<Request>, Rpc.Error<Request> | CallTimeout, Machine>
}

type Handler = (payload: unknown, asker: Asker) => Effect.Effect<unknown, unknown, Machine>

/** Lets so many requests be handled at a time; the others wait in the order in which they came. */
class Gate {
  #free: number
  readonly #waiting: (() => void)[] = []

  constructor(permits: number) {
    this.#free = permits
  }

  /** Begins with a request as soon as it may. */
  enter(begin: () => Effect.Effect<unknown, unknown, Machine>): Effect.Effect<unknown, unknown, Machine> {
    if (this.#free > 0) {
      this.#free--
      return begin()
    }
    return Effect.callback((resume) => {
      this.#waiting.push(() => resume(Effect.suspend(begin)))
    })
  }

  leave(): void {
    const next = this.#waiting.shift()
    if (next === undefined) this.#free++
    else next()
  }
}

interface Route {
  readonly wires: RpcCodecs
  readonly handler: Handler
  readonly gate: Gate | undefined
  readonly refuses: () => unknown
}

const errorIn = (cause: Cause.Cause<unknown>) => cause.reasons.find((reason) => reason._tag === "Fail")

/** Turns how a handler ended into what is sent back. */
const responseOf = (
  tag: string,
  { success, error, fails }: RpcCodecs,
  ended: Exit.Exit<unknown, unknown>,
): Exit.Exit<unknown> => {
  if (Exit.isSuccess(ended)) return Exit.succeed(success.out(ended.value))
  const failed = errorIn(ended.cause)
  if (failed === undefined) return ended as Exit.Exit<never>
  if (failed.error instanceof CallTimeout) return Exit.void
  if (!fails) return Exit.die(undeclaredError(tag, failed.error))
  return Exit.succeed(failedWith(error.out(failed.error)))
}

const others = "*"

/** What a node answers: all groups that it serves, and what it handles by hand. */
class Routes {
  readonly #routes = new Map<string, Route>()
  /** What is handled by hand, by its tag; `others` is whatever else there is. */
  readonly byHand = new Map<string, ByHand>()

  #byHand(tag: string): ByHand | undefined {
    return this.byHand.get(tag) ?? this.byHand.get(others)
  }

  add(
    wires: ReadonlyMap<string, RpcCodecs>,
    handlers: Readonly<Record<string, Handler>>,
    how: Pick<Route, "gate" | "refuses">,
  ): void {
    for (const [tag, each] of wires) this.#routes.set(tag, { wires: each, handler: handlerOf(handlers, tag), ...how })
  }

  readonly handle = (message: unknown, from: string, id: string): Effect.Effect<unknown, unknown, Machine> => {
    const { _tag: tag, payload } = message as RequestMessage
    const route = this.#routes.get(tag)
    if (route === undefined) {
      const byHand = this.#byHand(tag)
      if (byHand !== undefined) return byHand(message, from, id)
      const served = [...this.#routes.keys()].join(", ")
      const hint = served === "" ? "this node serves nothing; give it serve(group, handlers)" : `only ${served}`
      return Effect.logWarning(`nobody serves "${tag}" here: ${hint}`)
    }
    const { gate, handler, refuses, wires } = route
    const begin = () => {
      const error = refuses()
      if (error !== undefined) return Exit.fail(error)
      return expectEffect(handler(wires.payload.in(payload), { from, id }), tag)
    }
    return gate === undefined ? begin() : gate.enter(begin)
  }

  readonly conclude = (ended: Exit.Exit<unknown, unknown>, message: unknown): Exit.Exit<unknown> => {
    const { _tag: tag } = message as RequestMessage
    const route = this.#routes.get(tag)
    if (route === undefined) return this.#byHand(tag) === undefined ? Exit.void : (ended as Exit.Exit<unknown>)
    route.gate?.leave()
    try {
      return responseOf(tag, route.wires, ended)
    } catch (error) {
      return Exit.die(error)
    }
  }
}

/** Changes what a node answers, which begins to serve with the first change. */
const updateRoutes = (network: Network["Service"], change: (routes: Routes) => void): Effect.Effect<void> => {
  const before = network.memory.get(Routes) as Routes | undefined
  const routes = before ?? new Routes()
  change(routes)
  if (before !== undefined) return Effect.void
  network.memory.set(Routes, routes)
  return network.serve(routes.handle, routes.conclude)
}

/** Handles by hand from now on what no group has that this node serves: messages of these tags, or all others. */
export const serveOthers = (handler: ByHand, tags: readonly string[] = [others]): Effect.Effect<void, never, Network> =>
  Effect.flatMap(Network, (network) =>
    updateRoutes(network, (routes) => {
      for (const tag of tags) routes.byHand.set(tag, handler)
    }),
  )

export interface ServeOptions {
  /** How many requests are handled at a time; the others wait. Without it, all at once. */
  readonly concurrency?: number | "unbounded"
  /** The typed error with which every request is answered while there is one; a node that does not lead says who does. */
  readonly refuses?: () => unknown
}

/**
 * Answers the requests of a group from now on, beside those that this node answers already, and never ends. What makes the
 * handlers runs once, and may read the disk first; a loop beside them is forked there, with `Effect.forkScoped`.
 */
export const serve = <R extends Rpc.Any, E = never, Services = never>(
  group: RpcGroup.RpcGroup<R>,
  handlers: NoInfer<Handlers<R>> | Effect.Effect<NoInfer<Handlers<R>>, E, Services>,
  { concurrency = "unbounded", refuses = () => undefined }: ServeOptions = {},
): Effect.Effect<never, E, Services | Machine> =>
  Effect.gen(function* () {
    const network = yield* Network
    const made = (Effect.isEffect(handlers) ? yield* handlers : handlers) as Readonly<Record<string, Handler>>
    // Whoever serves by hand is not replaced by nobody.
    if (group.requests.size > 0 || !network.isServing()) {
      const gate = concurrency === "unbounded" ? undefined : new Gate(concurrency)
      yield* updateRoutes(network, (routes) => routes.add(rpcCodecsOf(group), made, { gate, refuses }))
    }
    return yield* Effect.never
  })
