/** Fixtures for crash-points.test.ts and crash-points.slow.test.ts. */
import { defineScenario } from "#simulator/run"
import { schemaMigration } from "#systems/patterns/schema-migration"
import { baselineOf, calls, type Procedure } from "../../crash-points.ts"

const migrated = defineScenario({
  system: schemaMigration,
  parameters: { clients: 3, orders: 6, batch: 2, fill: 0, pause: 2 },
  topology: { sync: [1, 6] },
})
const migration = baselineOf(
  migrated,
  [
    ...calls("c1", { from: 5, every: 9, times: 12 }, (nth) => ({ _tag: "price", order: nth % 3, euros: 20 + nth })),
    ...calls("c2", { from: 9, every: 9, times: 12 }, (nth) => ({ _tag: "price", order: nth % 3, euros: 50 + nth })),
    ...calls("c3", { from: 8, every: 11, times: 10 }, (nth) => ({ _tag: "quote", order: nth % 3 })),
  ],
  200_000,
)

export const procedures: Readonly<Record<string, Procedure>> = {
  "a table under migration": {
    scenario: migrated,
    baseline: migration,
    begins: ({ _tag }) => _tag === "progress",
    ends: ({ _tag, left }) => _tag === "StepDone" && left === 0,
  },
}
