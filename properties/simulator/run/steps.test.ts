// @module-tag slow
/** A run must not depend on where it is paused. */
import { describe, expect, it } from "vitest"
import { Run, run, runInSteps } from "#simulator/run"
import { scenarios } from "#systems"
import { rotating } from "../../support/thorough/scale.ts"
import { playing } from "../../systems/play.ts"

const steps: Readonly<Record<string, (paused: Run) => void>> = {
  "after every event": (paused) => paused.advance(paused.input.until, 1),
  "after every 250 events": (paused) => paused.advance(paused.input.until, 250),
  "every 7 ms": (paused) => paused.advance(paused.now + 7000),
  "by a breakpoint at every trace entry": (paused) => {
    paused.breakpoint = () => true
    paused.advance(paused.input.until)
  },
}

// This scenario has events at exactly the time of its first completion check.
const coinciding = scenarios.find(({ name }) => name === "fleet/self-healing-outage") ?? expect.fail("It is missing.")

describe.each([...new Set([coinciding, ...rotating(scenarios, 40)])])("$name", (scenario) => {
  it.each(Object.entries(steps))("has the same trace and verdicts if it is paused %s", (_, step) => {
    const paused = new Run(scenario, scenario.script(1))
    // Entering the sandbox for each step would take most of the time.
    paused.world.simulation.sandbox.enter(() => {
      while (!paused.ended) step(paused)
    })
    const { digest, outcome, virtualMicros, invariants } = run(scenario, scenario.script(1))
    expect(paused.result()).toMatchObject({
      digest,
      outcome,
      virtualMicros,
      invariants: invariants.map(({ verdict }) => ({ verdict })),
    })
  })
})

it.each([7, 250])("a run that leaves the sandbox every %i events has the digest of an uninterrupted run", (events) => {
  const running = runInSteps(coinciding, coinciding.script(1), {}, events)
  let next = running.next()
  while (next.done !== true) next = running.next()
  expect(next.value.digest).toBe(run(coinciding, coinciding.script(1)).digest)
})

it("a run in steps continues when its horizon moves", () => {
  const scenario = playing("replication").named("backlog")
  const input = { ...scenario.script(1), size: { apply: 2000 } }
  const late: number[] = []
  for (const { now } of runInSteps(scenario, input, { digest: false }, 250))
    if (now > input.until && late.push(now) === 2) break
  expect(new Set(late).size).toBe(2)
})
