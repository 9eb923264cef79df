/** Refuses a call that lacks a field of its built-in model. The model would read `undefined` there, and accuse a correct system. */
import { DefinitionError } from "#simulator/kernel"
import { keyOf, type Model } from "./model.ts"

/**
 * Declares the fields that each call needs. A copy of the model needs none if it has its own `step` or `keyOf`, which may read others,
 * or if it starts as `undefined`, which is then one of its values.
 */
export const withFields = <State, Input, Output>(
  fields: Readonly<Record<string, readonly string[]>>,
  model: NoInfer<Model<State, Input, Output>>,
): Model<State, Input, Output> => ({
  ...model,
  fieldsOf(tag) {
    const isUnchanged = this.step === model.step && this.keyOf === model.keyOf && this.initial !== undefined
    return isUnchanged && Object.hasOwn(fields, tag) ? fields[tag] : undefined
  },
})

type Call = Readonly<Record<string, unknown>> & { readonly _tag: string }

const formatCall = (tag: string, fields: readonly string[]): string =>
  fields.length === 0 ? `${tag} {}` : `${tag} { ${fields.join(", ")} }`

/**
 * Returns a function that checks each call of one history. The calls without a key share one object, which is right for a system that
 * has only one. Such a call is refused only if there is a sign that it means another object.
 */
export const fieldChecker = (model: Model): ((input: unknown) => void) => {
  let hasKeys = false
  /** A call that is refused once another one has a key. */
  let doubtful: Call | undefined
  const refuse = ({ _tag, ...given }: Call, name: string): never => {
    const found = Object.keys(given).filter((each) => given[each] !== undefined)
    const needed = [...new Set([name, ...(model.fieldsOf?.(_tag) ?? [])])]
    throw new DefinitionError(
      `the call ${formatCall(_tag, found)} has no ${name}, which the ${model.name} needs; translate it to ${formatCall(_tag, needed)}`,
    )
  }
  return (input) => {
    const call: Call = Object(input)
    const fields = model.fieldsOf?.(call._tag)
    if (fields === undefined) return
    // A field of the wrong type is the more telling mistake.
    keyOf(call as object)
    const missing = fields.find((name) => name !== "key" && call[name] === undefined)
    if (missing !== undefined) refuse(call, missing)
    if (call.key !== undefined) hasKeys = true
    else {
      const unread = Object.keys(call).filter((name) => name !== "_tag" && !fields.includes(name) && call[name] != null)
      if (fields.includes("key") && unread.length > 0) refuse(call, "key")
      // The plain input of a Node system's call becomes its `value`, even if it is a key.
      if (fields.includes("key") || unread.includes("value")) doubtful ??= call
    }
    if (hasKeys && doubtful !== undefined) refuse(doubtful, "key")
  }
}
