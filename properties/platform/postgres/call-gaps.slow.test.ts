/** A service that responds with an error of its own, because Postgres has refused something that is not simulated, is not accused. */

import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { postgres } from "#platform/postgres"
import type { System } from "#simulator/kit"

import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { callOnce } from "../network/simulate.ts"

const serviceThatRuns = (SQL: string) =>
  defineNodeSystem({
    name: "test",
    description: "A service responds with the status 500 to any error of Postgres.",
    nodes: { db: postgres({}), server: { program: "../../support/fixtures/postgres/one-query.ts", env: { SQL } } },
    calls: { call: fc.constant(null) },
    client: () => ({
      call: async () => {
        if (!(await fetch("http://server")).ok) throw new Error("it fails")
      },
    }),
    invariants: ({ available }) => ({ available: available("Calls succeed.") }),
  })

/** The final check of `available` fails for as long as the run lasts. */
const callBriefly = (system: System) => callOnce(system, "call", null, "", 1, 80_000)

describe.skipIf(findPostgres() === undefined)("a call that fails", () => {
  it("at a statement that is not simulated has no verdict", async () => {
    const { verdict, invariants } = await callBriefly(
      serviceThatRuns("SELECT pg_create_logical_replication_slot('changes', 'pgoutput')"),
    )
    expect([verdict, invariants[0]?.undecided]).toEqual(["unknown", expect.stringContaining("logical replication")])
  })

  it("at a wrong statement is a violation", async () => {
    expect((await callBriefly(serviceThatRuns("SELECT 1 / 0"))).verdict).toBe("violated")
  })
})
