/** The child process that runs an assertion of a Jest test. It reads the request from stdin, and writes the result to descriptor 3. */
import { writeFileSync } from "node:fs"
import { buffer } from "node:stream/consumers"
import { deserialize } from "node:v8"
import { noteExports } from "#search"
import { type AssertionRequest, breaks, holds, matrix } from "#search/testing"
import { wrapPlatform } from "#simulator/kernel"
import { findByName, scenariosIn } from "#simulator/run"
import { describeImportError, importFile } from "./load/imports.ts"
import { exit } from "./process/ownership.ts"

const assert = async ({ assertion, file, name, options }: AssertionRequest): Promise<void> => {
  wrapPlatform()
  const exported = await importFile(file).catch((error: unknown) => {
    throw new Error(`cannot load ${file} outside Jest: ${describeImportError(error)}`)
  })
  noteExports(file, scenariosIn(exported))
  const scenario = findByName(scenariosIn(exported), name)
  if (scenario === undefined) throw new Error(`${file} does not export ${name} outside Jest`)
  if (assertion !== "matrix") return { holds, breaks }[assertion](scenario, options as never)
  const isItsSystem = (each: unknown) => each !== scenario && scenariosIn([each]).includes(scenario)
  return matrix(Object.values(exported).flat().find(isItsSystem), options)
}

const result = await assert(deserialize(await buffer(process.stdin))).then(
  () => ({}),
  (error: unknown) => ({ failure: error instanceof Error ? error.message : String(error) }),
)
writeFileSync(3, JSON.stringify(result))
// The user's file may have left a timer or a connection open.
exit(0)
