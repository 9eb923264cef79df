import type { Reporter, TestModule } from "vitest/node"
import { tierOf } from "../projects.ts"
import type { Cost } from "./meter.ts"

declare module "vitest" {
  interface TaskMeta {
    /** Measured in setup.ts. */
    cost?: Cost
  }
}

interface Measured extends Cost {
  readonly name: string
}

/** The number of files and of slow tests that the report names. */
const listLength = 20

/** A file or a test that has not run has no cost. */
const measured = (name: string, { cost }: { readonly cost?: Cost }): readonly Measured[] =>
  cost === undefined ? [] : [{ name, ...cost }]

const filesOf = (modules: readonly TestModule[]): readonly Measured[] =>
  modules.flatMap((module) => measured(module.relativeModuleId, module.meta()))

/** Concurrent tests are left out, because the cost of each includes the others'. */
const testsOf = (modules: readonly TestModule[]): readonly Measured[] =>
  modules
    .flatMap(({ children }) => [...children.allTests()])
    .filter(({ options }) => options.concurrent !== true)
    .flatMap((test) => measured(`${test.module.relativeModuleId} > ${test.fullName}`, test.meta()))

const sumOf = (name: string, all: readonly Measured[]): Measured => {
  const total = (field: keyof Cost): number => all.reduce((sum, cost) => sum + cost[field], 0)
  return { name, cpuSeconds: total("cpuSeconds"), events: total("events"), processes: total("processes") }
}

const formatRow = (cells: readonly string[], name: string): string =>
  `${cells.map((cell) => cell.padStart(12)).join("")}  ${name}`

/** Prints the entries that took more than 1 CPU second, the costliest first. */
const printCostliest = (heading: string, all: readonly Measured[]): void => {
  const rows = all
    .filter(({ cpuSeconds }) => cpuSeconds > 1)
    .sort((a, b) => b.cpuSeconds - a.cpuSeconds)
    .slice(0, listLength)
    .map(({ name, cpuSeconds, events, processes }) =>
      formatRow([cpuSeconds.toFixed(1), events.toLocaleString("en"), String(processes)], name),
    )
  if (rows.length > 0) console.log([formatRow(["CPU s", "events", "processes"], heading), ...rows, ""].join("\n"))
}

/** Prints what the slow and the thorough tests cost, and names the unit tests that are too long for their tier. */
export default class CostReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const slow = modules.filter(({ relativeModuleId }) => tierOf(relativeModuleId) !== "fast")
    const byArea = Map.groupBy(slow, ({ project }) => project.name)
    const areas = [...byArea].map(([area, files]) => sumOf(area, filesOf(files)))
    const units = modules.filter(({ project }) => project.name === "unit")
    printCostliest("Areas", areas)
    printCostliest("The costliest files", filesOf(slow))
    printCostliest("The costliest tests", testsOf(slow))
    printCostliest("Unit tests to shorten, or to move to a slow file", testsOf(units))
  }
}
