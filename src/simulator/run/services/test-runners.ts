/** Detects the contexts of test runners in which a system cannot run, because the sandbox does not control their globals. */
import { DefinitionError, type System } from "#simulator/kit"

/** testing/jest.ts explains who sets these symbols. */
const markers = [Symbol.for("jest-native-promise"), Symbol.for("snowglobe/jest-require")]

/** Whether the code of a system or a scenario belongs to Jest's context. */
export const isInJest = ({ file }: { readonly file?: string | undefined }): boolean =>
  file !== undefined && markers.some((marker) => marker in globalThis)

const isInVmContext = (): boolean => process.getBuiltinModule("node:vm").runInThisContext("globalThis") !== globalThis

interface Refusable {
  readonly name: string
  readonly file?: string | undefined
  readonly system: Pick<System, "needsPromises">
}

/** Throws if a run of this scenario cannot start in the test runner's context. */
export const refuseForeignContext = (scenario: Refusable): void => {
  const refuse = (problem: string): never => {
    throw new DefinitionError(`${scenario.name}: ${problem}`)
  }
  if (isInJest(scenario))
    refuse("run, simulate, startSimulation, shake and shrink do not work under Jest; use holds, breaks or matrix")
  if (scenario.system.needsPromises && isInVmContext())
    refuse("plain Node programs cannot run in a vm context; in Vitest, use the pool forks or threads")
}
