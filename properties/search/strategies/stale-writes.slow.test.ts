/** Tests the strategy that lands a paused node's write inside another node's transaction. */
import { expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { postgres } from "#platform/postgres"
import { executeBatchRun, targetedRun } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { scheduleOf } from "../../../src/search/schedule.ts"

const lease = defineScenario({
  system: defineNodeSystem({
    name: "lease",
    description: "Two workers compete for a lease.",
    nodes: {
      db: postgres({
        setup:
          "CREATE TABLE lease AS SELECT '' AS owner, 'epoch'::timestamptz AS ends; CREATE TABLE log (id serial, token int)",
        watch: {
          stale: "SELECT late.id FROM log late JOIN log newer ON newer.id < late.id AND newer.token > late.token",
        },
      }),
      worker: { count: 2, program: "../../support/fixtures/postgres/lease.ts" },
    },
    invariants: ({ facts }) => ({
      fenced: always("The tokens in the log never decrease.", ({ on, check }) =>
        on(facts("stale"), (rows) => check((rows as readonly unknown[]).length === 0)),
      ),
    }),
  }),
  storm: { millis: 8000, settleMillis: 1000 },
})

it.skipIf(findPostgres() === undefined)("finds a write that an uncommitted takeover does not fence off", () =>
  outsidePromises(() => {
    // Like `shake`, this runs the script first, because the first run of a process only finds out that promises are needed.
    run(lease, lease.script(1))
    expect(scheduleOf(lease)).toContain("writes")
    const isFound = Array.from({ length: 20 }, (_, nth) => 4 * nth + 2).some((nth) => {
      const next = targetedRun(lease, (input) => input, 1, nth, "writes")
      const { verdict } = executeBatchRun(lease, next)
      return next.how === "late writes from paused nodes" && verdict === "violated"
    })
    expect(isFound).toBe(true)
  }),
)
