/** Notices a call that lacks a field of its built-in model. The model reads `undefined` there, and may then accuse a correct system. */
import { DefinitionError } from "#simulator/kernel"
import type { Model } from "./model.ts"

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
 * Looks for a missing field in the calls of one history. The calls without a key share one object, which is right for a system that
 * has only one. Such a call raises a doubt only if there is a sign that it means another object.
 */
export class FieldChecker {
  readonly #model: Model
  #hasKeys = false
  /** A call that raises a doubt once another one has a key. */
  #keyless: Call | undefined
  #doubt: { readonly call: Call; readonly missing: string } | undefined

  constructor(model: Model) {
    this.#model = model
  }

  see(input: unknown): void {
    const call: Call = Object(input)
    const fields = this.#model.fieldsOf?.(call._tag)
    if (fields === undefined) return
    const missing = fields.find((name) => name !== "key" && call[name] === undefined)
    if (missing !== undefined) this.#doubt ??= { call, missing }
    if (call.key !== undefined) this.#hasKeys = true
    else {
      const unread = Object.keys(call).filter((name) => name !== "_tag" && !fields.includes(name) && call[name] != null)
      if (fields.includes("key") && unread.length > 0) this.#doubt ??= { call, missing: "key" }
      // The plain input of a Node system's call becomes its `value`, even if it is a key.
      if (fields.includes("key") || unread.includes("value")) this.#keyless ??= call
    }
    if (this.#hasKeys && this.#keyless !== undefined) this.#doubt ??= { call: this.#keyless, missing: "key" }
  }

  /** Throws if a call lacks a field. Call it only for a history that does not pass, because the field may have been omitted on purpose. */
  expectComplete(): void {
    if (this.#doubt === undefined) return
    const { call, missing } = this.#doubt
    const found = Object.keys(call).filter((name) => name !== "_tag" && call[name] !== undefined)
    const needed = [...new Set([missing, ...(this.#model.fieldsOf?.(call._tag) ?? [])])]
    throw new DefinitionError(
      `the call ${formatCall(call._tag, found)} has no ${missing}, which the ${this.#model.name} needs; translate it to ${formatCall(call._tag, needed)}`,
    )
  }
}
