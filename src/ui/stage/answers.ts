/** An incremental index of successful operations, which frames query repeatedly. */
import type { Returned } from "#consistency"
import { Kind, type Trace } from "#sim"

export class Answers {
  readonly #trace: Trace
  readonly #known: { readonly entry: number; readonly id: string }[] = []
  #read = 0

  constructor(trace: Trace) {
    this.#trace = trace
  }

  /** Returns the ids of the operations that succeeded in the first `index` entries, except those dropped before indexing. */
  before(index: number): readonly string[] {
    this.#read = Math.max(this.#read, this.#trace.keptBefore(index))
    for (; this.#read < index; this.#read++) {
      const { kind, value } = this.#trace.entry(this.#read)
      if (kind !== Kind.return) continue
      const { id, outcome } = value as Returned
      if (outcome._tag === "ok") this.#known.push({ entry: this.#read, id })
    }
    return this.#known.flatMap(({ entry, id }) => (entry < index ? id : []))
  }
}
