/** How long a teacher waits for `snowglobe grade`. Half of the submissions are right, and so need all their runs. */
import { execFileSync } from "node:child_process"
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { withProgress } from "../progress.ts"
import { inSources } from "./commands.ts"
import { assertCount, type Effort } from "./measure.ts"
import type { Row, Table } from "./table.ts"

/** An answer to `failover`, which is right from 8 successes on. */
const monitor = (successes: number): string => `export const startMonitor = (region: string) => {
  let history = ""
  return (isHealthy: boolean) => {
    history = (history + (isHealthy ? "+" : "-")).slice(-${successes})
    if (history.endsWith("---")) region = "standby"
    if (history === "+".repeat(${successes})) region = "primary"
    return region
  }
}
`

const timeGrading = (students: number, runs: number): Row => {
  const cwd = mkdtempSync(join(tmpdir(), "snowglobe-bench-"))
  try {
    for (let nth = 0; nth < students; nth++) {
      mkdirSync(join(cwd, `class/${nth}`), { recursive: true })
      writeFileSync(join(cwd, `class/${nth}/exercise.ts`), monitor(nth % 2 === 0 ? 8 : 3))
    }
    const args = ["grade", inSources("../demos/exercises/failover"), "class", "--runs", `${runs}`, "--json"]
    const before = performance.now()
    const json = execFileSync(process.execPath, [inSources("bin/snowglobe"), ...args], { cwd, encoding: "utf8" })
    const seconds = (performance.now() - before) / 1000
    const graded: readonly { readonly points: number }[] = JSON.parse(json).students
    assertCount("right submissions", graded.filter(({ points }) => points === 1).length, students / 2)
    return { name: `grade failover, ${students} submissions`, value: seconds }
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

export const grading = async ({ commandShare }: Effort): Promise<Table> => {
  // A user runs the compiled package.
  execFileSync(process.execPath, [inSources("setup/prepare.js")])
  const classes = [10, 100].map((students) => 2 * Math.ceil((students * commandShare) / 2))
  const runs = Math.max(30, Math.ceil(1000 * commandShare))
  return {
    title: "Real time of grading a class on all cores. It depends on the machine, and so has no limit.",
    unit: "s",
    rows: Array.from(
      withProgress("measuring", classes, (students) => `${students} submissions`),
      (students) => timeGrading(students, runs),
    ),
  }
}
