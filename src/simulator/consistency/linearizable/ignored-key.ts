/**
 * Notices calls that name their object in another field than `key`, such as `id`. A built-in model then takes all objects for one,
 * and accuses a correct system.
 *
 * Such a field may also be harmless, like the id of a request. So it is suspected only if every call has it, and if the history
 * is linearizable with that field as the key. Even that is no proof, so the result is a hint and the verdict stays.
 */
import { Is } from "#simulator/kernel"
import { type HistoryEntry, type Outcome, unknown } from "../history.ts"
import { checkKeys } from "./check.ts"
import type { Model } from "./model.ts"

type Call = Readonly<Record<string, unknown>>

/** The fields of a call that its built-in model ignores, and that could be a key. A call that has a key needs no other. */
const ignoredFieldsOf = (model: Model, call: Call): readonly string[] => {
  const fields = model.fieldsOf?.(`${call._tag}`)
  if (fields === undefined || call.key !== undefined) return []
  return Object.keys(call).filter((name) => name !== "_tag" && !fields.includes(name) && Is.scalar.test(call[name]))
}

/** Follows the calls of one history. It keeps them only while some field may be their key. */
export class IgnoredKeyDetector {
  readonly #model: Model
  readonly #history = new Map<string, HistoryEntry<Call>>()
  /** The ignored fields that all calls have. It is undefined until the first call. */
  #suspects: readonly string[] | undefined

  constructor(model: Model) {
    this.#model = model
  }

  called(id: string, process: string, calledAt: number, input: unknown): void {
    if (this.#suspects?.length === 0) return
    const call: Call = Object(input)
    const ignored = ignoredFieldsOf(this.#model, call)
    this.#suspects = this.#suspects?.filter((name) => ignored.includes(name)) ?? ignored
    const open = { returnedAt: Number.POSITIVE_INFINITY, outcome: unknown("it has not returned") }
    this.#history.set(id, { id, process, calledAt, input: call, ...open })
  }

  returned(id: string, returnedAt: number, outcome: Outcome): void {
    const entry = this.#history.get(id)
    if (entry !== undefined) this.#history.set(id, { ...entry, returnedAt, outcome })
  }

  /** The hint for a history that is not linearizable, if an ignored field may be the reason. */
  hint(): string | undefined {
    const field = this.#suspects?.find((name) => this.#holdsWithKey(name))
    if (field === undefined) return undefined
    const { name } = this.#model
    return `The model ignores the field ${field}, so all calls share one ${name}. If ${field} names the ${name}, translate it to key, which Model.keyValue uses too.`
  }

  #holdsWithKey(field: string): boolean {
    const history = [...this.#history.values()].map((each) => ({
      ...each,
      input: { ...each.input, key: each.input[field] },
    }))
    return checkKeys(this.#model, history, {}).verdict === "holds"
  }
}
