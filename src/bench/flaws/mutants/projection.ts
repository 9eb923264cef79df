import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "a view shows an event before its disk has it",
    kind: "subtle",
    file: "systems/projection/views/projection.ts",
    original: `yield* this.#save(position, rows)
      this.#view.take(position, rows)`,
    mutated: `this.#view.take(position, rows)
      yield* this.#save(position, rows)`,
  },
]
