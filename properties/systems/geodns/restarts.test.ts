/** A pause that overlaps the restart of a name server is no silence of that server. */
import * as Result from "effect/Result"
import { expect, it } from "vitest"
import { parseFaults, run } from "#simulator/run"
import { scenarioNamed } from "#systems"

const scenario = scenarioNamed("geodns/storm")
const upgrade = "upgrade:nameserver2+nameserver1+resolver1"

it.each([
  ["stops only once it resumes", 948, "yield/2", "pause:nameserver1@0ms+1000ms,stop:nameserver1@100ms+100ms"],
  [
    "is paused while it starts",
    186,
    "fifo",
    `${upgrade}@0ms+100ms,${upgrade}@100ms+100ms,pause:nameserver2@103ms+1000ms`,
  ],
] as const)("name-servers-respond holds if a server %s", (_, seed, strategy, spelled) => {
  const faults = Result.getOrThrow(parseFaults(spelled, 1))
  const input = { ...scenario.script(seed), operations: [], faults, strategy, calmAt: 1_300_000, until: 10_300_000 }
  const { invariants } = run(scenario, input, { keep: "nothing", minEnd: 2_000_000 })
  expect(invariants.find(({ name }) => name === "name-servers-respond")?.verdict).toBe("holds")
})
