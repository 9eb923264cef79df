/**
 * Tests `holds`: it adds a report to fast-check's `assert`, and options such as `seed`, `path` and `examples` keep
 * their meaning.
 */
import { mkdtempSync, readdirSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import type * as fc from "fast-check"
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { type HoldsOptions, holds } from "#search/testing"
import { always, client, defineSystem, serve, successes } from "#simulator/kit"
import { encodeToken, type Input, type Scenario, scenarioOf, versions } from "#simulator/run"
import { scenarios } from "#systems"
import { oneNode } from "../../../demos/register.ts"
import { guest } from "../../support/fixtures/guest.ts"
import { turnstile } from "../../support/fixtures/turnstile.ts"

const register = scenarioOf(oneNode)

const folder = mkdtempSync(join(tmpdir(), "snowglobe-holds-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** The error that `holds` rejects with. */
const rejection = async (options: HoldsOptions, scenario: Scenario = register): Promise<Error> => {
  try {
    await holds(scenario, options)
  } catch (error) {
    return error as Error
  }
  throw new Error("It held.")
}

const written = { write: "in-memory" }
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
  it("passes a correct design, and throws the report of a minimal counterexample for a flawed one", {
    tags: "slow",
  }, async () => {
    await holds(register, { seed: 1, numRuns: 40 })
    const { message, cause, stack } = await rejection({ seed: 1, design: written })
    expect(message).toContain("The register is linearizable: each operation appears to take effect atomically")
    expect(message).toContain("npx snowglobe replay sg1.")
    expect(message).toMatch(/fast-check \{ seed: 1, path: "[\d:]+", endOnFailure: true \}/)
    expect(cause).toMatchObject({ message: "register/storm violates linearizable" })
    expect(/^ {4}at .*$/m.exec(stack ?? "")?.[0]).toContain("holds.test.ts")
  })

  it("reports the run as it was found with shrink: 0, and refuses a limit that is no duration", async () => {
    const { message } = await rejection({ seed: 1, design: written, shrink: 0 })
    expect(message.replace(/\s+/g, " ")).toMatch(/not shrunk: \d+ operations/)
    expect(message).toContain("npx snowglobe replay sg1.")
    await expect(holds(register, { shrink: "10s" as never })).rejects.toThrow(/^shrink: "10s" is not a duration; pass/)
  })

  it("returns a promise, also when the options are wrong", async () => {
    await expect(holds(register, { design: { write: "nowhere" } })).rejects.toThrow(/nowhere/)
  })

  it("waits for asynchronous plugins, and rejects with their errors", { tags: "slow" }, async () => {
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

  it("reports in the same way on programs that await promises", { tags: "slow" }, async () => {
    await expect(holds(turnstile, { seed: 1, numRuns: 20 })).resolves.toBeUndefined()
    const broken = holds(turnstile, { seed: 1, design: { count: "after" } })
    await expect(broken).rejects.toMatchObject({
      message: expect.stringContaining("npx snowglobe replay sg1."),
      stack: expect.stringContaining("holds.test.ts"),
    })
  })

  it("finds the same counterexample with the same seed, and with the printed path", {
    tags: "slow",
  }, async () => {
    const first = await reportOfSeed5()
    expect(untimed((await rejection({ seed: 5, design: written })).message)).toBe(untimed(first))
    const again = (await rejection({ seed: 5, design: written, path: pathIn(first), endOnFailure: true })).message
    expect(sizeIn(again)).toBe(sizeIn(first))
    expect((await rejection({ seed: 6, design: written })).message).not.toBe(first)
  })

  it("executes numRuns runs, starting with the script and the examples, and applies plugins", async () => {
    const seen: Input[] = []
    const watch: fc.Plugin<[Input]> = () => ({
      decorateRun: (run) => (value, context) => {
        seen.push(value[0])
        return run(value, context)
      },
    })
    const mine = { ...register.script(9), calmAt: 1234 }
    await holds(register, { seed: 1, numRuns: 12, examples: [[mine]], plugins: [watch], unknown: "allow" })
    expect(seen).toHaveLength(12)
    expect(seen[0]).toEqual(register.script(1))
    expect(seen[1]).toEqual(mine)
  })

  it("warns if a design passes that is declared to violate an invariant", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    await holds(oneNode, { numRuns: 1, unknown: "allow" })
    expect(warn).not.toHaveBeenCalled()
    await holds(oneNode, { design: { write: "in-memory" }, numRuns: 1, unknown: "allow" })
    expect(warn.mock.calls).toEqual([[expect.stringContaining("is declared to violate linearizable")]])
  })

  it("warns in one line when other versions recorded the token", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    const script = register.script(1)
    await holds(oneNode, { token: encodeToken(script, "00000000") ?? "" })
    expect(warn).not.toHaveBeenCalled()
    const { effect } = versions
    Object.assign(versions, { effect: "4.1.2" })
    const token = encodeToken(script, "00000000") ?? ""
    Object.assign(versions, { effect })
    await holds(oneNode, { token })
    expect(warn.mock.calls).toEqual([
      [`snowglobe: register/storm: the token was recorded with Effect 4.1.2, replayed with Effect ${effect}`],
    ])
  })

  it("takes one token instead of seed and path", { tags: "slow" }, async () => {
    const first = await reportOfSeed5()
    expect(sizeIn((await rejection({ token: tokenIn(first) })).message)).toBe(sizeIn(first))
    await holds(register, { token: tokenIn(first), design: { write: "durable" } })
    expect((await rejection({ token: "sg1.nonsense" })).message).toMatch(/token/)
  })

  it("saves a counterexample to the corpus, and runs the corpus first", { tags: "slow" }, async () => {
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

  it("fails an inconclusive batch, unless that is allowed", async () => {
    expect((await rejection({ seed: 1, numRuns: 2 })).message).toMatch(
      /unknown after 2 runs.*linearizable \([012] of the 3 needed\)/,
    )
    await holds(register, { seed: 1, numRuns: 2, unknown: "allow" })
  })

  it("includes fast-check's own message with verbose", { tags: "slow" }, async () => {
    const { message } = await rejection({ seed: 5, design: written, verbose: 1, endOnFailure: true })
    expect(message).toContain("Encountered failures were:")
    expect(message).toContain("Property failed after")
  })

  it("reports state that leaks between runs", async () => {
    await expect(holds(guest, { seed: 1 })).rejects.toThrow(
      /^guest\/storm: the same input gives a different result after other runs\. `known` \(guest\.ts:7\) is defined outside/,
    )
  })

  it("does not report a violation that comes from state which an invariant keeps between runs", async () => {
    const Calls = RpcGroup.make(Rpc.make("next"))
    const seen = new Set<string>()
    const system = defineSystem({
      name: "shared-set",
      description: "The invariant remembers the calls of earlier runs.",
      nodes: { server: serve(Calls, { next: () => Effect.void }) },
      calls: Calls,
      client: client(Calls, "server"),
      invariants: {
        once: always("Each call returns once.", ({ on, check }) =>
          on(successes(Calls), ({ id }) => {
            check(!seen.has(id), () => `${id} returned twice`)
            seen.add(id)
          }),
        ),
      },
    })
    await expect(holds(system, { seed: 1 })).rejects.toThrow(/^shared-set\/storm: the same input/)
  })

  it("checks only the selected invariant", { tags: "slow" }, async () => {
    const storm = scenarios.find(({ name }) => name === "replication/storm") as Scenario
    const { message } = await rejection(
      { seed: 1, design: { apply: "on-arrival" }, invariant: "state-is-a-prefix" },
      storm,
    )
    expect(message).toContain("state-is-a-prefix")
    expect(message).not.toContain("converges")
  })
})
