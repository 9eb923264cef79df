/** Reads the exports of the modules that have created a system, so that the commands of a failure load the right one. */
import { creatorsOf, exporterOfScenario, importLoaded, noteExports } from "#search"
import { type Scenario, scenariosIn } from "#simulator/run"

type Importer = (file: string) => Promise<object>

/** The globals of a Vitest worker. */
interface VitestGlobals {
  readonly __vitest_mocker__?: { importActual(id: string, importer: string): Promise<object> }
  readonly __vitest_worker__?: {
    readonly evaluatedModules?: { readonly fileToModulesMap: ReadonlyMap<string, unknown> }
  }
}

/**
 * Gives the instance of a module that the test has imported. Vitest keeps its own, which an `import()` in a package does not reach.
 * It does not know a module that such a package has imported.
 */
const importAsCaller: Importer = (file) => {
  const { __vitest_mocker__: mocker, __vitest_worker__: worker } = globalThis as VitestGlobals
  const isNative = worker?.evaluatedModules?.fileToModulesMap.has(file.replaceAll("\\", "/")) === false
  return mocker === undefined || isNative ? importLoaded(file) : mocker.importActual(file, file)
}

/** How long a test waits for the import of a module that this process has already loaded. */
const importMillis = 5000

/** The waits for the imports that have not ended. Later tests share them, and so do not wait again. */
const waits = new Map<string, Promise<void>>()

/** The import of a module never ends while its top level awaits this test. No stack shows that if a callback lies between the two. */
const readExports = (file: string, importer: Importer): Promise<void> =>
  new Promise((resolve) => {
    const finish = (scenarios: readonly Scenario[]) => {
      clearTimeout(timer)
      noteExports(file, scenarios)
      resolve()
    }
    const timer = setTimeout(finish, importMillis, [])
    // Jest's `require` is synchronous, and may throw.
    void Promise.resolve(file)
      .then(importer)
      .then(scenariosIn)
      .catch(() => [])
      .then((scenarios) => {
        waits.delete(file)
        finish(scenarios)
      })
  })

/** Afterwards, `exporterOfScenario`, `exporterOfSystem` and the commands that use them know the module of a scenario, if it has one. */
export const findExporter = async (scenario: Scenario, importer = importAsCaller): Promise<void> => {
  for (const file of creatorsOf(scenario)) {
    if (exporterOfScenario(scenario) !== undefined) return
    if (!waits.has(file)) waits.set(file, readExports(file, importer))
    await waits.get(file)
  }
}
