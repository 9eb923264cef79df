/** Fixtures for crash-points.test.ts and crash-points.slow.test.ts. */
import { defineScenario } from "#simulator/run"
import { projection } from "#systems/projection"
import { baselineOf, calls, type Procedure } from "../crash-points.ts"
import { faults } from "../play.ts"

const add = (payment: number) => ({ _tag: "add", payment, product: 0, euros: 5, build: 2, currency: "EUR" })

const rebuilt = defineScenario({
  system: projection,
  parameters: { clients: 3, views: 1, work: 3 },
  topology: { sync: [1, 6] },
})
const rebuild = baselineOf(
  rebuilt,
  [
    ...calls("c1", { from: 10, every: 16, times: 14 }, (nth) => add(nth % 2)),
    ...calls("c2", { from: 18, every: 20, times: 10 }, (nth) => add(2 + (nth % 2))),
    ...calls("c3", { from: 160, every: 1, times: 1 }, () => ({ _tag: "rebuild", view: 0 })),
  ],
  260_000,
)

/** The same rebuild, with the view's disk wiped early in the run. */
const lost = { ...rebuild, faults: faults("wipe:p1@60+5") }

export const procedures: Readonly<Record<string, Procedure>> = {
  "a view that is rebuilt": {
    scenario: rebuilt,
    baseline: rebuild,
    begins: ({ _tag }) => _tag === "replay",
    ends: ({ _tag }) => _tag === "Switched",
  },
  "a view that lost its disk": {
    scenario: rebuilt,
    baseline: lost,
    begins: ({ _tag }) => _tag === "Lost",
    ends: ({ _tag }) => _tag === "CaughtUp",
  },
}
