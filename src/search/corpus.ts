/**
 * The corpus: a folder of past counterexamples, as JSON files. They run before new inputs, so a regression is found at
 * once.
 */

import { existsSync, mkdirSync, readdirSync } from "node:fs"
import { join } from "node:path"
import * as Result from "effect/Result"
import {
  allFaultsOf,
  checkOutput,
  exceedsLimits,
  formatFault,
  formatFileError,
  type Input,
  noLimits,
  readSaved,
  type Scenario,
  saveInput,
  validateInput,
} from "#simulator/run"
import { quote } from "#simulator/text"
import { deepEqual } from "#simulator/util"

/** A name as a part of a file's name on any system: no separator, no leading dot, and at most 100 of its 255 bytes. */
const asFileName = (name: string): string => {
  const safe = name.replace(/[\p{C}/\\:*?"<>|]|^\./gu, "-")
  return safe.slice(0, new TextEncoder().encodeInto(safe, new Uint8Array(100)).read)
}

/** A corpus file is named after the scenario, the violated invariant and the digest. */
const nameOf = (input: Input, invariant: string, digest: string): string =>
  `${asFileName(input.scenario)}.${asFileName(invariant)}.${digest.slice(0, 8)}`

export interface CorpusEntry {
  readonly path: string
  /** The input without its design overrides, so that it can run under any design. */
  readonly input: Input
  /** Why the search skips the input: the system has changed, or a fault is outside the limits of the search. */
  readonly wrong: string | undefined
}

const whyOutsideLimits = (scenario: Scenario, input: Input): string | undefined => {
  const fault = allFaultsOf(scenario, input).find((each) => exceedsLimits(scenario.faultLimits ?? noLimits, each))
  return fault && `its fault ${formatFault(fault)} is outside the kinds and durations that this search allows`
}

/**
 * Reads a scenario's inputs from a corpus, sorted by file name. A missing folder is an empty corpus. Fails with a
 * one-line error.
 */
export const readCorpus = (folder: string, scenario: Scenario): Result.Result<readonly CorpusEntry[], string> => {
  let names: readonly string[]
  try {
    names = readdirSync(folder)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return Result.succeed([])
    return Result.fail(`cannot read the corpus ${quote(folder)}: ${formatFileError(error)}`)
  }
  const all: CorpusEntry[] = []
  for (const name of [...names].filter((each) => each.endsWith(".json")).sort()) {
    const path = join(folder, name)
    const read = readSaved(path)
    if (Result.isFailure(read)) return Result.fail(read.failure)
    if (read.success.input.scenario !== scenario.name) continue
    const input = { ...read.success.input, design: {} }
    all.push({ path, input, wrong: validateInput(scenario, input) ?? whyOutsideLimits(scenario, input) })
  }
  return Result.succeed(all)
}

/** Saves a counterexample to a corpus, and returns the file's path. If an edited file has its name, the new one gets a number. Fails with a one-line error. */
export const saveToCorpus = (
  folder: string,
  input: Input,
  invariant: string,
  digest: string,
): Result.Result<string, string> => {
  try {
    mkdirSync(folder, { recursive: true })
  } catch (error) {
    return Result.fail(`cannot write the corpus ${quote(folder)}: ${formatFileError(error)}`)
  }
  for (let nth = 1; ; nth++) {
    const path = join(folder, `${nameOf(input, invariant, digest)}${nth === 1 ? "" : `-${nth}`}.json`)
    if (!existsSync(path) || Result.isSuccess(checkOutput(path)))
      return Result.map(saveInput(path, input, digest, invariant), () => path)
    // A formatter changes the text of a file, but not its input.
    if (deepEqual(Result.getOrUndefined(readSaved(path))?.input, input)) return Result.succeed(path)
  }
}
