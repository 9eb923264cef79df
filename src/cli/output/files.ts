/** Protects the user's files from the options that write one. */

import { existsSync, lstatSync, mkdirSync, rmSync, statSync } from "node:fs"
import { dirname } from "node:path"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { checkOutput, writeFile } from "#simulator/run"
import { quote } from "#simulator/text"
import { importedFiles } from "../load/imports.ts"
import { accept, refuse } from "../usage.ts"

/**
 * Refuses the file of `--save` or `--out` before the command does its work, if writing it would fail or destroy a file. `inputs` are
 * the files that the command reads. The `--load` files and their imports are added, so call it after they were loaded.
 */
export const checkOutputFlag = Effect.fnUntraced(function* (
  file: Option.Option<string>,
  inputs: readonly string[] = [],
) {
  if (Option.isNone(file)) return
  const path = file.value
  yield* accept(checkOutput(path, [...inputs, ...importedFiles()]))
  if (!existsSync(dirname(path))) return yield* refuse(`cannot write ${quote(path)}: its directory does not exist`)
})

/** Whether writing to `path` would replace anything. */
export const hasContent = (path: string): boolean => {
  const stat = statSync(path, { throwIfNoEntry: false })
  return stat?.isFile() === true && stat.size > 0
}

/** Writes one of Snowglobe's own state files. It replaces a link instead of its target, which the user has not named. */
export const writeState = (path: string, text: string): void => {
  mkdirSync(dirname(path), { recursive: true })
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) rmSync(path)
  writeFile(path, text)
}
