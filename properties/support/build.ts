import { execFileSync } from "node:child_process"
import type { TestProject } from "vitest/node"

const build = (): void => {
  execFileSync(process.execPath, ["src/setup/prepare.js"], { cwd: new URL("../..", import.meta.url), stdio: "inherit" })
}

/** The global setup of the slow and the thorough tier. It builds the package, because their command-line tests run the build. */
export const setup = (project: TestProject): void => {
  build()
  project.onTestsRerun(build)
}
