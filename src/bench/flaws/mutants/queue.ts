import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "after a restart, a database has forgotten which effects it has had",
    kind: "subtle",
    file: "systems/queue/workers.ts",
    original: "new Set(effects.restored.map(({ key }) => key))",
    mutated: "new Set<string>()",
  },
  {
    description: "a new leader hands out messages before it has read its log",
    kind: "subtle",
    file: "systems/queue/broker/broker.ts",
    original: "Effect.flatMap(log.shown, (leads) =>",
    mutated: "Effect.flatMap(Effect.succeed(true), (leads) =>",
  },
]
