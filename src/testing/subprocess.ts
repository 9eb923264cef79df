/** `holds` on other machines: it runs `snowglobe shake`, which sends the runs to the workers of a queue. */

import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { type EveryKind, keepInCorpus, filesToLoad } from "#explore"
import type { Design } from "#kit"
import type { Finding } from "#report"
import type { Scenario } from "#run"

const source = import.meta.url.endsWith(".ts")
const command = fileURLToPath(new URL(source ? "../cli/bin.ts" : "../cli/bin.js", import.meta.url))

/** What `holds` and `snowglobe shake` both know. */
interface Options {
  readonly design?: Design
  readonly invariant?: string
  readonly corpus?: string
  readonly every?: EveryKind
  readonly seed?: number
  readonly numRuns?: number
  readonly unknown?: "allow"
}

/** Throws what `snowglobe shake` says, unless it holds. */
export const assertRemote = (scenario: Scenario, queue: string, options: Options): void => {
  const { design = {}, invariant, corpus, every, seed, numRuns, unknown } = options
  const load = filesToLoad(scenario)
  if (load.length === 0) {
    throw new Error(`${scenario.name}: remote workers cannot load a test file; define the system in a separate module`)
  }
  const flags = { invariant, corpus, every, seed: seed === undefined ? undefined : seed >>> 0, runs: numRuns }
  const args = [
    ...(source ? ["--conditions=snowglobe-source"] : []),
    command,
    "shake",
    scenario.name,
    ...load.flatMap((file) => ["--load", file]),
    ...Object.entries(design).flatMap(([choice, value]) => ["--design", `${choice}=${value}`]),
    ...Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}`, `${value}`])),
  ]
  // Others can read a command line, and the URL holds a password.
  const env = { ...process.env, SNOWGLOBE_QUEUE: queue }
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", env, maxBuffer: 2 ** 30 })
  if (status === 0 || (status === 2 && unknown === "allow")) return
  const [last = ""] = stderr.trimEnd().split("\n").slice(-1)
  throw new Error(status === 1 || status === 2 ? stdout.trimEnd() : last)
}

/** The page of a run, for a test that has found one. The command writes it: a test is over before a promise is kept. */

/** Writes a run into a folder, as an input and as the page that plays it; says where that is, or why there is none. */
export const writePage = (folder: string, { result, invariant }: Finding, load: readonly string[]): string => {
  const kept = keepInCorpus(folder, result.input, invariant, result.digest)
  if (Result.isFailure(kept)) return `no page: ${kept.failure}`
  const input = kept.success
  const page = input.replace(/json$/, "html")
  const executable = fileURLToPath(new URL("../bin/snowglobe", import.meta.url))
  const files = load.flatMap((file) => ["--load", file])
  const { status, stderr } = spawnSync(process.execPath, [executable, "replay", input, "--save", page, ...files], {
    encoding: "utf8",
  })
  // It ends in 1 where the run breaks something, as this one does.
  return status === 1 ? `page    ${page}` : `no page: ${stderr.trim().split("\n").at(-1)}`
}
