/** The playback of a search: the order of its runs, its captions, its keys, and its frames for generated inputs. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { findByName, type Input, parseFaults, scenarioOf, targetsOf } from "#simulator/run"
import { scenarios } from "#systems"
import { oneNode } from "../../demos/register.ts"
import { describeStep } from "../../src/ui/search/captions.ts"
import { Playback, type RunVerdict } from "../../src/ui/search/playback.ts"
import { runs } from "../support/thorough/scale.ts"
import { searchFrameOf } from "../tools/headless.ts"

const register = scenarioOf(oneNode)

const inputOf = (faults: string, calls: number): Input => {
  const parsed = parseFaults(faults)
  const call = (value: number) => ({ id: `o${value}`, client: "c1", at: value * 1e5, call: { _tag: "write", value } })
  const operations = Array.from({ length: calls }, (_, nth) => call(nth))
  return {
    ...register.script(1),
    calmAt: 4e6,
    operations,
    faults: parsed._tag === "Success" ? parsed.success : expect.fail(),
  }
}

const start = (scenario = register) => new Playback({ scenario, seed: 1, design: {}, first: 0 })

const finished = (run: number, verdict: RunVerdict = "holds", input = register.script(1)) => ({
  ...{ run, input, verdict, how: "random faults", exercised: { linearizable: run % 2 } },
  ...(verdict === "violated" && { violated: "linearizable" }),
})

describe("the playback of a search", () => {
  it("counts the runs up to the first failure, in whatever order they arrive", async () => {
    const numbers = Array.from({ length: 12 }, (_, run) => run)
    await fc.assert(
      fc.property(fc.shuffledSubarray([...numbers, 3], { minLength: 13 }), (order) => {
        const playback = start()
        for (const run of order) playback.addRun(finished(run, run === 7 || run === 9 ? "violated" : "holds"))
        playback.press("end")
        expect(playback.marks).toEqual([...new Array(7).fill("holds"), "violated"])
        expect(playback.moment).toMatchObject({ phase: "found", runs: 8, exercised: { linearizable: 4 } })
      }),
      { numRuns: runs(30) },
    )
  })

  it("ends a pass with the longest outage of its runs", () => {
    const playback = start()
    for (const [run, seconds] of [2, 36, 0].entries())
      playback.addRun({ ...finished(run), longestOutage: seconds * 1e6 })
    playback.end("holds", "It holds.")
    playback.press("end")
    expect(playback.moment?.caption).toBe("It holds. The longest outage lasted 36 s.")
  })

  it("speeds up, so that 20,000 runs take less than a minute and the first ones can be read", () => {
    const playback = start()
    const input = register.script(1)
    for (let run = 0; run < 20_000; run++) playback.addRun(finished(run, "holds", input))
    playback.end("holds", "It holds.")
    let frames = 0
    while (playback.frame(100)) if (++frames === 30) expect(playback.moment?.runs).toBeLessThan(5)
    expect(frames).toBeLessThan(600)
    expect(playback.moment).toMatchObject({ phase: "holds", runs: 20_000, exercised: { linearizable: 10_000 } })
  })

  it("counts the seconds for which it waits for the first run, for a later run and for a step of shrinking", () => {
    const playback = start()
    const screenAfter = (millis: number) => {
      playback.frame(millis)
      return searchFrameOf(playback, 80, 24).toString()
    }
    for (const progress of [
      () => playback.addRun(finished(0)),
      () => playback.addRun(finished(1, "violated", inputOf("crash:server@1s", 4))),
      () => playback.addStep({ input: inputOf("crash:server@1s", 3), because: "", violatedAt: 2e6 }),
      () => playback.end("violated"),
    ]) {
      expect(screenAfter((playback.moment?.millis ?? 0) + 1500)).toContain("working 1 s")
      expect(screenAfter(1000)).toContain("working 2 s")
      progress()
      expect(screenAfter(0)).not.toContain("working")
    }
  })

  it("can be skipped, stepped, paused and replayed, and enter opens only the final counterexample", () => {
    const playback = start()
    playback.addRun(finished(0))
    playback.addRun(finished(1, "violated", inputOf("crash:server@1s", 4)))
    for (const calls of [4, 3, 2])
      playback.addStep({ input: inputOf("crash:server@1s", calls), because: "", violatedAt: 2e6 })
    playback.end("violated")
    const press = (...keys: readonly string[]) => {
      for (const key of keys) expect(playback.press(key)).toBeUndefined()
      return playback.moment?.phase
    }
    expect([press(), press("enter"), press(".")]).toEqual(["searching", "found", "shrinking"])
    const paused = playback.moment
    playback.frame(60_000)
    expect(playback.moment).toBe(paused)
    expect(searchFrameOf(playback, 80, 24).toString()).toMatch(/PAUSED.*it still fails/s)
    press("space")
    playback.frame(60_000)
    expect(playback.moment).not.toBe(paused)
    expect([press(",", ","), press("r"), press("end", "end")]).toEqual(["found", "searching", "violated"])
    expect(playback.press("enter")).toBe("open")
  })

  it("marks what a step removes, and then lets it disappear", () => {
    const playback = start()
    const input = inputOf("crash:server@1s+1s,pause:server@3s+500", 2)
    playback.addRun(finished(0, "violated", input))
    playback.addStep({ input: { ...input, faults: input.faults.slice(0, 1) }, because: "", violatedAt: 2e6 })
    const lane = () => /^│ server.*$/m.exec(searchFrameOf(playback, 80, 24).toString())?.[0]
    playback.frame(4000)
    expect(lane()).toMatch(/▲━* crash server ━.*╌/)
    playback.frame(1500)
    expect(lane()).not.toMatch(/╌|pause/)
  })
})

describe("the caption of a step", () => {
  const before = inputOf("crash:server@1s+1s,pause:server@3s+500", 3)
  const [crash = expect.fail(), pause = expect.fail()] = before.faults

  it.each<readonly [Partial<Input>, string]>([
    [{ faults: [crash] }, "Without “pause server”"],
    [{ faults: [], operations: [] }, "Without these 2 faults and 3 calls"],
    [{ faults: [{ ...crash, id: "new", kind: "stop" }] }, "With “graceful stop server” instead of 2 faults"],
    [{ faults: [{ ...crash, for: 1000 }, pause] }, "With a simpler form of “crash server at 1 s for 1 ms”"],
    [{ faults: [{ ...crash, at: 0 }, pause] }, "With “crash server” moved in time"],
    [{ size: { clients: 1 } }, "With clients=1"],
    [{ calmAt: 1e6, until: 358e6 }, "With a shorter run"],
  ])("names the change %j", (change, caption) => {
    expect(describeStep(register, before, { ...before, ...change })).toBe(caption)
  })

  it("omits a call that a variation has replaced by an equal one", () => {
    const operations = before.operations.map((each, nth) => (nth === 0 ? { ...each, id: "new" } : each))
    expect(describeStep(register, before, { ...before, operations, faults: [] })).toBe("Without these 2 faults")
  })

  it("names a call that refers to an earlier response by its request", () => {
    const refund = { id: "r", client: "c1", at: 0, call: { _tag: "refund", "~earlier": [0] } }
    expect(describeStep(register, { ...before, operations: [...before.operations, refund] }, before)).toBe(
      "Without “refund”",
    )
  })
})

describe("a frame of a search", () => {
  it("shows every warning of the result or refers to the report, and keeps its panels", async () => {
    const warnings = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 5 })
    const size = fc.tuple(fc.integer({ min: 80, max: 200 }), fc.integer({ min: 24, max: 60 }))
    await fc.assert(
      fc.property(warnings, size, (lengths, [columns, rows]) => {
        const texts = lengths.map((length, nth) => `${`sign${nth} `.repeat(length)}end.`)
        const playback = start()
        playback.addRun(finished(0))
        playback.end("holds", "It holds.", texts)
        expect(searchFrameOf(playback, columns, rows).toString()).not.toContain("WARNING")
        playback.press("end")
        const screen = searchFrameOf(playback, columns, rows).toString().replace(/\s+/g, " ")
        expect(screen).toContain("It holds. No run had an outage. WARNING sign0")
        const isComplete = texts.every((text) => screen.includes(`WARNING ${text}`))
        expect(screen.includes(`Press q to read ${texts.length} warning`)).toBe(!isComplete)
        expect(screen.match(/╰/g)).toHaveLength(3)
      }),
      { numRuns: runs(12) },
    )
  })

  it("counts and draws a node that stays down as a fault", () => {
    const scenario = findByName(scenarios, "replication/storm") ?? expect.fail()
    const healthy = { ...scenario.script(1), faults: [] }
    const input = { ...healthy, core: healthy.core.filter((id) => id !== "n2") }
    const playback = start(scenario)
    playback.addRun(finished(0, "violated", input))
    playback.addStep({ input, because: "", violatedAt: 2 * input.calmAt })
    expect(searchFrameOf(playback, 80, 24).toString()).toMatch(/, 1 fault [\s\S]*n2 .*▲━* permanent loss of n2 ━/)
    expect(describeStep(scenario, input, healthy)).toBe("Without “permanent loss of n2”")
  })

  it("names every call at one time, although the lanes do not all fit", () => {
    const scenario = findByName(scenarios, "ring/three-to-four") ?? expect.fail()
    const operations = [
      { id: "a", client: "c1", at: 0, call: { _tag: "resize", shards: 4 } },
      { id: "b", client: "c2", at: 0, call: { _tag: "get", key: 1 } },
      { id: "c", client: "c2", at: 0, call: { _tag: "get", key: 2 } },
    ]
    const input = { ...scenario.script(1), operations }
    const playback = start(scenario)
    playback.addRun(finished(0, "violated", input))
    playback.addStep({ input, because: "", violatedAt: 1e5 })
    expect(searchFrameOf(playback, 80, 24).toString()).toMatch(/│ c1 +● \w.*│ c2 +● get \w+, get/s)
  })

  it.each(["replication/storm", "ring/storm", "geodns/storm", "checkout/storm"])(
    "has a lane for every node of %s, and keeps its borders at any size",
    async (name) => {
      const scenario = findByName(scenarios, name) ?? expect.fail()
      const size = fc.tuple(fc.integer({ min: 80, max: 200 }), fc.integer({ min: 24, max: 60 }))
      await fc.assert(
        fc.property(fc.noShrink(scenario.inputs), size, fc.nat(60e6), (input, [columns, rows], violatedAt) => {
          const playback = start(scenario)
          playback.addRun(finished(0, "violated", input))
          playback.addStep({ input, because: "a long explanation ".repeat(40), violatedAt })
          const text = searchFrameOf(playback, columns, rows).toString()
          const lines = text.split("\n").filter((line) => /^[│╭╰]/.test(line))
          expect(lines.filter((line) => line.length !== columns || !/[│╮╯]$/.test(line))).toEqual([])
          const { nodes } = targetsOf(scenario, input)
          const named = nodes.filter((id) => text.includes(`\n│ ${id.slice(0, 19)}${id.length < 20 ? " " : ""}`))
          expect(named.length + Number(/^│ (\d+) others/m.exec(text)?.[1] ?? 0)).toBeGreaterThanOrEqual(nodes.length)
          if (input.operations.length > 0) expect(text).toMatch(/^│ \S.*●/m)
        }),
        { numRuns: runs(8) },
      )
    },
  )
})
