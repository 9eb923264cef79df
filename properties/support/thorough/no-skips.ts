import type { Reporter, TestModule, Vitest } from "vitest/node"

/** Fails a run that skipped a test, unless `-t` selected the tests. */
export class NoSkips implements Reporter {
  #isFiltered = false

  onInit({ config }: Vitest): void {
    this.#isFiltered = config.testNamePattern !== undefined
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const skipped = modules.flatMap(({ children }) => [...children.allTests("skipped")])
    if (this.#isFiltered || skipped.length === 0) return
    for (const { module, fullName } of skipped) console.error(`Skipped: ${module.relativeModuleId} > ${fullName}`)
    console.error("A thorough run must not skip a test. It needs Postgres and Redis.")
    process.exitCode = 1
  }
}
