/**
 * Compares whole searches with those of another commit. Many small losses of speed each stay below a limit, but add up against an old
 * commit. The two sides alternate, so that a change of the machine's speed affects both.
 */
import { execFileSync } from "node:child_process"
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs"
import { homedir } from "node:os"
import { join } from "node:path"
import { withProgress } from "../progress.ts"
import { inSources, timeShake } from "./commands.ts"
import { median, medianRatio } from "./measure.ts"
import type { Row, Table } from "./table.ts"

export interface Search {
  readonly scenario: string
  readonly runs: number
}

/** As many runs as a user waits for, because the later ones use other strategies than the first. */
export const usualSearches: readonly Search[] = [
  ...["replication", "ring", "queue", "projection", "geodns"].map((name) => ({ scenario: `${name}/storm`, runs: 300 })),
  { scenario: "cluster/storm", runs: 100 },
]

/** The ratio up to which a difference may be noise. */
const maxRatio = 1.1

const root = inSources("..")

/** The folder of a commit, with its own dependencies. It is kept for the next comparison, outside the clone, where Vitest would find its tests. */
export const checkOut = (hash: string): string => {
  const folder = join(homedir(), ".cache/snowglobe/commits", hash)
  if (existsSync(folder)) return folder
  const draft = `${folder}.partial`
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  const input = execFileSync("git", ["archive", hash], { cwd: root, maxBuffer: Number.POSITIVE_INFINITY })
  execFileSync("tar", ["-x"], { cwd: draft, input })
  execFileSync("npm", ["ci"], { cwd: draft, stdio: ["ignore", 2, 2] })
  renameSync(draft, folder)
  return folder
}

/** Times each search in the working tree and in the clone `other`. */
export const drift = (other: string, searches: readonly Search[], pairs: number): Table => {
  const sides = [root, other]
  // The first command of a clone compiles it.
  for (const clone of sides) execFileSync(process.execPath, [join(clone, "src/setup/prepare.js")])
  const rowOf = ({ scenario, runs }: Search): Row => {
    const rounds = Array.from({ length: pairs }, () => sides.map((clone) => timeShake(scenario, runs, clone).value))
    const [now = [], before = []] = sides.map((_, side) => rounds.map((pair) => pair[side] as number))
    return {
      name: `${scenario}, ${runs} runs`,
      value: median(now),
      ratio: { value: medianRatio(now, before), limit: maxRatio },
    }
  }
  return {
    title: `Real time of shake on one core, with its start. The ratio compares it with the other commit, in ${pairs} pairs.`,
    unit: "s",
    rows: Array.from(
      withProgress("measuring", searches, ({ scenario }) => scenario),
      rowOf,
    ),
  }
}
