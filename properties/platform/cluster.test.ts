// @module-tag slow
/** The cluster in demos/ is Effect's own, as it is: on simulated nodes a frozen runner undoes what was confirmed, unless the database refuses it. */
import { execFileSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { run, type Scenario } from "#run"
import { holds } from "#testing"
import { Kind } from "#world"
import { fencedFrozenRunner, fencedStorm, frozenRunner, storm } from "../../demos/cluster/simulation.ts"
import { isThorough } from "../thorough.ts"

const played = (scenario: Scenario) => {
  const { digest, invariants, trace } = run(scenario, scenario.story(1))
  const [part] = Object.values(scenario.parts)
  const said = new Set([...trace].flatMap(({ kind, value }) => (kind === Kind.deliver ? part?.system.say(value) : [])))
  return { digest, said, broken: invariants.flatMap(({ name, verdict }) => (verdict === "violated" ? name : [])) }
}

it("forgets what was confirmed where a runner freezes and has nothing but a lease", () => {
  const first = played(frozenRunner)
  expect(first.broken).toEqual(["one-runner-at-a-time", "what-is-confirmed-is-counted"])
  expect([...first.said]).toEqual(
    expect.arrayContaining(["Add id a3, amount 5", "7", "ping", "SELECT * FROM changes ORDER BY id", "6 rows"]),
  )
  expect(played(fencedFrozenRunner).broken).toEqual([])
  // Whatever has run before.
  expect(played(frozenRunner)).toEqual(first)
})

const demo = fileURLToPath(new URL("../../demos/cluster/simulation.ts", import.meta.url))
const cli = fileURLToPath(new URL("../../src/cli/bin.ts", import.meta.url))

it.runIf(isThorough)("comes to the same in another process", () => {
  const { digest } = played(fencedFrozenRunner)
  const command = [cli, "run", fencedFrozenRunner.name, "--load", demo, "--json"]
  expect(execFileSync("node", ["--conditions=snowglobe-source", ...command], { encoding: "utf8" })).toContain(digest)
})

it.runIf(isThorough)("is found out by storms, and holds with fencing tokens", async () => {
  await expect(holds(storm, { seed: 2, numRuns: 1000 })).rejects.toThrow("A counter lives on one runner at a time.")
  await holds(fencedStorm, { seed: 2, numRuns: 300 })
})
