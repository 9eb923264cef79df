/** A call that begins at the time of a return still comes after it. Each test gives wrong responses to a real invariant. */
import { Effect } from "effect"
import { defineSystem, simulate } from "snowglobe"
import { expect, it } from "vitest"
import { invariants as backup } from "../../../src/systems/patterns/backup/invariants.ts"
import { Ledger } from "../../../src/systems/patterns/backup/point-in-time-recovery.ts"
import { invariants as cdn } from "../../../src/systems/patterns/cdn/invariants.ts"
import { Site } from "../../../src/systems/patterns/cdn/messages.ts"

const base = { name: "wrong", description: "Its client returns fixed responses.", nodes: { server: Effect.void } }
const respond =
  <const A>(response: A) =>
  () =>
    Effect.delay(Effect.succeed(response), 10)
const withoutPause = <const Calls extends readonly object[]>(...calls: Calls) =>
  calls.map((call: Calls[number]) => ({ at: 100, client: 1, call }))

it("a CDN's page without a TTL must have the release that was just published", () => {
  const system = defineSystem({
    ...base,
    calls: Site.omit("purge", "images"),
    client: { publish: respond(2), account: () => Effect.never, page: respond({ release: 1, url: "", logo: null }) },
    invariants: { rule: cdn["staleness-stays-within-the-ttl"] },
    parameters: { ttl: { description: "The TTL.", default: 0, min: 0, max: 0 } },
  })
  expect(simulate(system, { calls: withoutPause({ _tag: "publish" }, { _tag: "page" }) }).verdict).toBe("violated")
})

it("a restore that has a transfer must have the one that was acknowledged just before it", () => {
  const rows = (["out", "in"] as const).map((kind) => ({ transaction: 0, transfer: "t2", kind }))
  const system = defineSystem({
    ...base,
    calls: Ledger,
    client: { transfer: respond({ transaction: 0 }), restore: respond({ time: 0, rows }) },
    invariants: { rule: backup["restores-match-transfers"] },
  })
  const calls = withoutPause({ _tag: "transfer" }, { _tag: "transfer" }, { _tag: "restore", hoursAgo: 0 })
  expect(simulate(system, { calls }).invariants[0]?.violation?.because).toContain("lacks transfer t1")
})
