/** How long a teacher waits for `snowglobe grade`. Half of the submissions are right, and so need all their runs. */
import { execFileSync, spawnSync } from "node:child_process"
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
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

const exercise = inSources("../demos/exercises/failover")

interface Cost {
  readonly seconds: number
  /** The peak of the command's own process. Each worker checks one answer, and has its own limit. */
  readonly kilobytes: number
}

const printsPeak = `data:text/javascript,process.on("exit", () => console.error(process.resourceUsage().maxRSS))`

const execute = (cwd: string, ...args: readonly string[]) => {
  const before = performance.now()
  const command = ["--import", printsPeak, inSources("bin/snowglobe"), ...args]
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: "utf8" })
  return { status, stdout, seconds: (performance.now() - before) / 1000, kilobytes: Number(/\d+\s*$/.exec(stderr)) }
}

/** Measures work on a class, in which each student has a copy of the exercise. It lies in the clone, so that it can import the library. */
const withClass = (students: number, measure: (folder: string) => Cost): Cost => {
  mkdirSync(inSources("../.snowglobe"), { recursive: true })
  const folder = mkdtempSync(inSources("../.snowglobe/class-"))
  try {
    for (let nth = 0; nth < students; nth++) {
      cpSync(exercise, join(folder, `class/${nth}/failover`), { recursive: true })
      writeFileSync(join(folder, `class/${nth}/failover/exercise.ts`), monitor(nth % 2 === 0 ? 8 : 3))
    }
    return measure(folder)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

const grade = (students: number, ...flags: readonly string[]): Cost =>
  withClass(students, (folder) => {
    const cost = execute(folder, "grade", exercise, "class", "--json", ...flags)
    const graded: readonly { readonly points: number }[] = JSON.parse(cost.stdout).students
    assertCount("right submissions", graded.filter(({ points }) => points === 1).length, students / 2)
    return cost
  })

const checkOneByOne = (students: number, ...flags: readonly string[]): Cost =>
  withClass(students, (folder) => {
    const all = Array.from({ length: students }, (_, nth) =>
      execute(folder, "check", `class/${nth}/failover`, ...flags),
    )
    assertCount("right answers", all.filter(({ status }) => status === 0).length, students / 2)
    return { seconds: all.reduce((sum, { seconds }) => sum + seconds, 0), kilobytes: 0 }
  })

export const grading = async ({ commandShare }: Effort): Promise<Table> => {
  // A user runs the compiled package.
  execFileSync(process.execPath, [inSources("setup/prepare.js")])
  const [few = 0, many = 0] = [10, 100].map((students) => 2 * Math.ceil((students * commandShare) / 2))
  const runs = ["--runs", `${Math.max(30, Math.ceil(1000 * commandShare))}`]
  const jobs = {
    [`${few} submissions`]: () => grade(few, ...runs),
    "a large class": () => grade(many, ...runs),
    "one core": () => grade(few, ...runs, "--jobs", "1"),
    "one check after another": () => checkOneByOne(few, ...runs),
  }
  const [small, large, serial, checks] = Array.from(
    withProgress("measuring", Object.entries(jobs), ([name]) => name),
    ([, measure]) => measure(),
  ) as [Cost, Cost, Cost, Cost]
  const row = (name: string, { seconds }: Cost, value: number, limit: number): Row => ({
    name,
    value: seconds,
    ratio: { value, limit },
  })
  return {
    title: "Real time of grade failover, on an idle machine. The name of a row says what its ratio compares.",
    unit: "s",
    rows: [
      { name: `${few} submissions`, value: small.seconds },
      row(
        `${many} submissions: time for each, against ${few}`,
        large,
        large.seconds / many / (small.seconds / few),
        1.1,
      ),
      row(`${many} submissions: peak memory, against ${few}`, large, large.kilobytes / small.kilobytes, 1.2),
      row(`${few} submissions on one core, against check`, serial, serial.seconds / checks.seconds, 1),
    ],
  }
}
