import type { Mutant } from "../mutant.ts"

export const mutants: readonly Mutant[] = [
  {
    description: "an event is ticked off before the queue has it",
    kind: "subtle",
    file: "systems/checkout/shop.ts",
    original: `yield* Effect.retry(again, Schedule.spaced("50 millis"))
        yield* orders.set(id, { declines, isWaiting: false })`,
    mutated: `yield* orders.set(id, { declines, isWaiting: false })
        yield* Effect.retry(again, Schedule.spaced("50 millis"))`,
  },
  {
    description: "an answer comes before what it speaks of is synced",
    kind: "subtle",
    file: "kit/storage/journal.ts",
    original: "return patiently(wal.write(entries))",
    mutated: "return Effect.andThen(patiently(wal.append(entries)), Effect.forkDetach(patiently(wal.sync)))",
  },
]
