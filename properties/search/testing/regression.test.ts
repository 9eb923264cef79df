/** A stored counterexample stays a test: it still breaks the flawed design, and it fails once it has gone stale. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import * as Result from "effect/Result"
import { breaks, holds, run, scenarioOf, shake } from "snowglobe"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { saveToCorpus } from "#search"
import { type Input, tokenOfRun } from "#simulator/run"
import { oneNode } from "../../../demos/register.ts"
import { runCliInline, runCliInlineJson } from "../../cli/run-cli.ts"
import { awkwardFolder } from "../../support/folders.ts"

const scenario = scenarioOf(oneNode)
const flaw = { design: { write: "in-memory" }, invariant: "linearizable" } as const
const { input: found } = shake(oneNode, { ...flaw, seed: 1, numRuns: 500 }).violation ?? expect.unreachable()
/** Without its faults, the input exposes nothing, as after a change of the system's timing. */
const harmless: Input = { ...found, faults: [] }

const tokenOf = (input: Input): string => tokenOfRun(run(scenario, input), flaw.invariant) ?? expect.unreachable()

const corpusOf = (...entries: readonly (readonly [Input, string?])[]): string => {
  const folder = awkwardFolder("corpus")
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [nth, [input, invariant = flaw.invariant]] of entries.entries())
    Result.getOrThrow(saveToCorpus(folder, input, invariant, `0000000${nth}`))
  return folder
}

describe("breaks", () => {
  it("passes while a token violates the invariant, and runs no other input", async () => {
    await breaks(oneNode, { ...flaw, token: tokenOf(found) })
    await breaks(oneNode, { invariant: flaw.invariant, token: tokenOf(found) })
    const stale = "the token no longer violates linearizable"
    await expect(breaks(oneNode, { ...flaw, token: tokenOf(harmless) })).rejects.toThrow(stale)
    const fixed = { ...flaw, design: { write: "durable" } } as const
    await expect(breaks(oneNode, { ...fixed, token: tokenOf(found) })).rejects.toThrow(stale)
  })

  it("names the counterexample of a corpus that no longer violates the invariant", async () => {
    await breaks(oneNode, { ...flaw, corpus: corpusOf([found]) })
    await expect(breaks(oneNode, { ...flaw, corpus: corpusOf([found], [harmless]) })).rejects.toThrow(
      /00000001\.json no longer violates linearizable/,
    )
  })

  it("leaves out the counterexamples of other invariants and designs", async () => {
    const ofOtherDesign = { ...harmless, design: { write: "durable" } }
    await breaks(oneNode, { ...flaw, corpus: corpusOf([found], [harmless, "available"], [ofOtherDesign]) })
  })

  it("fails if a corpus has no counterexample of the invariant", async () => {
    await expect(breaks(oneNode, { ...flaw, corpus: corpusOf([found, "available"]) })).rejects.toThrow(
      "has no counterexample of linearizable",
    )
  })

  it.each([{ corpus: "saved" }, { seed: 1 }, { numRuns: 5 }])("refuses a token with %j", async (other) => {
    await expect(breaks(oneNode, { ...flaw, token: tokenOf(found), ...other })).rejects.toThrow("cannot be combined")
  })
})

describe("holds with numRuns: 0", () => {
  it("fails if the system no longer has the invariant of a counterexample", () =>
    expect(holds(oneNode, { corpus: corpusOf([found, "renamed"]), numRuns: 0 })).rejects.toThrow(
      "? renamed is unknown",
    ))

  it("runs only the corpus", async () => {
    using info = vi.spyOn(console, "info").mockReturnValue()
    await holds(oneNode, { design: flaw.design, corpus: corpusOf([harmless]), numRuns: 0 })
    expect(info).toHaveBeenCalledWith(expect.stringContaining("holds in 1 run."))
    const corpus = corpusOf([found])
    await holds(oneNode, { corpus, numRuns: 0 })
    await expect(holds(oneNode, { design: flaw.design, corpus, numRuns: 0, shrink: 0 })).rejects.toThrow(
      /FOUND +in a saved input/,
    )
  })

  it("fails if there is nothing to run", async () => {
    await expect(holds(oneNode, { numRuns: 0 })).rejects.toThrow("pass the option corpus")
    await expect(holds(oneNode, { corpus: corpusOf(), numRuns: 0 })).rejects.toThrow("has no input to run")
  })
})

it("an entry that the system can no longer run fails every search, and stays as it is", async () => {
  const corpus = corpusOf([found])
  const path = join(corpus, readdirSync(corpus)[0] ?? "")
  const renamed = readFileSync(path, "utf8").replaceAll('"server"', '"old-name"')
  writeFileSync(path, renamed)
  const line = /can no longer run .*00000000\.json.*old-name.* or delete it and search/
  await expect(holds(oneNode, { corpus, numRuns: 1, unknown: "allow" })).rejects.toThrow(line)
  await expect(breaks(oneNode, { ...flaw, corpus })).rejects.toThrow(line)
  expect(await runCliInline("shake", "register", "--load", "demos/register.ts", "--corpus", corpus)).toMatchObject({
    code: 3,
    err: [expect.stringMatching(line)],
  })
  expect(readFileSync(path, "utf8")).toBe(renamed)
})

it("the command repeats a search with the negative seed that holds has printed", async () => {
  const options = { design: flaw.design, seed: 2 ** 32 - 471_297_024, shrink: 0 }
  const report = await holds(oneNode, options).catch(({ message }: Error) => message)
  const [, seed = "", path = ""] = /seed: (\S+), path: "(\d+)/.exec(`${report}`) ?? []
  const flags = ["--load", "demos/register.ts", "--design", "write=in-memory", "--shrink", "0", "--jobs", "1"]
  const { json } = await runCliInlineJson("shake", "register", "--seed", seed, ...flags)
  expect([seed, json.violation.run]).toEqual(["-471297024", Number(path)])
})
