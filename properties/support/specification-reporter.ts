import { styleText } from "node:util"
import { DefaultReporter, type TestModule } from "vitest/node"
import { areaOf } from "./projects.ts"

/** The output of `npm test`: the promises of each specification, and then the number of other tests. Failures look as usual. */
export default class SpecificationReporter extends DefaultReporter {
  protected override printTestModule(module: TestModule): void {
    if (!module.ok()) super.printTestModule(module)
    else if (module.project.name === "specifications") {
      this.log(styleText("bold", module.relativeModuleId))
      this.#printTitles(module.children, "  ")
      this.log("")
    }
  }

  override onTestRunEnd(...end: Parameters<DefaultReporter["onTestRunEnd"]>): void {
    const passed = end[0]
      .filter(({ project }) => project.name !== "specifications")
      .flatMap(({ children }) => [...children.allTests("passed")])
    const byArea = Map.groupBy(passed, ({ module }) => areaOf(module.relativeModuleId))
    if (byArea.size > 0) this.log(styleText("bold", "Other tests that passed"))
    for (const [area, { length }] of [...byArea].sort(([a], [b]) => a.localeCompare(b)))
      this.log(`  ${area.padEnd(10)}${String(length).padStart(5)}`)
    super.onTestRunEnd(...end)
  }

  #printTitles(children: TestModule["children"], indent: string): void {
    for (const child of children) {
      if (child.type === "test") this.log(`${indent}${this.getStateSymbol(child)} ${child.name}`)
      else {
        this.log(indent + child.name)
        this.#printTitles(child.children, `${indent}  `)
      }
    }
  }
}
