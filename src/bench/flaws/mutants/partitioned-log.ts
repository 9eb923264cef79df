import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "after a restart, a database has forgotten whom it must refuse",
    kind: "subtle",
    file: "systems/partitioned-log/readers.ts",
    original: "for (const effect of effects.restored) know(effect)",
    mutated: "",
  },
]
