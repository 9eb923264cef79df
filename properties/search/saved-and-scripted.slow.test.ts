/** The limits on faults also apply to the inputs that a search does not generate: the script and the corpus. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Result from "effect/Result"
import { expect, it, onTestFinished, vi } from "vitest"
import { checkRange, inputOfBatch, readCorpus, saveToCorpus } from "#search"
import { holds } from "#search/testing"
import type { FaultOptions } from "#simulator/kit"
import { faultLimitsOf, type Input, scenarioOf, validateInput, withFaultLimits, withFaults } from "#simulator/run"
import { delaysOneMessage, endOf, faultShape } from "#simulator/world"
import { scenarios } from "#systems"
import { oneNode } from "../../demos/register.ts"
import { runCliInline, runCliInlineJson } from "../cli/run-cli.ts"
import { responds, scenarioWith } from "./fault-limits.fixtures.ts"

it.each([10, 40_000])("each fault of each script lasts a duration of %i ms", (duration) => {
  const lengths = scenarios.flatMap((original) => {
    const scenario = withFaultLimits(original, faultLimitsOf({ duration }, "test"))
    const input = inputOfBatch(scenario, { seed: 1 }, 0)
    expect(validateInput(scenario, input)).toBeUndefined()
    return input.faults.flatMap((fault) => {
      if (delaysOneMessage(fault.kind)) return fault.value
      return faultShape(fault.kind).instant ? [] : endOf(fault, input.calmAt) - fault.at
    })
  })
  expect(new Set(lengths)).toEqual(new Set([1000 * duration]))
})

const corpusOf = (...inputs: readonly Input[]): string => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-corpus-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [nth, input] of inputs.entries()) saveToCorpus(folder, input, `rule${nth}`, "0123abcd")
  return folder
}

const register = scenarioOf(oneNode)
const crashing = Result.getOrThrow(withFaults(register, register.script(1), "crash:server@1s+1s"))
const skipped = expect.stringMatching(/skipping .*json: its fault crash:server@1s\+1s is outside/)

it.each([
  ["--include", "network", [skipped]],
  ["--fault-duration", "10ms", [skipped]],
  ["--include", "crash", []],
])("shake %s %s runs a saved crash only within its limits", async (flag, value, notes) => {
  const search = ["shake", "register", "--load", "demos/register.ts", "--runs", "1", "--jobs", "1"]
  const { err, json } = await runCliInlineJson(...search, "--corpus", corpusOf(crashing), flag, value)
  expect([err, json.runs]).toEqual([notes, 2 - notes.length])
})

it("a report gives a saved input no run number", async () => {
  const options = { seed: 1, design: { write: "in-memory" } } as const
  const [found = expect.fail("No run fails.")] = checkRange(register, options, 0, 500).findings
  const corpus = corpusOf(inputOfBatch(register, options, found.run))
  const flags = ["--design", "write=in-memory", "--jobs", "1", "--shrink", "0", "--corpus", corpus]
  const { out } = await runCliInline("shake", "register", "--load", "demos/register.ts", ...flags)
  expect(out).toMatch(/FOUND +in a saved input, /)
})

it("holds names the saved inputs that it skips", async () => {
  using warn = vi.spyOn(console, "warn").mockReturnValue()
  const faults = { include: ["network"] } as const
  await holds(oneNode, { seed: 1, numRuns: 20, design: { write: "in-memory" }, faults, corpus: corpusOf(crashing) })
  expect(warn).toHaveBeenCalledWith(skipped)
})

it.each<FaultOptions>([{}, { exclude: ["crash"] }, { include: ["crash"] }, { duration: { max: 300 } }])(
  "a search with %j skips none of its own inputs",
  (faults) => {
    const scenario = scenarioWith({ responds }, faults)
    const inputs = Array.from({ length: 60 }, (_, nth) => inputOfBatch(scenario, { seed: 1 }, nth))
    const entries = Result.getOrThrow(readCorpus(corpusOf(...inputs), scenario))
    expect(entries.map(({ whySkipped }) => whySkipped)).toEqual(inputs.map(() => undefined))
  },
)
