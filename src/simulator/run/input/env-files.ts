/** Finds the secrets that a user's system can have received. Its definition may have read any env file of the project, in any way. */
import { readdirSync, statSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { parseEnv } from "node:util"
import * as Result from "effect/Result"
import { decodeText, readBytes } from "#simulator/files"
import { isEnvFile, noteEnvironment, noteVariables } from "#simulator/text"
import type { Scenario, ScenarioSetup } from "../scenario/scenario.ts"

/** The levels of subfolders that are searched, as for `apps/api/.env`. */
const maxDepth = 2

/** A template is published with the project, so its values are no secrets. */
const template = /example|sample|template/

const searched = new Set<string>()

/** What the user cannot read, a system has not read either. */
const attempt = <A>(read: () => A): A | undefined => Result.getOrUndefined(Result.try(read))

const noteFolder = (folder: string, depth: number): void => {
  if (searched.has(`${depth} ${folder}`)) return
  searched.add(`${depth} ${folder}`)
  for (const entry of attempt(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
    const { name } = entry
    if (entry.isDirectory()) {
      if (depth > 0 && !/^(?:\.git|node_modules)$/.test(name)) noteFolder(join(folder, name), depth - 1)
    } else if (isEnvFile(name) && !template.test(name)) {
      const file = join(folder, name)
      // Reading a pipe would block.
      noteVariables(attempt(() => (statSync(file).isFile() ? parseEnv(decodeText(readBytes(file))) : {})) ?? {})
    }
  }
}

const noteFoldersFrom = (folder: string, depth: number): void => {
  noteFolder(folder, depth)
  if (dirname(folder) !== folder) noteFoldersFrom(dirname(folder), 0)
}

/** Each scenario has its own `topology`, which its copies share. */
const known = new WeakSet<ScenarioSetup["topology"]>()

/** Notes `process.env`, and the env files in, below and above the working directory and the folder of a user's system. */
export const noteSecretsOf = ({
  system,
  topology,
  file = system.file,
}: ScenarioSetup & Partial<Pick<Scenario, "file">>): void => {
  if (file === undefined || known.has(topology)) return
  known.add(topology)
  noteEnvironment()
  // A page has no files.
  attempt(() => {
    for (const folder of [dirname(file), resolve()]) noteFoldersFrom(folder, maxDepth)
  })
}
