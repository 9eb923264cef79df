/** The thorough counterpart of cluster.slow.test.ts. */
import { describe, expect, it } from "vitest"
import { breaks, holds } from "#search/testing"
import { slowTakeover, storm } from "../../demos/services/cluster/simulation.ts"
import { findPostgres } from "../../src/platform/postgres/supervisor.ts"
import { runScript } from "./cluster.fixtures.ts"

describe.skipIf(findPostgres() === undefined)("the cluster demo", () => {
  it("lets a replaced runner write during a takeover, unless both lock the token's row", async () => {
    const flawed = await runScript(slowTakeover, "max-token")
    expect(flawed.violations).toEqual(["runner1 set b to 2 after runner2 had taken it over"])
    expect(flawed.messages).toContainEqual(expect.stringMatching(/^Add .*amount 1/))
    expect((await runScript(slowTakeover, "locked-row")).verdict).toBe("holds")
    // The trace does not depend on earlier runs in this process.
    expect((await runScript(slowTakeover, "max-token")).digest).toBe(flawed.digest)
  })

  it("fails a search without the lock, and passes one with it", async () => {
    // Runs are slow. The same runs must fail without the lock, so they are enough to test it.
    const search = { seed: 2, numRuns: 42 }
    await breaks(storm, { design: { fence: "max-token" }, invariant: "one-runner-at-a-time", ...search })
    await holds(storm, search)
  })
})
