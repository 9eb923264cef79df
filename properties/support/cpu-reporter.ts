import type { Reporter, TestModule } from "vitest/node"
import { tierOf } from "./projects.ts"

declare module "vitest" {
  interface TaskMeta {
    /** Measured in setup.ts. */
    cpuSeconds?: number
  }
}

interface Measured {
  readonly name: string
  readonly seconds: number
}

/** Prints the entries that took more than 1 CPU second, longest first. */
const printLongest = (heading: string, all: readonly Measured[]): void => {
  const lines = all
    .filter(({ seconds }) => seconds > 1)
    .sort((a, b) => b.seconds - a.seconds)
    .map(({ name, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${name}`)
  if (lines.length > 0) console.log([` ${heading}`, ...lines, ""].join("\n"))
}

/**
 * Prints the CPU time of the slow and the thorough files, and names each unit test that is too long for its tier. CPU time includes
 * child processes, and depends much less on the machine's load than wall time does.
 */
export default class CpuReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const files = modules
      .filter(({ relativeModuleId }) => tierOf(relativeModuleId) !== "fast")
      .map((module) => ({ name: module.relativeModuleId, seconds: module.meta().cpuSeconds ?? 0 }))
    const total = files.reduce((sum, { seconds }) => sum + seconds, 0)
    printLongest(`Files with slow tests took ${Math.round(total)} CPU seconds. These took over 1:`, files)
    printLongest(
      "Unit tests over 1 CPU second (shorten them, or move them to a slow file)",
      modules
        .filter(({ project }) => project.name === "unit")
        .flatMap(({ children }) => [...children.allTests("passed")])
        .map((test) => ({
          name: `${test.module.relativeModuleId} > ${test.fullName}`,
          seconds: test.meta().cpuSeconds ?? 0,
        })),
    )
  }
}
