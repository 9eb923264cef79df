/** How a node or a client asks: an `RpcGroup` as functions, one for each request, of one node or of whoever leads. */
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { CallTimeout, Network } from "#world"
import { monotonicClock } from "../clock.ts"
import { NotLeader } from "./errors.ts"
import { isFailed, type RequestMessage, type RpcCodecs, rpcCodecsOf } from "./wire.ts"

/** Another node, by what it answers. */
export type Client<R extends Rpc.Any, Handled = never> = {
  readonly [Request in R as Request["_tag"]]: (
    payload: Rpc.PayloadConstructor<Request>,
  ) => Effect.Effect<Rpc.Success<Request>, Exclude<Rpc.Error<Request>, Handled> | CallTimeout, Network>
}

/** The same, where nobody waits for an answer. */
export type Notifier<R extends Rpc.Any> = {
  readonly [Request in R as Request["_tag"]]: (
    payload: Rpc.PayloadConstructor<Request>,
  ) => Effect.Effect<void, never, Network>
}

export interface ClientOptions {
  /** How long one attempt waits for its answer. Without it, 200 ms. */
  readonly timeout?: Duration.Input
  /** For how long what got no answer is asked again. Without it, it is not; of several nodes, each is asked twice. */
  readonly deadline?: Duration.Input
  /**
   * Whether requests arrive in the order in which they are asked, and answers in that in which they are given, as on a TCP connection:
   * what is lost is sent again, and what comes after it waits. Without it, messages may overtake each other.
   */
  readonly ordered?: boolean
}

/** Between two attempts, in milliseconds. */
const retryDelay = 25

/** The nodes that may answer, and for each who asks, the one that it last heard to lead. */
class Targets {
  readonly #nodes: readonly string[]

  constructor(nodes: readonly string[]) {
    this.#nodes = nodes
  }

  get areSeveral(): boolean {
    return this.#nodes.length > 1
  }

  /** Whom to ask next. Whoever asks remembers it: a client is made once, and used by many nodes in many runs. */
  of({ memory }: Network["Service"]): string {
    return (memory.get(this) as string | undefined) ?? (this.#nodes[0] as string)
  }

  /** Turns to another one after an attempt that failed. Says whether that, or the same one again, may help. */
  failOver(network: Network["Service"], asked: string, error: unknown): boolean {
    if (!this.areSeveral) return error instanceof CallTimeout
    if (!(error instanceof CallTimeout || error instanceof NotLeader)) return false
    const leader = error instanceof NotLeader && error.leader !== asked ? error.leader : null
    // Another request that failed there may have turned already: to turn once for each would pass over nodes.
    if (leader !== null || this.of(network) === asked) network.memory.set(this, leader ?? this.#after(asked))
    return true
  }

  #after(node: string): string {
    return this.#nodes[(this.#nodes.indexOf(node) + 1) % this.#nodes.length] as string
  }
}

interface CallPolicy {
  /** How long one attempt waits, in milliseconds. */
  readonly timeout: number
  /** For how long it is tried again; 0 for once. */
  readonly lasts: number
  readonly ordered: boolean
}

/** Asks for one request of a group. Nothing but the effect itself is made for a request that is answered. */
class Request {
  readonly #tag: string
  readonly #wires: RpcCodecs
  readonly #targets: Targets
  readonly #patience: CallPolicy

  constructor(tag: string, wires: RpcCodecs, targets: Targets, patience: CallPolicy) {
    this.#tag = tag
    this.#wires = wires
    this.#targets = targets
    this.#patience = patience
  }

  /** `until` is when patience ends by this node's steady clock; nobody knows before the first attempt has failed. */
  ask(payload: unknown, until?: number): Effect.Effect<unknown, unknown, Network> {
    // At once: what does not fit is the mistake of the line that asks.
    const asked: RequestMessage =
      payload === undefined ? { _tag: this.#tag } : { _tag: this.#tag, payload: this.#wires.payload.out(payload) }
    return Effect.callback((resume) => {
      const { context } = Fiber.getCurrent() as Fiber.Fiber<unknown, unknown>
      const network = Context.getUnsafe(context, Network)
      const to = this.#targets.of(network)
      network.ask(to, asked, this.#patience, (answer) => {
        const ended = Exit.isSuccess(answer) ? this.#read(answer.value) : answer
        const isFinal = Exit.isSuccess(ended) || this.#patience.lasts === 0
        resume(isFinal ? ended : this.#again(ended, network, to, payload, until))
      })
    })
  }

  #read(answer: unknown): Exit.Exit<unknown, unknown> {
    const { error, fails, success } = this.#wires
    if (fails && isFailed(answer)) return Exit.fail(error.in(answer.error))
    return Exit.succeed(success.in(answer))
  }

  /** Tries again after an attempt that failed, where that may help and there is time. */
  #again(
    ended: Exit.Failure<unknown, unknown>,
    network: Network["Service"],
    to: string,
    payload: unknown,
    until: number | undefined,
  ): Effect.Effect<unknown, unknown, Network> {
    const error = ended.cause.reasons.find((reason) => reason._tag === "Fail")?.error
    if (!this.#targets.failOver(network, to, error)) return ended
    const { lasts, timeout } = this.#patience
    return Effect.flatMap(monotonicClock, (clock) => {
      const end = until ?? clock() + lasts - (error instanceof CallTimeout ? timeout : 0)
      if (clock() + retryDelay >= end) return Effect.fail(new CallTimeout({ to, millis: lasts }))
      return Effect.andThen(Effect.sleep(retryDelay), this.ask(payload, end))
    })
  }
}

/** Tells a node what a group defines, and waits for no answer: whether it arrives, nobody says. */
export const notify = <R extends Rpc.Any>(group: RpcGroup.RpcGroup<R>, node: string): Notifier<R> =>
  Object.fromEntries(
    [...rpcCodecsOf(group)].map(([tag, { payload: wire }]) => [
      tag,
      (payload: unknown) =>
        Effect.flatMap(Network, (network) =>
          network.send(node, { _tag: tag, payload: wire.out(payload) } satisfies RequestMessage),
        ),
    ]),
  ) as unknown as Notifier<R>

/**
 * Asks a node what a group defines. Of several nodes it finds the one that leads: it tries the next where nobody answers, and
 * follows `NotLeader`. A request that was sent twice may be carried out twice.
 */
export const client: {
  <R extends Rpc.Any>(group: RpcGroup.RpcGroup<R>, node: string | undefined, options?: ClientOptions): Client<R>
  <R extends Rpc.Any>(
    group: RpcGroup.RpcGroup<R>,
    nodes: readonly string[],
    options?: ClientOptions,
  ): Client<R, NotLeader>
} = <R extends Rpc.Any>(
  group: RpcGroup.RpcGroup<R>,
  to: string | undefined | readonly string[],
  { timeout: each = 200, deadline, ordered = false }: ClientOptions = {},
): Client<R> => {
  const timeout = Duration.toMillis(each)
  const nodes = typeof to === "object" ? to : [String(to)]
  const targets = new Targets(nodes)
  const twiceEach = targets.areSeveral ? 2 * nodes.length * timeout : 0
  const patience = { timeout, lasts: deadline === undefined ? twiceEach : Duration.toMillis(deadline), ordered }
  return Object.fromEntries(
    [...rpcCodecsOf(group)].map(([tag, wires]) => {
      const request = new Request(tag, wires, targets, patience)
      return [tag, (payload: unknown) => request.ask(payload)]
    }),
  ) as unknown as Client<R>
}

/**
 * Does several things at once and returns what the first majority of them answers; fails as soon as there can be none. The others
 * are interrupted then, as in a race: what they have sent arrives all the same, but is not sent again.
 */
export const majority = <A, E, R>(all: readonly Effect.Effect<A, E, R>[]): Effect.Effect<readonly A[], E, R> =>
  Effect.callback<readonly A[], E, R>((resume) => {
    const { context } = Fiber.getCurrent() as Fiber.Fiber<unknown, unknown>
    const fork = Effect.runForkWith(context as never)
    const answers: A[] = []
    const fibers: Fiber.Fiber<A, E>[] = []
    let left = Math.ceil(all.length / 2)
    let isOver = false
    const interrupt = () => {
      isOver = true
      for (const fiber of fibers) fiber.interruptUnsafe()
    }
    const see = (exit: Exit.Exit<A, E>) => {
      if (isOver) return
      if (Exit.isSuccess(exit) && answers.push(exit.value) <= all.length / 2) return
      if (Exit.isFailure(exit) && --left > 0) return
      interrupt()
      resume(Exit.isSuccess(exit) ? Effect.succeed(answers) : Exit.failCause(exit.cause))
    }
    for (const each of all) {
      const fiber = fork(each as Effect.Effect<A, E>)
      fibers.push(fiber)
      fiber.addObserver(see)
    }
    return Effect.sync(interrupt)
  })

