/** The speed of unmodified Node services: with Express, and with a Redis node. */
import { checkRange } from "#search"
import { outsidePromises } from "#simulator/kernel"
import type { Scenario } from "#simulator/run"
import { loadScenarios } from "../../../src/cli/load/catalogue.ts"
import { findRedis, RedisServer } from "../../../src/platform/redis/server.ts"
import { realPackage } from "../real-packages.ts"
import { assertCount, cpuMicros, type Effort, eachRound, median } from "./measure.ts"
import type { Table } from "./table.ts"

const stormOf = async (demo: string): Promise<Scenario> =>
  (await loadScenarios([realPackage(`${demo}/system.js`)])).findLast(({ name }) => name.endsWith("/storm")) as Scenario

/** Repeats a measurement, after a first one that warms V8 up. */
const repeated = async <A>(rounds: number, measure: () => Promise<A>): Promise<readonly A[]> => {
  const results = []
  for (const _ of eachRound(rounds + 1)) results.push(await measure())
  return results.slice(1)
}

/** The services of the Express tutorial. Their invariant is checked at the end, so a run that violates it is as long as any other. */
export const express = async ({ runs, rounds }: Effort): Promise<Table> => {
  const scenario = await stormOf("express")
  const rates = await repeated(rounds, async () => {
    const before = cpuMicros()
    const { tally } = await outsidePromises(() => checkRange(scenario, { seed: 1, keepGoing: true }, 0, runs))
    assertCount("runs", tally.runs, runs)
    return (1e6 * runs) / (cpuMicros() - before)
  })
  return {
    title: "Runs of shake per CPU second, with 2 Express services.",
    unit: "runs/s",
    rows: [{ name: scenario.name, value: median(rates) }],
  }
}

/** The CPU seconds so far of this process, and of the one server that its runs use in turn. */
const cpuSeconds = (): readonly [own: number, server: number] => {
  const server = RedisServer.borrow()
  const [, system, user] =
    /used_cpu_sys:(\S+)\s+used_cpu_user:(\S+)/.exec(String(server.control.query("INFO", "cpu"))) ?? []
  server.release()
  const own = process.cpuUsage()
  return [(own.user + own.system) / 1e6, Number(system) + Number(user)]
}

/** A Redis node with ioredis as its driver. It counts the CPU time of this process and of the server. */
export const redis = async ({ runs, rounds }: Effort): Promise<Table> => {
  const found = findRedis()
  if (found instanceof Error) return { title: found.message, unit: "", rows: [] }
  const scenario = await stormOf("ioredis")
  const passes = await repeated(rounds, async () => {
    const before = cpuSeconds()
    const { tally, findings } = await outsidePromises(() => checkRange(scenario, { seed: 1 }, 0, runs))
    assertCount("runs before a violation or an error", tally.runs - findings.length, runs)
    const [own = 0, server = 0] = cpuSeconds().map((seconds, nth) => seconds - (before[nth] ?? 0))
    return { own, server }
  })
  return {
    title: "Runs of shake per CPU second, with ioredis and a real server. The first row must be at least 6.",
    unit: "runs/s",
    rows: [
      { name: "with the server's time", value: median(passes.map(({ own, server }) => runs / (own + server))) },
      { name: "without it", value: median(passes.map(({ own }) => runs / own)) },
    ],
  }
}
