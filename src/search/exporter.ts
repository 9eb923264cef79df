/**
 * Finds the module that another process must load to repeat a run. That need not be the file that calls `defineSystem`: a function can
 * create several systems of one name, and each caller exports its own. So the exports of a module are compared with the very object.
 */
import { existsSync, realpathSync } from "node:fs"
import { createRequire } from "node:module"
import { relative } from "node:path"
import { pathToFileURL } from "node:url"
import * as Result from "effect/Result"
import {
  findByName,
  isKnownByName,
  isTestFile,
  originalOf,
  type RunResult,
  replayCommand,
  type Scenario,
  scenarioOfInput,
  withLoadFlags,
  withSetup,
} from "#simulator/run"

/** The scenarios that `--load` gets from each file whose exports are known. */
const exportsByFile = new Map<string, readonly Scenario[]>()

/** Records what a module exports. `--load` refuses a module with two scenarios of one name, so such a module provides none. */
export const noteExports = (file: string, scenarios: readonly Scenario[]): void => {
  const isAmbiguous = scenarios.some((each) => findByName(scenarios, each.name) !== each)
  exportsByFile.set(file, isAmbiguous ? [] : scenarios)
}

/** Only a test runner can load a test file, and the main script of this process would run again. */
const isLoadable = (file: string): boolean => {
  const [, main = ""] = process.argv
  return !isTestFile(file) && existsSync(file) && !(existsSync(main) && realpathSync(main) === file)
}

/** The modules whose code has created a scenario or its system. They are loaded already, so an import of one runs no code. */
export const creatorsOf = ({ callers = [], system }: Scenario): readonly string[] =>
  [...new Set([...(system.callers ?? []), ...callers])].filter(isLoadable)

/** The exports of a module that Node has loaded. `import()` would run a compiled CommonJS file again. */
export const importLoaded = async (file: string): Promise<object> =>
  createRequire(file).cache[file]?.exports ?? import(pathToFileURL(file).href)

/** The first known module whose exports pass a test. A creator is preferred, because it imports the least. */
const firstExporter = (scenario: Scenario, test: (exported: readonly Scenario[]) => boolean): string | undefined =>
  [...creatorsOf(scenario), ...exportsByFile.keys()].find((file) => test(exportsByFile.get(file) ?? []))

/** The module that is known to export this very scenario. */
export const exporterOfScenario = (scenario: Scenario): string | undefined =>
  firstExporter(scenario, (exported) => exported.includes(scenario))

/** The module that is known to export the system of a scenario, and also the scenario if its inputs only name it. */
export const exporterOfSystem = (scenario: Scenario): string | undefined =>
  firstExporter(scenario, (exported) => {
    const { name, system } = scenario
    const namesake = findByName(exported, name)
    if (isKnownByName(scenario)) return namesake !== undefined && originalOf(namesake) === originalOf(scenario)
    const candidates = exported.filter((each) => each === namesake || each.system.name === system.name)
    return candidates.length > 0 && candidates.every((each) => each.system === system)
  })

/** Only an import shows the exports of a module, and synchronous code cannot wait for one. It relies on the module whose top level has created the system. */
const presumedExporterOf = ({ system }: Scenario): string | undefined => {
  const outermost = system.callers?.at(-1)
  return outermost !== undefined && !exportsByFile.has(outermost) && isLoadable(outermost) ? outermost : undefined
}

/** The `--load` arguments with which another process replays a run. A built-in system needs none. Undefined if no module provides the system. */
export const filesToReplay = (scenario: Scenario): readonly string[] | undefined => {
  if (scenario.system.file === undefined) return []
  const file = exporterOfSystem(scenario) ?? presumedExporterOf(scenario)
  return file === undefined ? undefined : [relative("", file)]
}

/** The command, with its `--load` flags, that replays a run in another process. Undefined if there is none. */
export const portableCommand = (result: RunResult, invariant?: string): string | undefined => {
  const { scenario } = result
  const input = withSetup(scenario, result.input)
  if (input.setup && Result.isFailure(scenarioOfInput(input, [{ ...scenario, name: "" }]))) return undefined
  const [command, load] = [replayCommand(result, invariant), filesToReplay(scenario)]
  return command && load && withLoadFlags(command, load)
}
