/** The README of each system starts with one screen that a student can read. `explain SYSTEM` prints the same text. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { violatedBy } from "#simulator/kit"
import { folderOf, scenarioNamed, systems } from "#systems"

describe.each(systems)("the first screen of $name", (system) => {
  const readme = readFileSync(new URL(`../../src/systems/${folderOf(system.name)}/README.md`, import.meta.url), "utf8")
  const [screen = ""] = readme.split(/^## /m)
  const prose = screen.replace(/^```.*?^```/gms, "")

  it("has no table", () => {
    expect(prose).not.toMatch(/^\|/m)
  })

  it("has the problem, a diagram, numbered steps, what goes wrong and a command, in this order", () => {
    expect(screen).toMatch(/^# .+\n\n\w.*^```text$.*^1\. .*^\*\*What goes wrong\.\*\*.*^```sh$/ms)
  })

  it("runs one scenario that fails by itself, and names a fix", () => {
    const commands = [...screen.matchAll(/npx snowglobe (\w+) (\S+)/g)]
    expect(commands.map(([, command]) => command)).toEqual(["run"])
    const scenario = scenarioNamed(commands[0]?.[2] ?? "")
    expect(scenario.system).toBe(system)
    expect([scenario.expects, Boolean(scenario.needsFault)]).toEqual(["violated", false])

    const fix = [...screen.matchAll(/--(design|param) ([\w-]+)=([\w-]+)/g)]
    expect(fix).not.toEqual([])
    for (const [, flag, name = "", value = ""] of fix) {
      if (flag === "param") expect(system.parameters).toHaveProperty(name)
      else {
        const declarations = [scenario.design[name], value].map((each) => system.designs[name]?.values[each ?? ""])
        expect(declarations.map((each) => each && violatedBy(each).length > 0)).toEqual([true, false])
      }
    }
  })
})
