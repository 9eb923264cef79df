// @module-tag slow
/** Monitoring added to other scenarios: the dashboard alone identifies the faulty server. */
import { expect, it } from "vitest"
import type { Completion } from "#consistency"
import { run } from "#run"
import { monitored, scenarios } from "#scenarios"
import { Kind } from "#sim"
import type { ServerRow } from "../../../src/systems/monitoring/collector.ts"
import { sample } from "../../support/thorough/scale.ts"
import { faults, withoutStacks } from "../play.ts"

withoutStacks()

/** Long enough for several dashboard queries. */
const untilMicros = 30_000_000

/** The dashboard's rows at each query. */
const dashboardsOf = (name: string, faultText: string): readonly (readonly ServerRow[])[] => {
  const scenario = scenarios.find((each) => each.name === name)
  if (scenario === undefined) throw new Error(`No scenario ${name}.`)
  const withMonitoring = monitored(scenario)
  const { trace } = run(withMonitoring, {
    ...withMonitoring.script(1, untilMicros),
    faults: faultText === "" ? [] : faults(faultText),
  })
  return [...trace].flatMap(({ kind, value }) => {
    if (kind !== Kind.return) return []
    const { call, outcome } = value as Completion
    return (call as { readonly _tag: string })._tag === "servers" && outcome._tag === "ok"
      ? [outcome.value as readonly ServerRow[]]
      : []
  })
}

/** The fault-free run of each scenario, which its tests share. */
const baselines = new Map<string, readonly (readonly ServerRow[])[]>()

const urgency = { unreachable: 2, overloaded: 1, healthy: 0 }

/** The most suspicious server: an unreachable one, else an overloaded one, else one that is slower than in the fault-free run. */
const suspect = (now: readonly ServerRow[], baseline: readonly ServerRow[]): string | undefined => {
  const slowdown = (row: ServerRow): number => {
    const expected = baseline.find(({ server }) => server === row.server)
    return (row.selfTime + 1) / ((expected?.selfTime ?? 0) + 1)
  }
  return now.toSorted((a, b) => urgency[b.health] - urgency[a.health] || slowdown(b) - slowdown(a))[0]?.server
}

it.each(
  sample(
    [
      ["web/retry-storm", "slow-cpu:db=3x@10s+10s"],
      ["web/retry-storm", "pause:server@10s+60s"],
      ["balancer/dead-server", "slow-cpu:server2=20x@5s+60s"],
      ["cache/stampede", "crash:cache1@5s+60s"],
    ] as const,
    4,
  ),
)("the dashboard of %s, compared with a fault-free run, identifies the target of %s", (name, fault) => {
  const target = /:([^=@]+)/.exec(fault)?.[1]
  const baseline = baselines.get(name) ?? dashboardsOf(name, "")
  baselines.set(name, baseline)
  // Use the second-to-last query, because the last may come after recovery.
  expect(suspect(dashboardsOf(name, fault).at(-2) ?? [], baseline.at(-2) ?? [])).toBe(target)
})
