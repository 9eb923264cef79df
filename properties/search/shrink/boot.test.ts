/** A shrunk crash hits a running system, unless the bug needs a crash during the start. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { defineScenario, defineSystem, Events, Invariant, shrink } from "snowglobe"
import { expect, it } from "vitest"

/** The times of the shrunk faults in milliseconds, if every fault before `safeFrom` is a violation. */
const shrunkTimes = (faults: string, safeFrom: number): readonly number[] => {
  const rule = Invariant.never("No fault comes too early.", Events.faults, ({ at }) => at < safeFrom && "it does")
  const system = defineSystem({
    name: "idle",
    description: "A node waits.",
    nodes: { a: Effect.void },
    invariants: { rule },
  })
  const scenario = defineScenario({ system, script: { calls: [], faults, calmAt: 3000, until: 5000 } })
  return shrink(scenario, scenario.script(1), "rule").input.faults.map(({ at }) => at / 1000)
}

it("leaves the nodes 100 ms to start, wherever the search has found the crash", () =>
  fc.assert(
    fc.property(fc.constantFrom("crash:a", "power:east", "stop:a"), fc.nat(2000), (fault, at) => {
      const [time] = shrunkTimes(`${fault}@${at}+500`, Number.POSITIVE_INFINITY)
      expect(time).toBeGreaterThanOrEqual(100)
    }),
    {
      numRuns: 10,
      examples: [
        ["crash:a", 0],
        ["power:east", 3],
      ],
    },
  ))

it("keeps a crash that must happen during the start", () => expect(shrunkTimes("crash:a@0+500", 5)).toEqual([0]))
