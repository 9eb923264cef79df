/** The speed of a Redis node with ioredis as its driver. It counts the CPU time of this process and of the server. */
import { execFileSync } from "node:child_process"
import { existsSync } from "node:fs"
import { join } from "node:path"
import { sweep } from "#search"
import { outsidePromises } from "#simulator/kernel"
import type { Scenario } from "#simulator/run"
import { loadScenarios } from "../../../src/cli/load/catalogue.ts"
import { findRedis, RedisServer } from "../../../src/platform/redis/server.ts"
import { assertCount, type Effort, median } from "./measure.ts"
import type { Table } from "./table.ts"

const folder = join(import.meta.dirname, "../../../demos/real-packages")

/** The CPU seconds so far of this process, and of the one server that its runs use in turn. */
const cpuSeconds = (): readonly [own: number, server: number] => {
  const server = RedisServer.borrow()
  const [, system, user] =
    /used_cpu_sys:(\S+)\s+used_cpu_user:(\S+)/.exec(String(server.control.query("INFO", "cpu"))) ?? []
  server.release()
  const own = process.cpuUsage()
  return [(own.user + own.system) / 1e6, Number(system) + Number(user)]
}

export const redis = async ({ runs, rounds }: Effort): Promise<Table> => {
  const found = findRedis()
  if (found instanceof Error) return { title: found.message, unit: "", rows: [] }
  if (!existsSync(join(folder, "node_modules/ioredis")))
    execFileSync("npm", ["ci", "--prefer-offline", "--ignore-scripts", "--no-audit"], { cwd: folder, stdio: "pipe" })
  const scenario = (await loadScenarios([join(folder, "ioredis/system.js")])).findLast(({ name }) =>
    name.endsWith("/storm"),
  ) as Scenario
  const pass = async () => {
    const before = cpuSeconds()
    const { tally, findings } = await outsidePromises(() => sweep(scenario, { seed: 1 }, 0, runs))
    assertCount("runs before a violation or an error", tally.runs - findings.length, runs)
    const [own = 0, server = 0] = cpuSeconds().map((seconds, nth) => seconds - (before[nth] ?? 0))
    return { own, server }
  }
  await pass()
  const passes = []
  while (passes.length < rounds) passes.push(await pass())
  return {
    title: "Runs of shake per CPU second, with ioredis and a real server. The first row must be at least 6.",
    unit: "runs/s",
    rows: [
      { name: "with the server's time", value: median(passes.map(({ own, server }) => runs / (own + server))) },
      { name: "without it", value: median(passes.map(({ own }) => runs / own)) },
    ],
  }
}
