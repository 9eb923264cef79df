/** The outcome of an order covers all its attempts. */
import { expect, it } from "vitest"
import { facts, returns } from "#simulator/kit"
import { collect, defineScenario, run } from "#simulator/run"
import { Applied } from "#systems/replication"
import { Site } from "../../../src/systems/geodns/algorithm/messages.ts"
import { geodns } from "../../../src/systems/geodns/index.ts"

/** The device's DNS record expires at 61 s, and both name servers are down by then. */
const orderAt = (at: number) => {
  const calls = [
    { at: 1000, client: 2, call: { _tag: "visit" } },
    { at, client: 2, call: { _tag: "buy" } },
  ]
  const faults = "cut:us-east->us-west@60400+12s,crash:nameserver1@55s+20s,crash:nameserver2@55s+20s"
  const script = { calls, faults, calmAt: 76_000, until: 80_000 }
  const scenario = defineScenario({ system: geodns, parameters: { users: 0, orders: 1 }, script })
  const result = run(scenario, scenario.script(1), { digest: false, metrics: false })
  const [buy] = collect(returns(Site, "buy"), result)
  const isApplied = collect(facts(Applied), result).some(({ request }) => request !== "")
  return { outcome: buy?.outcome._tag, isApplied }
}

it("an order whose first attempt has no response is not refused when its later lookups fail", () =>
  expect(orderAt(60_500)).toEqual({ outcome: "unknown", isApplied: true }))

it("an order whose lookups all fail is refused", () =>
  expect(orderAt(62_000)).toEqual({ outcome: "refused", isApplied: false }))
