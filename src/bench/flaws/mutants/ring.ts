import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "a shard that was replaced goes on answering reads",
    kind: "subtle",
    // In the storm a shard is one node, and nobody replaces it.
    scenario: "ring/lost-disk",
    file: "systems/ring/shard.ts",
    original: "yield* confirmed\n                yield* admit(state.standing(key",
    mutated: "yield* admit(state.standing(key",
  },
]
