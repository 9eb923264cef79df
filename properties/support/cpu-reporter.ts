import type { Reporter, TestModule } from "vitest/node"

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
 * Prints the CPU time of the files that ran slow or thorough tests, and names every other test that is too long for the fast tier. CPU time includes
 * child processes, and depends much less on the machine's load than wall time does.
 */
export default class CpuReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const passed = modules.flatMap((module) => [...module.children.allTests("passed")])
    const { slow = [], fast = [] } = Object.groupBy(passed, ({ tags }) => (tags.length > 0 ? "slow" : "fast"))
    const files = [...new Set(slow.map(({ module }) => module))].map((module) => ({
      name: module.relativeModuleId,
      seconds: module.meta().cpuSeconds ?? 0,
    }))
    const total = files.reduce((sum, { seconds }) => sum + seconds, 0)
    printLongest(`Files with slow tests took ${Math.round(total)} CPU seconds. These took over 1:`, files)
    printLongest(
      'Tests over 1 CPU second (shorten them, or tag them "slow")',
      fast.map((test) => ({
        name: `${test.module.relativeModuleId} > ${test.fullName}`,
        seconds: test.meta().cpuSeconds ?? 0,
      })),
    )
  }
}
