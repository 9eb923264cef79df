/**
 * A client's session: builds its handlers once, executes calls, and classifies each outcome as `ok`, `refused` or
 * `unknown`.
 */
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import * as Scope from "effect/Scope"
import { type Outcome, ok, refused, unknown } from "#simulator/consistency"
import { asBackgroundWork, CurrentCause } from "#simulator/world"
import { formatReason } from "../display/labels.ts"
import type { RpcCodecs } from "../rpc/codecs.ts"
import { expectEffect, handlerOf } from "./errors.ts"
import type { NodeServices } from "./system.ts"

type Handler = (payload: unknown, id: string) => Effect.Effect<unknown, unknown, NodeServices>
export type AnyHandlers = Readonly<Record<string, Handler>>

export interface ClientSession {
  readonly wires: ReadonlyMap<string, RpcCodecs>
  /** Builds the handlers. It runs at the first call, and its requests have that call's id. The fibers that outlive it lose the id. */
  readonly build: () => Effect.Effect<AnyHandlers, never, NodeServices>
  built: AnyHandlers | undefined
}

/** The retry interval for building a client. */
const retrySchedule = Schedule.spaced("1 second")

export const sessionOf = (
  wires: ReadonlyMap<string, RpcCodecs>,
  program: () => AnyHandlers | Effect.Effect<AnyHandlers, unknown, NodeServices | Scope.Scope>,
): ClientSession => {
  const build = Effect.suspend(() => {
    const made = program()
    return Effect.isEffect(made) ? made : Effect.succeed(made)
  })
  const scope = Scope.makeUnsafe()
  const session: ClientSession = {
    wires,
    built: undefined,
    build: () => {
      let isBuilding = true
      return build.pipe(
        Effect.provideService(Scope.Scope, scope),
        Effect.retry(retrySchedule),
        Effect.orDie,
        asBackgroundWork(() => isBuilding),
        Effect.tap((built) =>
          Effect.sync(() => {
            isBuilding = false
            session.built = built
          }),
        ),
      )
    },
  }
  return session
}

/** The tags of errors after which an operation may or may not have taken effect. */
const indeterminateErrors = new Set(["Unknown", "CallTimeout", "TimeoutError"])

/**
 * Classifies a failure as `unknown` if the error is indeterminate or a request got no response, and as `refused`
 * otherwise.
 */
const failureOutcome = (error: unknown): Effect.Effect<Outcome> =>
  Effect.withFiber((fiber) => {
    const { _tag: tag = "", reason } = (error ?? {}) as { readonly _tag?: string; readonly reason?: unknown }
    const message = typeof reason === "string" ? reason : tag || formatReason(error)
    const isUnknown = fiber.getRef(CurrentCause).pendingRequests > 0 || indeterminateErrors.has(tag)
    return Effect.succeed(isUnknown ? unknown(tag === "CallTimeout" ? "no answer in time" : message) : refused(message))
  })

/** Executes one call. */
export const perform = (
  call: { readonly _tag: string },
  session: ClientSession,
  id: string,
): Effect.Effect<Outcome, never, NodeServices> => {
  const { _tag: tag, ...payload } = call
  const wires = session.wires.get(tag) as RpcCodecs
  const execute = (built: AnyHandlers) => expectEffect(handlerOf(built, tag)(wires.payload.in(payload), id), tag)
  return Effect.matchEffect(
    Effect.suspend(() =>
      session.built === undefined ? Effect.flatMap(session.build(), execute) : execute(session.built),
    ),
    {
      onSuccess: (answer) => Effect.succeed(ok(wires.success.out(answer))),
      onFailure: failureOutcome,
    },
  )
}
