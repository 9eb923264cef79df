/** Generates the cluster's table of what still works while each tier is down, from one run for each row. */
import { returns } from "#simulator/kit"
import { collect, defineScenario, run } from "#simulator/run"
import { cluster } from "#systems/cluster"
import { Calls } from "../../../src/systems/cluster/algorithm/messages.ts"
import { savedPages } from "../../../src/systems/cluster/invariants/ledger.ts"

const rows = {
  DNS: /^ns/,
  "The gateways": /^g/,
  "The shard map": /^m/,
  "One of 2 shards": /^s1/,
  "All shards": /^s\d/,
  "The queue": /^b/,
  "The views": /^p/,
}

/** The tier is down from 2 s on. The customer c1 has ordered before that. The others order during the outage, and then open their pages. */
const call = (at: number, client: number, _tag: "order" | "look") => ({ at, client, call: { _tag } })
const others = [2, 3, 4, 5, 6]
const calls = [
  call(500, 1, "order"),
  call(6000, 1, "look"),
  ...others.flatMap((client) => [call(6000, client, "order"), call(10_000, client, "look")]),
]

const share = (results: readonly boolean[]): string =>
  results.length === 0 ? "–" : results.every(Boolean) ? "yes" : results.some(Boolean) ? "some" : "no"

const cellsOf = (down: RegExp): readonly string[] => {
  const faults = cluster.nodes({ shards: 2, spare: 1 }).flatMap(({ id }) => (down.test(id) ? `crash:${id}@2s` : []))
  const script = { calls, faults: faults.join(), calmAt: 14_000, until: 14_000 }
  const scenario = defineScenario({ system: cluster, script })
  const result = run(scenario, scenario.script(1))
  const ended = collect(
    returns(Calls).map(({ id, call, outcome }, { node }) => ({
      id,
      node,
      tag: call._tag,
      isOk: outcome._tag === "ok",
    })),
    result,
  )
  const shown = collect(savedPages, result).map(({ added }) => added)
  const orders = ended.filter(({ node, tag }) => node !== "c1" && tag === "order")
  const confirmed = orders.filter(({ isOk }) => isOk)
  const pageOf = (customer: string) => ended.some(({ node, tag, isOk }) => node === customer && tag === "look" && isOk)
  return [
    share(orders.map(({ isOk }) => isOk)),
    share(confirmed.map(({ id }) => shown.includes(id))),
    share([pageOf("c1")]),
    share(confirmed.map(({ node }) => pageOf(node))),
  ]
}

export const tierRows = (): readonly (readonly string[])[] =>
  Object.entries(rows).map(([name, down]) => [name, ...cellsOf(down)])
