/**
 * Fast validators for plain data, because every message and write is validated. A value that they accept is valid. A
 * value that they reject goes to the Schema's parser, which decides.
 */
import { isObject } from "effect/Predicate"
import * as SchemaAST from "effect/SchemaAST"

type Validator = (value: unknown) => boolean

const never: Validator = () => false
const isString: Validator = (value) => typeof value === "string"
const isNumber: Validator = (value) => typeof value === "number"
/** Also implies that the value is a number. */
const isInteger: Validator = (value) => Number.isSafeInteger(value)

const isInt = (check: SchemaAST.Check<unknown>): boolean =>
  (check.annotations?.representation as { readonly id?: string } | undefined)?.id === "effect/schema/isInt"

const passes = (check: SchemaAST.Check<unknown>, ast: SchemaAST.AST): Validator => {
  if (isInt(check)) return isInteger
  if (check._tag === "Filter") return (value) => check.run(value, ast, {}) === undefined
  return all(check.checks.map((each) => passes(each, ast)))
}

/** Combines validators with a short-circuiting AND. */
const all = (checks: readonly Validator[]): Validator =>
  checks.reduce((first, second) =>
    first === isNumber && second === isInteger ? isInteger : (value) => first(value) && second(value),
  )

const isList = ({ elements, rest }: SchemaAST.Arrays): Validator => {
  const [every, ...last] = rest.map(validatorOf)
  if (elements.length === 0 && every !== undefined && last.length === 0) {
    return (value) => Array.isArray(value) && value.every(every)
  }
  if (rest.length > 0 || elements.some(SchemaAST.isOptional)) return never
  const each = elements.map(validatorOf)
  return (value) => Array.isArray(value) && value.length === each.length && each.every((fits, nth) => fits(value[nth]))
}

const isRecord = ({ propertySignatures, indexSignatures }: SchemaAST.Objects): Validator => {
  const [index, ...more] = indexSignatures
  if (index === undefined) {
    return propertySignatures.reduce<Validator>((others, { name, type }) => {
      const fits = validatorOf(type)
      const isOptional = SchemaAST.isOptional(type)
      return (value) => {
        if (!others(value)) return false
        const field = (value as Record<PropertyKey, unknown>)[name]
        return field === undefined ? isOptional : fits(field)
      }
    }, isObject)
  }
  const { parameter, type } = index
  if (more.length + propertySignatures.length > 0 || parameter._tag !== "String" || parameter.checks) return never
  const fits = validatorOf(type)
  return (value) => isObject(value) && Object.values(value).every(fits)
}

const kindOf = (ast: SchemaAST.AST): Validator => {
  switch (ast._tag) {
    case "Null":
      return (value) => value === null
    case "String":
      return isString
    case "Boolean":
      return (value) => typeof value === "boolean"
    case "Number":
      return isNumber
    case "Literal":
      return (value) => value === ast.literal
    case "Union": {
      const types = ast.types.map(validatorOf)
      return ast.options?.mode === "oneOf" ? never : (value) => types.some((fits) => fits(value))
    }
    case "Arrays":
      return isList(ast)
    case "Objects":
      return isRecord(ast)
    default:
      return never
  }
}

const known = new WeakMap<SchemaAST.AST, Validator>()

/** Returns the cached validator for a Schema of plain data. */
export const validatorOf = (ast: SchemaAST.AST): Validator => {
  const before = known.get(ast)
  if (before !== undefined) return before
  const fits =
    ast.checks === undefined ? kindOf(ast) : all([kindOf(ast), ...ast.checks.map((each) => passes(each, ast))])
  known.set(ast, fits)
  return fits
}
