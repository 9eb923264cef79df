/** How the time of a whole command grows with the nodes of its system. */
import { execFileSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { inSources } from "./commands.ts"
import { type Effort, eachRound, median, medianRatio } from "./measure.ts"
import type { Table } from "./table.ts"

const system = fileURLToPath(new URL("idle-nodes.ts", import.meta.url))

/** It throws unless the run holds. */
const secondsWith = (nodes: number): number => {
  const before = performance.now()
  execFileSync(process.execPath, [inSources("bin/snowglobe"), "run", "pings/storm", "--load", system], {
    env: { ...process.env, NODES: `${nodes}` },
  })
  return (performance.now() - before) / 1000
}

/** The limit on the time of 10× the nodes. It is a requirement, and not a measured ratio. */
const maxGrowth = 12

export const sizes = async ({ rounds, commandShare }: Effort): Promise<Table> => {
  // A user runs the compiled package.
  execFileSync(process.execPath, [inSources("setup/prepare.js")])
  const [few, many] = [1000 * commandShare, 10_000 * commandShare]
  const pairs = Array.from(eachRound(rounds), () => ({ small: secondsWith(few), large: secondsWith(many) }))
  const [small, large] = [pairs.map(({ small }) => small), pairs.map(({ large }) => large)]
  return {
    title: "Real time of snowglobe run, including its start. The ratio compares the two sizes.",
    unit: "s",
    rows: [
      { name: `${few} nodes`, value: median(small) },
      { name: `${many} nodes`, value: median(large), ratio: { value: medianRatio(large, small), limit: maxGrowth } },
    ],
  }
}
