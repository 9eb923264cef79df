/** A call has the fields of its payload next to its `_tag`, so only some Schemas can be payloads. */

import type * as Rpc from "effect/rpc/Rpc"
import * as Schema from "effect/Schema"
import { type AST, isOptional, toEncoded } from "effect/SchemaAST"
import { sharesTag } from "../rpc/codecs.ts"

/** The Schema from which a payload is generated. If it may be any value, a call holds an object. */
export const generatedAs = ({ ast }: Schema.Top): AST =>
  ast === Schema.Json.ast || ast._tag === "Unknown" || ast._tag === "Any"
    ? Schema.Record(Schema.String, Schema.Json).ast
    : ast

const alternativesOf = (ast: AST): readonly AST[] => {
  if (ast._tag === "Suspend") return alternativesOf(ast.thunk())
  return ast._tag === "Union" ? ast.types.flatMap(alternativesOf) : [ast]
}

/** How many of the values that are generated for a payload can stand as fields next to the `_tag` of a call. "some" may be all. */
export const valuesThatFit = (request: Rpc.AnyWithProps): "all" | "some" | "none" => {
  const ast = generatedAs(request.payloadSchema)
  if (ast._tag === "Void" || sharesTag(request)) return "all"
  const fits = alternativesOf(toEncoded(Schema.toCodecJson(Schema.make<Schema.Top>(ast)).ast)).map((each) => {
    if (each._tag !== "Objects")
      return ["Declaration", "ObjectKeyword", "Unknown", "Any"].includes(each._tag) ? "some" : "none"
    const tag = each.propertySignatures.find(({ name }) => name === "_tag")
    if (tag !== undefined) return isOptional(tag.type) ? "some" : "none"
    // The encoding may omit a `_tag` that a generated value has.
    return hasOwnTag(ast) ? "some" : "all"
  })
  if (fits.every((each) => each === "none")) return "none"
  return fits.every((each) => each === "all") ? "all" : "some"
}

const hasOwnTag = (ast: AST): boolean =>
  alternativesOf(ast).some(
    (each) => each._tag === "Objects" && each.propertySignatures.some(({ name }) => name === "_tag"),
  )

export const unfitPayload = (tag: string): string =>
  `the payload of calls.${tag} must be a struct without a _tag; put its Schema in a field, as in { payload: { value: … } }`
