/** JSON does not say which member of a union a value has, so a decoder takes the first that fits. A string may then arrive as a `Date`. */
import * as Chunk from "effect/Chunk"
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as Predicate from "effect/Predicate"
import type * as SchemaAST from "effect/SchemaAST"

const partsOf = (ast: SchemaAST.AST): readonly SchemaAST.AST[] => {
  switch (ast._tag) {
    case "Union":
      return ast.types
    case "Arrays":
      return [...ast.elements, ...ast.rest]
    case "Objects":
      return [...ast.propertySignatures, ...ast.indexSignatures].map(({ type }) => type)
    case "Declaration":
      return ast.typeParameters
    case "Suspend":
      return [ast.thunk()]
    default:
      return []
  }
}

/** Whether no other member of a union looks like this one: it has a `_tag`, or stands for a missing value. */
const isDistinct = (ast: SchemaAST.AST): boolean => {
  if (ast._tag === "Declaration") return ast.typeParameters.some(isDistinct) && ast.encoding !== undefined
  if (ast._tag === "Objects") return ast.propertySignatures.some(({ name }) => name === "_tag")
  return ast._tag === "Null" || ast._tag === "Undefined"
}

/** A recursive Schema may build a new tree at each level, so the walk needs a limit. */
const maxParts = 1000

/** Whether a Schema has a union whose members may look alike. Members that are all plain data arrive unchanged. */
export const mayConfuseMembers = (root: SchemaAST.AST, isPlain: (ast: SchemaAST.AST) => boolean): boolean => {
  const found = new Set([root])
  for (const ast of found) {
    const alike = ast._tag === "Union" ? ast.types.filter((each) => !isDistinct(each)) : []
    if ((alike.length > 1 && !alike.every(isPlain)) || found.size > maxParts) return true
    for (const part of partsOf(ast)) found.add(part)
  }
  return false
}

const typeOf = (value: unknown): string => Object(value).constructor?.name ?? "Object"

/** An `Option` or an error is iterable too, but only for `yield*`. */
const isCollection = (value: object): value is Iterable<unknown> =>
  value instanceof Map ||
  value instanceof Set ||
  [Chunk.isChunk, HashMap.isHashMap, HashSet.isHashSet].some((is) => is(value))

/** The elements of a collection, and not its inner structure, or the fields of another object. */
const contentsOf = (value: object): ReadonlyMap<string, unknown> =>
  new Map(Object.entries(isCollection(value) ? [...value] : value))

/** The first part of a value that has another type after its trip through JSON, as a clause. */
export const changeOfType = (sent: unknown, received: unknown): string | undefined => {
  if (Predicate.isNullish(sent) || Predicate.isNullish(received)) return undefined
  const change = `a value of the type ${typeOf(sent)} would arrive as ${typeOf(received)}`
  if (typeof sent !== typeof received) return change
  if (typeof sent !== "object") return undefined
  // A struct accepts an instance of a class, and a class accepts one of its subclass.
  if (typeOf(received) !== "Object" && !Object.prototype.isPrototypeOf.call(Object.getPrototypeOf(received), sent))
    return change
  const before = contentsOf(sent)
  for (const [key, after] of contentsOf(received)) {
    const found = changeOfType(before.get(key), after)
    if (found !== undefined) return found
  }
  return undefined
}
