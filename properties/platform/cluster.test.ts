// @module-tag slow
/** The cluster demo runs Effect's cluster unmodified on Postgres. Its scripted scenarios show why 2 of its 3 fences are flawed. */
import { describe, expect, it } from "vitest"
import { breaks, holds } from "#search/testing"
import { Kind, outsidePromises } from "#simulator/kernel"
import { run, type Scenario } from "#simulator/run"
import { frozenRunner, slowTakeover, storm } from "../../demos/services/cluster/simulation.ts"
import { findPostgres } from "../../src/platform/postgres/supervisor.ts"

const runScript = async (scenario: Scenario, fence: string) => {
  const { digest, verdict, invariants, trace } = await outsidePromises(() =>
    run(scenario, { ...scenario.script(1), design: { fence } }),
  )
  const [part] = Object.values(scenario.parts)
  const messages = [...trace].flatMap(({ kind, value }) => (kind === Kind.deliver ? part?.system.format(value) : []))
  return { digest, verdict, messages, violations: invariants.flatMap(({ violation }) => violation?.because ?? []) }
}

describe.skipIf(findPostgres() === undefined)("the cluster demo", () => {
  it("lets a replaced runner write during a takeover, unless both lock the token's row", {
    tags: "thorough",
  }, async () => {
    const flawed = await runScript(slowTakeover, "max-token")
    expect(flawed.violations).toEqual(["runner1 set b to 2 after runner2 had taken it over"])
    expect(flawed.messages).toContainEqual(expect.stringMatching(/^Add .*amount 1/))
    expect((await runScript(slowTakeover, "locked-row")).verdict).toBe("holds")
    // The trace does not depend on earlier runs in this process.
    expect((await runScript(slowTakeover, "max-token")).digest).toBe(flawed.digest)
  })

  it("loses acknowledged additions when a runner that relies on its lease alone is paused", async () => {
    expect((await runScript(frozenRunner, "none")).violations).toEqual([
      "runner1 set b to 2 after runner2 had taken it over",
      "b is 2, but additions of 7 were acknowledged",
    ])
    expect((await runScript(frozenRunner, "locked-row")).verdict).toBe("holds")
  })

  it("fails a search without the lock, and passes one with it", { tags: "thorough" }, async () => {
    // A run takes 2 s or more. The same runs must fail without the lock, so they are enough to test it.
    const search = { seed: 2, numRuns: 30 }
    await breaks(storm, { design: { fence: "max-token" }, invariant: "one-runner-at-a-time", ...search })
    await holds(storm, search)
  })
})
