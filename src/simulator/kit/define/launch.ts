/** Starts the program of a node, which is an Effect or a Layer. */

import type * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as RpcGroup from "effect/rpc/RpcGroup"
import { Network, withCausePerFiber } from "#simulator/world"
import { serve } from "../rpc/serve.ts"
import { DefinitionError } from "./errors.ts"
import type { NodeProgram } from "./spec.ts"
import type { NodeServices } from "./system.ts"

/** Serves an empty group, which marks a node as ready once its program has returned. */
const ready = serve(RpcGroup.make(), {})

/** A program that lacks a `yield*` succeeds with an Effect, which nothing would run. */
const becomeReady = (result: unknown) =>
  Effect.isEffect(result) && !Exit.isExit(result)
    ? Effect.die(new DefinitionError("the node's program returns an Effect without running it; add yield*"))
    : ready

/** `group.toLayer` only provides handlers. A node that has them, and starts no server within 1 s, would never call them. */
const expectServer = Effect.fnUntraced(function* (services: Context.Context<never>) {
  if (![...services.mapUnsafe.keys()].some((key) => key.startsWith("effect/rpc/Rpc/"))) return
  yield* Effect.sleep("1 second")
  if ((yield* Network).isServing()) return
  return yield* Effect.die(new DefinitionError("nothing serves the handlers of toLayer; use serve(group, handlers)"))
})

/** Runs a node's program and keeps the node alive until it is stopped or fails. */
export const launch = (program: NodeProgram): Effect.Effect<void, unknown, NodeServices> =>
  Layer.isLayer(program)
    ? withCausePerFiber(
        Layer.launch(Layer.tap(Layer.fresh(program as Layer.Layer<never, unknown, NodeServices>), expectServer)),
      )
    : Effect.scoped(Effect.flatMap(program as Effect.Effect<unknown, unknown, NodeServices>, becomeReady))
