/**
 * Jest evaluates a test and its imports in a context with its own `Date`, `Math` and `process`, which the sandbox does not control. An
 * assertion therefore runs in a child process, cli/assert.ts, which loads the system from its file again.
 */
import { spawnSync } from "node:child_process"
import { fileURLToPath, pathToFileURL } from "node:url"
import { serialize } from "node:v8"
import { exporterOfScenario } from "#search"
import { type AnySystem, type Scenario, scenarioOf } from "#simulator/run"
import { findExporter } from "./find-exporter.ts"

/** The input of the child process. */
export interface AssertionRequest {
  readonly assertion: "holds" | "breaks" | "matrix"
  readonly file: string
  /** The name of a scenario that the file exports. */
  readonly name: string
  readonly options: object
}

/** Loads a file as the running Jest test does. It is undefined outside Jest. */
const jestLoader = (): ((file: string) => Promise<object>) | undefined =>
  // Jest sets the first symbol in its context, where it evaluates this file for a test that is an ES module. bin/jest.cjs sets the second.
  Symbol.for("jest-native-promise") in globalThis
    ? (file) => import(pathToFileURL(file).href)
    : Reflect.get(globalThis, Symbol.for("snowglobe/jest-require"))

/** Runs an assertion in a child process, and throws its error. It blocks, so Jest's timeout of 5 s does not end the test. */
export const assertInChild = async (
  assertion: AssertionRequest["assertion"],
  subject: Scenario | AnySystem,
  options: object,
): Promise<void> => {
  const scenario = scenarioOf(subject)
  const { name } = scenario
  await findExporter(scenario, jestLoader())
  const file = exporterOfScenario(scenario)
  // A scenario that only has the name of an exported one would pass without being tested.
  if (file === undefined)
    throw new Error(`${name}: under Jest, a child process loads the system; define and export it in a separate module`)
  const [local] =
    Object.entries(options).find(([, value]) => [value].flat().some((it) => typeof it === "function")) ?? []
  if (local !== undefined) throw new Error(`${name}: under Jest, an option cannot be a function; remove ${local}`)
  const child = fileURLToPath(new URL("../../cli/assert.js", import.meta.url))
  const input = serialize({ assertion, file, name, options } satisfies AssertionRequest)
  const { status, signal, stdout, output } = spawnSync(process.execPath, [child], {
    input,
    // The child prints a violation to standard error before it shrinks the run.
    stdio: ["pipe", "pipe", "inherit", "pipe"],
    encoding: "utf8",
    maxBuffer: 2 ** 30,
  })
  const [printed, result] = [stdout.trimEnd(), output[3]]
  if (printed !== "") console.warn(printed)
  if (!result) throw new Error(`${name}: the child process ended without a result (${signal ?? `exit code ${status}`})`)
  const { failure } = JSON.parse(result) as { readonly failure?: string }
  if (failure !== undefined) throw new Error(failure)
}
