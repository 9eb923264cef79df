/** Refuses the declarations of an `RpcGroup` that only Effect's own servers implement. Ignoring one would test a different program. */
import type * as Context from "effect/Context"
import type * as Rpc from "effect/rpc/Rpc"
import * as RpcSchema from "effect/rpc/RpcSchema"
import * as Schema from "effect/Schema"
import { DefinitionError } from "../define/errors.ts"

/** Effect's servers ignore a user's own annotations too, and tracing changes no result. */
const changesBehaviour = (key: string): boolean => key.startsWith("effect/") && !key.includes("Tracing")

const unsupportedIn = (request: Rpc.AnyWithProps, ofGroup: Context.Context<never>): string | undefined => {
  const [middleware] = request.middlewares
  if (middleware !== undefined) return `the middleware ${middleware.key}`
  if (RpcSchema.isStreamSchema(request.successSchema)) return "a stream"
  if (request.defectSchema !== Schema.Defect()) return "a Schema for defects"
  const annotation = [...request.annotations.mapUnsafe.keys(), ...ofGroup.mapUnsafe.keys()].find(changesBehaviour)
  return annotation === undefined ? undefined : `the annotation ${annotation}`
}

/** Throws a `DefinitionError` that names the first such declaration of a request, or among the annotations of its group. */
export const expectSupported = (request: Rpc.AnyWithProps, ofGroup: Context.Context<never>): void => {
  const what = unsupportedIn(request, ofGroup)
  if (what === undefined) return
  throw new DefinitionError(
    `the RPC "${request._tag}" declares ${what}, which serve and client do not support; remove it, or run Effect's own RpcServer with defineNodeSystem`,
  )
}
