/**
 * How requests and answers of an `RpcGroup` go over the network, and values to the disk: plain data as it is, all else (dates,
 * classes, maps) as the JSON that its Schema makes of it. What is sent is a copy: whoever sent it may go on changing his own.
 */

import * as Option from "effect/Option"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import type * as SchemaAST from "effect/SchemaAST"
import { refuseCycle } from "#world"
import { copied, copiedOr, isPlainData, formatMismatch } from "./plain-data.ts"
import { validatorOf } from "./validate.ts"

/** A way for values of one Schema, there and back. */
export interface WireCodec {
  /** Whether values are plain data already. */
  readonly isPlain: boolean
  readonly out: (value: unknown) => unknown
  /** What has arrived, for a program that may change it. */
  readonly in: (value: unknown) => unknown
  /** The same for whoever only reads it. */
  readonly read: (value: unknown) => unknown
  /** As `out`, but held against all that its Schema says: what is drawn is kept, and read again by whoever replays it. */
  readonly keep: (value: unknown) => unknown
}

/** What is sent where nothing is said: a word, for nothing at all would be no answer. */
const done = "ok"
const nothing: WireCodec = {
  isPlain: true,
  out: () => done,
  in: () => undefined,
  read: () => undefined,
  keep: () => ({}),
}

/** Whether the checks of a number leave no way for NaN and the infinities, which JSON does not know. */
const isAlwaysFinite = ({ checks }: SchemaAST.AST): boolean =>
  checks?.some(({ annotations }) => (annotations?.arbitraryConstraint as { number?: string } | undefined)?.number) ===
  true

/** Whether every value of a Schema is plain data already. */
const isPlain = (ast: SchemaAST.AST): boolean => {
  if (ast.encoding !== undefined) return false
  switch (ast._tag) {
    case "Null":
    case "String":
    case "Boolean":
      return true
    case "Number":
      return isAlwaysFinite(ast)
    case "Literal":
      return typeof ast.literal !== "bigint"
    case "Union":
      return ast.types.every(isPlain)
    case "Arrays":
      return [...ast.elements, ...ast.rest].every(isPlain)
    case "Objects":
      return [...ast.propertySignatures, ...ast.indexSignatures].every(({ type }) => isPlain(type))
    default:
      return false
  }
}

/** A Schema's way to JSON and back. It is made when somebody needs it: most values are plain data. */
const codecOf = (schema: Schema.Top) => {
  const codec = Schema.toCodecJson(schema) as unknown as Schema.Codec<unknown, unknown>
  return { encode: Schema.encodeUnknownSync(codec), decode: Schema.decodeUnknownSync(codec) }
}

const lazily = <A>(make: () => A): (() => A) => {
  let made: A | undefined
  return () => (made ??= make())
}

/** How values of a Schema are sent and stored; `what` names them where one does not fit. */
export const wireCodecOf = (schema: Schema.Top, what: string): WireCodec => {
  if (schema.ast._tag === "Void") return nothing
  const codec = lazily(() => codecOf(schema))
  const refuse = (value: unknown, error?: Schema.SchemaError): never => {
    throw new Error(`${what} does not match its Schema: ${formatMismatch(error, value)}`)
  }
  const encode = (value: unknown): unknown => {
    try {
      return copiedOr(codec().encode(value), refuse)
    } catch (error) {
      refuseCycle(what, value)
      if (Schema.isSchemaError(error)) return refuse(value, error)
      throw error
    }
  }
  const read = (value: unknown) => codec().decode(value)
  if (!isPlain(schema.ast)) {
    return { isPlain: false, out: encode, in: (value) => read(copied(value)), read, keep: encode }
  }
  const fits = validatorOf(schema.ast)
  const copyOf = (value: unknown): unknown => {
    try {
      return copiedOr(value, encode)
    } catch (error) {
      // The copy knows neither the name of the value nor the path from its root.
      refuseCycle(what, value)
      throw error
    }
  }
  return {
    isPlain: true,
    // What is no plain data by mistake is the Schema's to refuse, and what it does not name is left out.
    out: (value) => {
      const copy = copyOf(value)
      if (!fits(copy)) encode(value)
      return copy
    },
    in: copied,
    read: (value) => value,
    keep: (value) => {
      encode(value)
      refuseCycle(what, value)
      return copied(value)
    },
  }
}

/** A request, as a node is sent it. */
export interface RequestMessage {
  readonly _tag: string
  readonly payload?: unknown
}

/** A typed error, as it answers a request. Any other answer is sent without an envelope. */
export interface ErrorMessage {
  readonly _tag: typeof failure
  readonly error: unknown
}
const failure = "~failure"
export const failedWith = (error: unknown): ErrorMessage => ({ _tag: failure, error })
export const isFailed = (answer: unknown): answer is ErrorMessage => (answer as ErrorMessage | null)?._tag === failure

export interface RpcCodecs {
  readonly request: Rpc.AnyWithProps
  readonly payload: WireCodec
  readonly success: WireCodec
  readonly error: WireCodec
  /** Whether it can be answered by a typed error at all. */
  readonly fails: boolean
}

/** Calls of clients, as inputs hold them: a request's name as the `_tag` beside its payload, as it is sent. */
export interface ClientCall {
  readonly _tag: string
}

/** The calls of a group. What comes from outside is held against the payload's Schema. */
export const callOf = (wires: ReadonlyMap<string, RpcCodecs>): Schema.Codec<ClientCall, unknown> =>
  Schema.declare((call: unknown): call is ClientCall => {
    const { _tag: tag = "", ...payload } = (call ?? {}) as Partial<ClientCall>
    const schema = wires.get(tag)?.request.payloadSchema
    if (schema === undefined || schema.ast._tag === "Void") return schema !== undefined
    const codec = Schema.toCodecJson(schema) as unknown as Schema.Codec<unknown, unknown>
    return isPlainData(payload) && Option.isSome(Schema.decodeOption(codec)(payload))
  })

const known = new WeakMap<object, ReadonlyMap<string, RpcCodecs>>()

/** The ways of a group's requests, by name. */
export const rpcCodecsOf = <R extends Rpc.Any>(group: RpcGroup.RpcGroup<R>): ReadonlyMap<string, RpcCodecs> => {
  const before = known.get(group)
  if (before !== undefined) return before
  const wires = new Map(
    [...(group.requests as ReadonlyMap<string, unknown> as ReadonlyMap<string, Rpc.AnyWithProps>)].map(
      ([tag, request]): readonly [string, RpcCodecs] => [
        tag,
        {
          request,
          payload: wireCodecOf(request.payloadSchema, `the payload of "${tag}"`),
          success: wireCodecOf(request.successSchema, `the response to "${tag}"`),
          error: wireCodecOf(request.errorSchema, `the error of "${tag}"`),
          fails: request.errorSchema.ast._tag !== "Never",
        },
      ],
    ),
  )
  known.set(group, wires)
  return wires
}
