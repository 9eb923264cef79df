import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "an event is removed from a list before its row is durable",
    kind: "subtle",
    file: "systems/list/index.ts",
    original: `if (events.length > 0) yield* store(events)
          for (const value of events) yield* run({ _tag: "LREM", key: own, count: 0, value })`,
    mutated: `for (const value of events) yield* run({ _tag: "LREM", key: own, count: 0, value })
          if (events.length > 0) yield* store(events)`,
  },
]
