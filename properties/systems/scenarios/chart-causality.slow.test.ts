/** A chart never draws an event before it happens, so a fault cannot change what the chart shows before that fault. */
import * as Result from "effect/Result"
import { expect, it } from "vitest"
import { type ChartView, parseFaults, run, toSeconds } from "#simulator/run"
import { finish } from "#simulator/util"
import { scenarios } from "#systems"
import { read } from "../../../src/search/report/card/rerunner.ts"

/** The values of each layer in the intervals that have ended by a time in seconds. */
const valuesBefore = (charts: readonly ChartView[], time: number, only?: string) =>
  charts.flatMap(({ from, every, layers }) =>
    layers
      .filter(({ label }) => only === undefined || label === only)
      .map(({ values }) => values.slice(0, Math.floor((time - from) / every))),
  )

it.each([
  { name: "web/retry-storm", fault: "isolate:server@10s+4s" },
  { name: "web/slow-query", fault: "pause:db@5s+2500" },
  { name: "balancer/dead-server", fault: "isolate:server2@3001+1s" },
  { name: "cache-eviction/scan-pollution", fault: "pause:cache@501+100" },
  { name: "cluster/shard-joins", fault: "power:us-east@3251+500" },
  // A crash loses the server's count of its latest successes, so those are missing from the chart.
  { name: "fleet/no-headroom", fault: "crash:machine2@12s+2s", only: "fail" },
])("$fault changes the charts of $name only from then on", ({ name, fault, only }) => {
  const scenario = scenarios.find((each) => each.name === name) ?? expect.fail("There is no such scenario.")
  const card = scenario.card ?? expect.fail("The scenario has no card.")
  const [added = expect.fail("There is no fault.")] = Result.getOrThrow(parseFaults(fault))
  const script = scenario.script(1)
  const problem = finish(read(run(scenario, script)))
  const faulty = finish(read(run(scenario, { ...script, faults: [...script.faults, added] })))
  const chartsOf = (each: typeof problem) =>
    card.views(each, { isFix: false, problem, subjects: [] }).filter((view) => view.kind === "chart")
  const [actual, expected, faultAt] = [chartsOf(faulty), chartsOf(problem), toSeconds(added.at)]

  expect(valuesBefore(actual, faultAt, only)).toEqual(valuesBefore(expected, faultAt, only))
  expect(valuesBefore(actual, problem.end, only)).not.toEqual(valuesBefore(expected, problem.end, only))
})
