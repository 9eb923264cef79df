/** The page of a run, for a test that has found one. The command writes it: a test is over before a promise is kept. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { keepInCorpus } from "#explore"
import type { Finding } from "#report"

/** Writes a run into a folder, as an input and as the page that plays it; says where that is, or why there is none. */
export const writePage = (folder: string, { result, invariant }: Finding, load: readonly string[]): string => {
  const kept = keepInCorpus(folder, result.input, invariant, result.digest)
  if (Result.isFailure(kept)) return `no page: ${kept.failure}`
  const input = kept.success
  const page = input.replace(/json$/, "html")
  const command = fileURLToPath(new URL("../bin/snowglobe", import.meta.url))
  const files = load.flatMap((file) => ["--load", file])
  const { status, stderr } = spawnSync(process.execPath, [command, "replay", input, "--save", page, ...files], {
    encoding: "utf8",
  })
  // It ends in 1 where the run breaks something, as this one does.
  return status === 1 ? `page    ${page}` : `no page: ${stderr.trim().split("\n").at(-1)}`
}
