/**
 * A corpus: a folder of inputs that broke something once. They are small files that people can read, and are tried before
 * anything new: a mistake that comes back is found at once.
 */

import { mkdirSync, readdirSync } from "node:fs"
import { join } from "node:path"
import * as Result from "effect/Result"
import { type Input, named, quote, readSaved, type Scenario, saveInput, trouble, wrongInput } from "#run"

/** What a file of a corpus is called: what broke, where, and which run it is. */
const nameOf = (input: Input, invariant: string, digest: string): string =>
  `${input.scenario.replaceAll("/", "-")}.${invariant}.${digest.slice(0, 8)}.json`

export interface CorpusEntry {
  readonly path: string
  /** Under the scenario's own design: it is to be played under others. */
  readonly input: Input
  /** Why it cannot be played any more, where the system has changed since. */
  readonly wrong: string | undefined
}

/** The inputs of a scenario in a corpus, in the order of their names; none where there is no such folder yet. */
export const readCorpus = (folder: string, scenario: Scenario): Result.Result<readonly CorpusEntry[], string> => {
  let names: readonly string[]
  try {
    names = readdirSync(folder)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return Result.succeed([])
    return Result.fail(`cannot read the corpus ${quote(folder)}: ${trouble(error)}`)
  }
  const all: CorpusEntry[] = []
  for (const name of [...names].filter((each) => each.endsWith(".json")).sort()) {
    const path = join(folder, name)
    const read = readSaved(path)
    if (Result.isFailure(read)) return Result.fail(read.failure)
    if (named([scenario], read.success.input.scenario) === undefined) continue
    const input = { ...read.success.input, scenario: scenario.name, design: {} }
    all.push({ path, input, wrong: wrongInput(scenario, input) })
  }
  return Result.succeed(all)
}

/** Keeps an input in a corpus, under a name that says what it breaks. Returns the path of its file. */
export const keepInCorpus = (
  folder: string,
  input: Input,
  invariant: string,
  digest: string,
): Result.Result<string, string> => {
  try {
    mkdirSync(folder, { recursive: true })
  } catch (error) {
    return Result.fail(`cannot write the corpus ${quote(folder)}: ${trouble(error)}`)
  }
  const path = join(folder, nameOf(input, invariant, digest))
  return Result.map(saveInput(path, input, digest, invariant), () => path)
}
