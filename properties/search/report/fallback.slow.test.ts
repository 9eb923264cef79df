/** A defect in the code that explains a violation does not cost the user the verdict or the token. */

import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest"
import { holds } from "#search/testing"
import { run } from "#simulator/run"
import { RunBoard } from "#ui/board"
import { oneNode } from "../../../demos/register.ts"
import { styledRun } from "../../../src/cli/output/report.ts"
import { RunSteps } from "../../../src/search/report/analysis/steps.ts"
import { Sections } from "../../../src/search/report/text/sections.ts"
import { runCliInline } from "../../cli/run-cli.ts"
import { scenarioOf } from "./findings.ts"

const fail = () => {
  throw new Error("no ink")
}
const verdict = /✗ \S+ is violated in .*\n.+\n WARNING .* no ink\nreplay .*(sg1\.|--seed)/
const scenario = scenarioOf("replication/storm")

describe.each([
  ["the analysis", () => vi.spyOn(RunSteps.prototype, "textOf").mockImplementation(fail)],
  ["the layout", () => vi.spyOn(Sections.prototype, "above").mockImplementation(fail)],
])("if %s of a report throws", (_, addDefect) => {
  beforeEach(() => void addDefect())
  afterEach(() => void vi.restoreAllMocks())

  it("shake prints the verdict and a command that gives the verdict again", async () => {
    const found = await runCliInline(
      "shake",
      "register",
      "--load",
      "demos/register.ts",
      "--design",
      "write=in-memory",
      "--seed",
      "1",
      "--jobs",
      "1",
    )
    const command = found.out.split("\n").filter((line) => line.startsWith("replay "))
    const replayed = await runCliInline(...command.flatMap((line) => line.replace(/.*snowglobe /, "").split(" ")))
    for (const output of [found, replayed])
      expect(output).toMatchObject({ code: 1, out: expect.stringMatching(verdict) })
  })

  it("holds fails with the verdict and the token", async () => {
    await expect(holds(oneNode, { seed: 1, design: { write: "in-memory" } })).rejects.toThrow(verdict)
  })
})

it("run prints the verdict and the token if the page of --save cannot be drawn", async () => {
  const defect = vi.spyOn(RunBoard, "of").mockImplementation(fail)
  onTestFinished(() => defect.mockRestore())
  const { code, out } = await runCliInline("run", "replication/split-brain", "--save", join(tmpdir(), "undrawn.html"))
  expect(code).toBe(4)
  expect(out).toMatch(/✗ .*\nreplay /s)
})

it("the verdict and the token follow a timeline that cannot be drawn", () => {
  const result = run(scenario, scenario.script(1), { keep: "nothing" })
  const lines = styledRun(result, { report: undefined, card: undefined }, { ascii: false, verbose: true })
  expect(lines.join("\n")).toMatch(/WARNING .*\n.* holds after .*\n.*snowglobe /)
})
