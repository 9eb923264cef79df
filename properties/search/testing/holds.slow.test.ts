/** The slow counterpart of holds.test.ts. */
import { mkdtempSync, readdirSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type * as fc from "fast-check"
import { afterAll, describe, expect, it } from "vitest"
import { holds } from "#search/testing"
import type { Input, Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { replication } from "#systems/replication"
import { runCliInlineJson } from "../../cli/run-cli.ts"
import { turnstile } from "../../support/fixtures/turnstile.ts"
import { register, rejection, written } from "./holds.fixtures.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-holds-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const pathIn = (message: string): string => /path: "([\d:]+)"/.exec(message)?.[1] ?? "none"
const sizeIn = (message: string): string =>
  /to\s+(\d+)\s+operations?,\s+(\d+)\s+fault/.exec(message)?.slice(1).join(" and ") ?? "none"
/** Removes the wall-clock time from a report. */
const untimed = (message: string): string => message.replace(/\s+/g, " ").replace(/after [\d.]+ m?s,/, "after,")
const tokenIn = (message: string): string => /sg1\.[\w-]+/.exec(message)?.[0] ?? "none"

let shared: Promise<Error> | undefined
/** Several tests start from this report, and shrinking takes seconds. */
const reportOfSeed5 = async (): Promise<string> => {
  shared ??= rejection({ seed: 5, design: written })
  return (await shared).message
}

describe("holds", () => {
  it("passes a correct design, and throws the report of a minimal counterexample for a flawed one", async () => {
    await holds(register, { seed: 1, numRuns: 40 })
    const { message, cause, stack } = await rejection({ seed: 1, design: written })
    expect(message).toContain("The register is linearizable: each operation appears to take effect atomically")
    expect(message).toContain("npx snowglobe replay sg1.")
    expect(message).toMatch(/fast-check \{ seed: 1, path: "[\d:]+", endOnFailure: true \}/)
    expect(cause).toMatchObject({ message: "register/storm violates linearizable" })
    expect(/^ {4}at .*$/m.exec(stack ?? "")?.[0]).toContain("holds.fixtures.ts")
  })

  it("waits for asynchronous plugins, and rejects with their errors", async () => {
    const beforeAll = () => new Promise<void>((resolve) => setTimeout(resolve))
    const { message } = await rejection({
      seed: 1,
      design: written,
      endOnFailure: true,
      plugins: [() => ({ beforeAll })],
    })
    expect(message).toContain("npx snowglobe replay sg1.")
    const afterAll = () => Promise.reject(new Error("cleanup failed"))
    await expect(holds(register, { seed: 1, numRuns: 20, plugins: [() => ({ afterAll })] })).rejects.toThrow(
      "cleanup failed",
    )
  })

  it("reports in the same way on programs that await promises", async () => {
    await expect(holds(turnstile, { seed: 1, numRuns: 20 })).resolves.toBeUndefined()
    const broken = holds(turnstile, { seed: 1, design: { count: "after" } })
    await expect(broken).rejects.toMatchObject({
      message: expect.stringContaining("npx snowglobe replay sg1."),
      stack: expect.stringContaining("holds.slow.test.ts"),
    })
  })

  it("finds the same counterexample with the same seed, and with the printed path", async () => {
    const first = await reportOfSeed5()
    expect(untimed((await rejection({ seed: 5, design: written })).message)).toBe(untimed(first))
    const again = (await rejection({ seed: 5, design: written, path: pathIn(first), endOnFailure: true })).message
    expect(sizeIn(again)).toBe(sizeIn(first))
    expect((await rejection({ seed: 6, design: written })).message).not.toBe(first)
  })

  it("runs a token of a command in the storm that the command has used", async () => {
    const { json } = await runCliInlineJson("run", "replication/storm", "--design", "ack=local")
    await expect(holds(replication, { token: json.token, shrink: 0, verbose: true })).rejects.toThrow(
      `digest ${json.digest.slice(0, 8)}`,
    )
  })

  it("takes one token instead of seed and path", async () => {
    const first = await reportOfSeed5()
    expect(sizeIn((await rejection({ token: tokenIn(first) })).message)).toBe(sizeIn(first))
    await holds(register, { token: tokenIn(first), design: { write: "durable" } })
    expect((await rejection({ token: "sg1.nonsense" })).message).toMatch(/token/)
  })

  it("saves a counterexample to the corpus, and runs the corpus first", async () => {
    const corpus = join(folder, "corpus")
    await rejection({ seed: 5, design: written, corpus, path: pathIn(await reportOfSeed5()), endOnFailure: true })
    expect(readdirSync(corpus)).toHaveLength(1)
    let runs = 0
    const count: fc.Plugin<[Input]> = () => ({
      onAllRunsComplete: ({ numRuns }) => {
        runs = numRuns
      },
    })
    await rejection({ seed: 99, design: written, corpus, plugins: [count], endOnFailure: true })
    expect(runs).toBe(1)
    await holds(register, { seed: 2, numRuns: 30, corpus })
  })

  it("includes fast-check's own message with verbose", async () => {
    const { message } = await rejection({ seed: 5, design: written, verbose: 1, endOnFailure: true })
    expect(message).toContain("Encountered failures were:")
    expect(message).toContain("Property failed after")
  })

  it("checks only the selected invariant", async () => {
    const storm = scenarios.find(({ name }) => name === "replication/storm") as Scenario
    const { message } = await rejection(
      { seed: 1, design: { apply: "on-arrival" }, invariant: "state-is-a-prefix" },
      storm,
    )
    expect(message).toContain("state-is-a-prefix")
    expect(message).not.toContain("converges")
  })
})
