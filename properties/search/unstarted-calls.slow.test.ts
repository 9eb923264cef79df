/** Slower code can keep a client busy until the faults stop. It must not pass a counterexample by leaving out the later calls. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { breaks, holds, scenarioOf, shake } from "snowglobe"
import { afterAll, afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest"
import { saveToCorpus } from "#search"
import { run, tokenOfRun, withTimeForCalls } from "#simulator/run"
import { runCliInline } from "../cli/run-cli.ts"
import { User } from "../ui/user.ts"
import { numbers } from "./unstarted-calls.fixtures.ts"

const scenario = scenarioOf(numbers)
const { input } =
  shake(numbers, { design: { issue: "constant" }, seed: 1, numRuns: 50 }).violation ?? expect.unreachable()
const recorded = run(scenario, input)
const token = tokenOfRun(recorded, "unique") ?? expect.unreachable()
const corpus = mkdtempSync(join(tmpdir(), "snowglobe-unstarted-"))
saveToCorpus(corpus, input, "unique", recorded.digest)
afterAll(() => rmSync(corpus, { recursive: true }))

const load = ["--load", join(import.meta.dirname, "unstarted-calls.fixtures.ts")]
const replay = (issue: string, ...flags: string[]) =>
  runCliInline("replay", token, "--design", `issue=${issue}`, ...load, ...flags)
const inOneLine = (text: unknown) => `${text}`.replace(/\s+/g, " ")
const printed = () => vi.mocked(console.info).mock.calls.join("\n")
beforeEach(() => void vi.spyOn(console, "info").mockReturnValue())
afterEach(() => vi.restoreAllMocks())

/** The last frame of the terminal UI, after the user has chosen a design for the counterexample. */
const lastFrameWith = (issue: string) => {
  const user = new User({ _tag: "run", scenario, session: { input, invariant: "unique" } })
  user.navigator.lastRun?.redesign({ issue })
  user.does("wait")
  return user.screen
}

const slowInput = { ...input, design: { issue: "slow-counter" } }
const moreTime = /this code is too slow to start all calls in the recorded time, so the clients had another/
const caveat = "1 of the input's 2 calls never started."

describe("slower code that still has the bug", () => {
  const design = { issue: "slow-constant" } as const

  it("fails the command, which says that it has given the calls more time, and prints the token of that run", async () => {
    const { code, out, err } = await replay("slow-constant")
    expect([code, out]).toEqual([1, expect.stringContaining("1 was issued twice")])
    expect(inOneLine(err)).toMatch(moreTime)
    const again = await runCliInline("replay", /sg1\.\S+/.exec(out)?.[0] ?? expect.fail(out), ...load)
    expect([again.code, again.err]).toEqual([1, []])
  })

  it("fails a test with the token", async () => {
    await expect(holds(numbers, { token, design })).rejects.toThrow("1 was issued twice")
    expect(printed()).toMatch(moreTime)
  })

  it("fails a test with the corpus", async () => {
    await expect(holds(numbers, { corpus, numRuns: 0, design })).rejects.toThrow("1 was issued twice")
  })

  it("fails the search of a corpus, in the command and in the library", async () => {
    // A failing test adds its own input to the shared corpus.
    const own = mkdtempSync(join(tmpdir(), "snowglobe-unstarted-"))
    onTestFinished(() => rmSync(own, { recursive: true }))
    saveToCorpus(own, input, "unique", recorded.digest)
    const flags = ["--corpus", own, "--runs", "1", "--shrink", "0", "--design", "issue=slow-constant", "--json"]
    const { out } = await runCliInline("shake", "numbers/storm", ...load, ...flags)
    expect(JSON.parse(out).violation).toMatchObject({ invariant: "unique", run: -1 })
    expect(shake(numbers, { corpus: [input], design, seed: 1, numRuns: 1 }).violation?.run).toBe(-1)
  })

  it("is still broken by the token", () => breaks(numbers, { token, design, invariant: "unique" }))

  it("fails in the terminal UI", () => expect(lastFrameWith("slow-constant")).toContain("1 was issued twice"))

  it("is not the fix of a report", async () => {
    const report = inOneLine(await holds(numbers, { token }).catch(String))
    expect(report).toContain(`FIX issue=slow-counter: The server counts for 5 s. ${caveat}`)
  })
})

describe("a slow fix", () => {
  it("passes with the recorded times, and its verdict counts the calls that never started", async () => {
    const { code, out, err } = await replay("slow-counter")
    expect([code, inOneLine(out)]).toEqual([0, expect.stringContaining(`The violation is gone. ${caveat}`)])
    expect(inOneLine(err)).not.toMatch(moreTime)
    await holds(numbers, { token, design: { issue: "slow-counter" } })
    expect(printed()).toContain(`The violation is gone. ${caveat}`)
    expect(inOneLine(lastFrameWith("slow-counter"))).toContain(`The violation is gone. ${caveat}`)
  })

  it("is unknown if a limit stops the longer run", async () => {
    const { events } = run(scenario, slowInput)
    const { code, err } = await replay("slow-counter", "--max-events", `${events + 1}`)
    expect([code, inOneLine(err)]).toEqual([2, expect.stringMatching(moreTime)])
  })
})

describe("the input of the longer run", () => {
  const longerOf = (changes: object) => withTimeForCalls(run(scenario, { ...slowInput, ...changes }))
  const crash = { id: "f1", kind: "crash", target: "server", at: input.calmAt - 1 }

  it("leaves out the calls and faults that come after the recorded faults have stopped", () => {
    const at = input.calmAt + 1
    const [first, second] = input.operations
    expect(longerOf({ operations: [first, { ...second, at }] })).toBeUndefined()
    const operations = [first, second, { ...second, id: "late", at }]
    expect(longerOf({ operations, faults: [{ ...crash, at }] })).toMatchObject({
      operations: [first, second],
      faults: [],
    })
  })

  it("ends a crash at its recorded time, unless its node never returns", () => {
    expect(longerOf({ faults: [crash] })?.faults).toEqual([{ ...crash, for: 1 }])
    expect(longerOf({ faults: [crash], core: [] })?.faults).toEqual([crash])
  })
})
