/** A printed command repeats the failure, whichever function has created the system. */
import * as fc from "fast-check"
import { holds, simulate } from "snowglobe"
import { formatRun } from "snowglobe/report"
import { beforeEach, describe, expect, it, vi } from "vitest"
import type { AnySystem } from "#simulator/run"
import { runCliInlineJson } from "../../cli/run-cli.ts"
import { flawed, strict } from "../../support/fixtures/created/flawed.ts"
import { gaugeAt, hidden } from "../../support/fixtures/created/gauge.ts"
import { second } from "../../support/fixtures/created/twins.ts"

let notices = ""

beforeEach(() => {
  notices = ""
  const stderr = vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    notices += `${text}`
    return true
  })
  return () => stderr.mockRestore()
})

/** The notices of an assertion that fails, and its error. */
const outputOf = (assertion: Promise<void>): Promise<string> =>
  assertion.then(
    () => expect.unreachable("it passes"),
    ({ message, cause }: Error) => `${notices}\n${message}\n${(cause as Error | undefined)?.message}`,
  )

const commandsIn = (text: string) =>
  [...text.matchAll(/npx snowglobe ((?:replay|run) .*?)(?: --tui)?$/gm)].map(([, command = ""]) => command.split(" "))

const expectRepeated = async (text: string, because: string) => {
  expect(commandsIn(text)).not.toEqual([])
  for (const command of commandsIn(text)) {
    const { code, out } = await runCliInlineJson(...command)
    expect([code, out]).toEqual([1, expect.stringContaining(because)])
  }
}

/** A property that fails, and whose shrinking is slow enough for a notice. */
const slowProperty = async (system: AnySystem) => {
  let now = 0
  using _ = vi.spyOn(performance, "now").mockImplementation(() => now)
  const predicate = (seed: number) => {
    now += 2000
    return simulate(system, { calls: [], seed }).verdict !== "violated" || seed < 50
  }
  await fc.assert(fc.property(fc.nat(100), predicate), { examples: [[100]] })
}

it("the timeline of a run has the command of the module that has called the function", () =>
  expectRepeated(formatRun(simulate(flawed, { calls: [] })).join("\n"), "the level is 4711"))

describe.each([
  ["holds", (system: AnySystem) => holds(system, { seed: 1 })],
  ["an exhaustive search", (system: AnySystem) => holds(system, { every: "crash" })],
  ["a property", slowProperty],
])("%s", (_, assertion) => {
  it.each([
    ["a system", flawed, "the level is 4711"],
    ["a system with more invariants", strict, "the level is 1"],
  ])("repeats the failure of %s that another module's function creates", async (_, system, because) => {
    const output = await outputOf(assertion(system))
    expect(commandsIn(output).length).toBeGreaterThan(1)
    await expectRepeated(output, because)
  })

  it.each([
    ["the test creates", () => gaugeAt(12)],
    ["its module does not export", () => hidden.flawed],
    ["its module exports beside a namesake", () => second],
  ])("has no command for a system that %s, and says why", async (_, system) => {
    const output = await outputOf(assertion(system()))
    expect(output).toContain("Snowglobe cannot find the module that exports gauge.")
    expect(output).not.toContain("npx snowglobe")
  })
})
