/**
 * A client's session: builds its handlers once, executes calls, and classifies each outcome as `ok`, `refused` or
 * `unknown`.
 */
import * as Cause from "effect/Cause"
import type * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Schedule from "effect/Schedule"
import * as Scope from "effect/Scope"
import { type Outcome, ok, type Returned, refused, unknown } from "#consistency"
import { CurrentCause, withCausePerFiber } from "#world"
import { decodeOutcome } from "../invariants/events.ts"
import type { FinalViolations, InvariantSpec } from "../invariants/invariant.ts"
import type { RpcCodecs } from "../rpc/wire.ts"
import { formatPlainData } from "../view/labels.ts"
import { expectEffect, handlerOf } from "./errors.ts"
import type { Machine } from "./system.ts"

type Handler = (payload: unknown, id: string) => Effect.Effect<unknown, unknown, Machine>
export type AnyHandlers = Readonly<Record<string, Handler>>

interface Built {
  readonly handlers: AnyHandlers
  /** The services from `clientLayer`, if any. */
  readonly services: Context.Context<never> | undefined
}

export interface Session {
  readonly wires: ReadonlyMap<string, RpcCodecs>
  /** Builds the handlers. It runs at the first call. */
  readonly build: Effect.Effect<Built, never, Machine>
  built: Built | undefined
}

/** The retry interval for building a client and for final checks. */
const retrySchedule = Schedule.spaced("1 second")

export const sessionOf = (
  wires: ReadonlyMap<string, RpcCodecs>,
  program: () => AnyHandlers | Effect.Effect<AnyHandlers, unknown, Machine | Scope.Scope>,
  layer: Layer.Layer<never, unknown, Machine> | undefined,
): Session => {
  const build = Effect.gen(function* () {
    const services = layer === undefined ? undefined : yield* withCausePerFiber(Layer.build(Layer.fresh(layer)))
    const made = program()
    if (!Effect.isEffect(made)) return { services, handlers: made }
    return { services, handlers: yield* services === undefined ? made : Effect.provideContext(made, services) }
  })
  const session: Session = {
    wires,
    built: undefined,
    build: build.pipe(
      Effect.provideService(Scope.Scope, Scope.makeUnsafe()),
      Effect.retry(retrySchedule),
      Effect.orDie,
      Effect.tap((built) =>
        Effect.sync(() => {
          session.built = built
        }),
      ),
    ),
  }
  return session
}

const withServices = ({ services }: Built, effect: Effect.Effect<unknown, unknown, Machine>) =>
  services === undefined ? effect : withCausePerFiber(Effect.provideContext(effect, services))

/** The tags of errors after which an operation may or may not have taken effect. */
const indeterminateErrors = new Set([
  "Unknown",
  "CallTimeout",
  "TimeoutError",
  "HttpClientError",
  "RpcClientError",
  "SocketError",
  "SqlError",
])

/**
 * Classifies a failure as `unknown` if the error is indeterminate or a request got no response, and as `refused`
 * otherwise.
 */
const failureOutcome = (error: unknown): Effect.Effect<Outcome> =>
  Effect.withFiber((fiber) => {
    const { _tag: tag = "", reason } = (error ?? {}) as { readonly _tag?: string; readonly reason?: unknown }
    const message = typeof reason === "string" ? reason : tag === "" ? formatPlainData(error) : tag
    const isUnknown = fiber.getRef(CurrentCause).pendingRequests > 0 || indeterminateErrors.has(tag)
    return Effect.succeed(isUnknown ? unknown(tag === "CallTimeout" ? "no answer in time" : message) : refused(message))
  })

/** Executes one call. */
export const perform = (
  call: { readonly _tag: string },
  session: Session,
  id: string,
): Effect.Effect<Outcome, never, Machine> => {
  const { _tag: tag, ...payload } = call
  const wires = session.wires.get(tag) as RpcCodecs
  const execute = (built: Built) =>
    withServices(built, expectEffect(handlerOf(built.handlers, tag)(wires.payload.in(payload), id), tag))
  return Effect.matchEffect(
    Effect.suspend(() =>
      session.built === undefined ? Effect.flatMap(session.build, execute) : execute(session.built),
    ),
    {
      onSuccess: (answer) => Effect.succeed(ok(wires.success.out(answer))),
      onFailure: failureOutcome,
    },
  )
}

/** A string error is a violation. Other errors, such as a lost connection, are retried for 1 minute. */
const retrying = { while: (error: unknown) => typeof error !== "string", schedule: retrySchedule, times: 60 }

/** Runs the `atEnd` checks and returns their violations. */
export const checkAtEnd =
  (invariants: readonly InvariantSpec[]) =>
  (session: Session, history: readonly Returned[]): Effect.Effect<Outcome, never, Machine> =>
    Effect.gen(function* () {
      const built = session.built ?? (yield* session.build)
      const client = Object.fromEntries(
        Object.entries(built.handlers).map(([tag, handler]) => [tag, (payload: unknown) => handler(payload, "check")]),
      )
      const known = history.map(({ id, call, outcome }) => {
        const { _tag: tag, ...payload } = call as { readonly _tag: string }
        const { payload: read, success } = session.wires.get(tag) as RpcCodecs
        return { id, call: { _tag: tag, ...(read.in(payload) as object) }, outcome: decodeOutcome(outcome, success) }
      })
      const violations: Record<string, string> = {}
      for (const { description, atEnd } of invariants) {
        if (atEnd === undefined) continue
        const exit = yield* Effect.exit(Effect.retry(withServices(built, atEnd(client, known)), retrying))
        if (Exit.isFailure(exit)) violations[description] = formatPlainData(Cause.squash(exit.cause))
      }
      return ok(violations satisfies FinalViolations)
    })
