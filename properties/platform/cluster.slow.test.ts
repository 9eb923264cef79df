/** The cluster demo runs Effect's cluster unmodified on Postgres. Its scripted scenarios show why 2 of its 3 fences are flawed. */
import { describe, expect, it } from "vitest"
import { frozenRunner } from "../../demos/services/cluster/simulation.ts"
import { findPostgres } from "../../src/platform/postgres/supervisor.ts"
import { runScript } from "./cluster.fixtures.ts"

describe.skipIf(findPostgres() === undefined)("the cluster demo", () => {
  it("loses acknowledged additions when a runner that relies on its lease alone is paused", async () => {
    expect((await runScript(frozenRunner, "none")).violations).toEqual([
      "runner1 set b to 2 after runner2 had taken it over",
      "b is 2, but additions of 7 were acknowledged",
    ])
    expect((await runScript(frozenRunner, "locked-row")).verdict).toBe("holds")
  })
})
