/** Each step of a chapter quotes its code, and its command ends as the step says. readme.slow.test.ts checks the generated parts. */
import { assert, describe, expect, it } from "vitest"
import { runCliInline, withoutReruns } from "../cli/run-cli.ts"
import { read } from "../tools/docs/sections.ts"
import { specifications } from "./specifications.fixtures.ts"

/** The invariant that the report of a `run` or a `shake` is about. */
const reportedBy = async (command: string): Promise<string | undefined> => {
  const args = command.split(" ")
  // Shrinking and the reruns of a report keep the invariant, and take most of the time.
  using _ = withoutReruns()
  const { code, out } = await runCliInline(...args, ...(args[0] === "shake" ? ["--shrink", "0", "--jobs", "1"] : []))
  expect(code).toBe(1)
  return /^✗ (\S+)/m.exec(out)?.[1]
}

describe.each(specifications)("the chapter of $system", ({ system }) => {
  const sections = read(`src/systems/${system}/README.md`).split(/^(?=##)/m)
  const steps = sections.filter((section) => /^### \d\. /.test(section))

  it("has 4 to 7 steps, whose code is generated from the sources", () => {
    expect([4, 5, 6, 7]).toContain(steps.length)
    for (const step of steps) {
      expect(step).toContain("```ts")
      expect(step.replace(/<!-- (\S+\.ts \S+) -->.*?<!-- \/\1 -->/gs, "")).not.toContain("```ts")
    }
  })

  it.each(steps.flatMap((step) => step.match(/(?<=npx snowglobe ).*/g) ?? []))("%s", async (line) => {
    const [command, invariant] = line.split(/ +# violates /)
    assert(command && invariant, "The command of a step ends with `# violates INVARIANT`.")
    expect(await reportedBy(command)).toBe(invariant)
  })
})
