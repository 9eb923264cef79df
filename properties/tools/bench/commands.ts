/** How long a user waits for a whole command, including its start and V8's warm-up. The README quotes these times. */
import { execFileSync, spawnSync } from "node:child_process"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { withProgress } from "../progress.ts"
import { assertCount, type Effort } from "./measure.ts"
import type { Row, Table } from "./table.ts"

const searches = [
  { scenario: "replication/storm", runs: 300 },
  { scenario: "cluster/storm", runs: 100 },
]

export const inSources = (path: string): string => fileURLToPath(new URL(`../../../src/${path}`, import.meta.url))

export const timeShake = (scenario: string, runs: number, clone = inSources("..")): Row => {
  const args = ["shake", scenario, "--runs", `${runs}`, "--jobs", "1"]
  const before = performance.now()
  const { stdout } = spawnSync(process.execPath, [join(clone, "src/bin/snowglobe"), ...args, "--json"], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  })
  const seconds = (performance.now() - before) / 1000
  assertCount(`runs of ${scenario}`, JSON.parse(stdout).runs, runs)
  return { name: args.join(" "), value: seconds }
}

export const commands = async ({ commandShare }: Effort): Promise<Table> => {
  // A user runs the compiled package.
  execFileSync(process.execPath, [inSources("setup/prepare.js")])
  const shown = withProgress("measuring", searches, ({ scenario }) => scenario)
  return {
    title: "Real time of one command, including its start. It depends on the machine, and so has no limit.",
    unit: "s",
    rows: Array.from(shown, ({ scenario, runs }) => timeShake(scenario, Math.ceil(runs * commandShare))),
  }
}
