/**
 * Tests `holds`: it adds a report to fast-check's `assert`, and options such as `seed`, `path` and `examples` keep
 * their meaning.
 */
import { Effect, Result } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { holds } from "#search/testing"
import { always, client, defineSystem, serve, successes } from "#simulator/kit"
import { decodeToken, defineScenario, encodeToken, type Input, Run, run, tokenOfRun, versions } from "#simulator/run"
import { oneNode } from "../../../demos/register.ts"
import { guest } from "../../support/fixtures/guest.ts"
import { register, rejection, written } from "./holds.fixtures.ts"

describe("holds", () => {
  it("reports the run as it was found with shrink: 0, and refuses a limit that is no duration", async () => {
    const { message } = await rejection({ seed: 1, design: written, shrink: 0 })
    expect(message.replace(/\s+/g, " ")).toMatch(/not shrunk: \d+ operations/)
    expect(message).toContain("npx snowglobe replay sg1.")
    await expect(holds(register, { shrink: "10s" as never })).rejects.toThrow(/^shrink: "10s" is not a duration; pass/)
  })

  it.each([{}, { every: "crash" } as const])(
    "prints the violation and its replay before it shrinks, with %j",
    async (options) => {
      const steps: string[] = []
      using _ = vi.spyOn(process.stderr, "write").mockImplementation((line) => steps.push(String(line)) > 0)
      const { result } = Run.prototype
      using __ = vi.spyOn(Run.prototype, "result").mockImplementation(function (this: Run) {
        steps.push("run")
        return result.call(this)
      })
      await rejection({ seed: 1, design: written, ...options })
      const [verdict, , replay, ...later] = steps.slice(steps.findIndex((step) => step !== "run"))
      expect(verdict).toBe("snowglobe: register/storm violates linearizable.\n")
      expect(replay).toMatch(/To see the run now: npx snowglobe .* --load /)
      expect(later.length).toBeGreaterThan(10)
    },
  )

  it("does not announce shrinking under `shrink: 0`", async () => {
    using stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true)
    await rejection({ seed: 1, design: written, shrink: 0 })
    expect(`${stderr.mock.calls}`).not.toContain("shrunk")
  })

  it("returns a promise, also when the options are wrong", async () => {
    await expect(holds(register, { design: { write: "nowhere" } })).rejects.toThrow(/nowhere/)
  })

  it("executes numRuns runs, starting with the script and the examples, and applies plugins", async () => {
    const seen: Input[] = []
    const watch: fc.Plugin<[Input]> = () => ({
      decorateRun: (next) => (value, context) => {
        seen.push(value[0])
        return next(value, context)
      },
    })
    const mine = register.script(9)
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

  it("repeats a token's run with the design and the topology of its own scenario, also if it gets the system", async () => {
    const { message } = await rejection({ seed: 1, design: written })
    const { input } = Result.getOrThrow(decodeToken(/sg1\.[\w-]+/.exec(message)?.[0] ?? "", [register]))
    const property = fc.asyncProperty(fc.integer({ min: 1, max: 999 }), async (micros) => {
      const topology = { local: [micros / 1000, 1] } as const
      const scenario = defineScenario({ system: oneNode, design: { write: "in-memory" }, topology })
      const result = run(scenario, { ...input, design: {} })
      fc.pre(result.verdict === "violated")
      await expect(holds(oneNode, { token: tokenOfRun(result) ?? "", shrink: 0, verbose: true })).rejects.toThrow(
        `digest ${result.digest.slice(0, 8)}`,
      )
    })
    await fc.assert(property, { numRuns: 3, endOnFailure: true })
  })

  it("refuses a token of a scenario that it does not know", async () => {
    const token = encodeToken({ ...register.script(1), scenario: "register/other" }, "00000000") ?? ""
    await expect(holds(oneNode, { token })).rejects.toThrow(/^unknown scenario 'register\/other'/)
  })

  it("fails an inconclusive batch, unless that is allowed", async () => {
    expect((await rejection({ seed: 1, numRuns: 2 })).message).toMatch(
      /unknown after 2 runs.*linearizable \([012] of the 3 needed\)/,
    )
    await holds(register, { seed: 1, numRuns: 2, unknown: "allow" })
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
})
