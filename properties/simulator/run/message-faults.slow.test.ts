/** Random faults of messages must hit links that have traffic. */
import { expect, it } from "vitest"
import { drawValues, run } from "#simulator/run"
import { scenarioNamed } from "#systems"

it.each(["reorder", "duplicate"])("most random runs of the ring that draw `%s` also inject it", (kind) => {
  const storm = scenarioNamed("ring/storm")
  const drawn = drawValues(storm.inputs, { seed: 5, numRuns: 150 }).filter(({ faults }) =>
    faults.some((fault) => fault.kind === kind),
  )
  const injected = drawn.filter((input) => kind in run(storm, input, { keep: "nothing" }).faultsFired)
  expect(injected.length / drawn.length).toBeGreaterThan(0.6)
})
