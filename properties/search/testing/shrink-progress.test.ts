/** What a failing property prints while fast-check shrinks it. The clock advances only when the predicate runs. */

import { Effect } from "effect"
import * as fc from "fast-check"
import { defineSystem, simulate as simulateSystem } from "snowglobe"
import { beforeEach, expect, it, vi } from "vitest"
import { runCliInlineJson } from "../../cli/run-cli.ts"
import { simulate } from "./hand-written.fixtures.ts"

let now = 0
let printed: { readonly at: number; readonly text: string }[] = []

beforeEach(() => {
  now = 0
  printed = []
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now)
  const stderr = vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    printed.push({ at: now, text: `${text}` })
    return true
  })
  return () => {
    clock.mockRestore()
    stderr.mockRestore()
  }
})

const crashAt = (at: number) => simulate([{ kind: "crash", target: "n1", at, for: 1 }])

/** The error of a property that fails for a time of 613 ms or more. Its third run is the first to fail, and each takes `millis`. */
const failureOf = (millis: number, work: (at: number) => unknown = crashAt, more: fc.Parameters<[number]> = {}) => {
  const property = fc.property(fc.nat(900), (at) => {
    fc.pre(at !== 7)
    work(at)
    now += millis
    return at < 613
  })
  const examples: [number][] = [[1], [7], [2], [900]]
  return fc.assert(property, { examples, ...more }).then(
    () => expect.fail("The property passes."),
    (error: Error) => error.message,
  )
}

it("names the failed run after 3 s, with a command that replays the smallest failure so far", async () => {
  const runs: { readonly now: number; readonly at: number; readonly digest: string }[] = []
  const message = await failureOf(1000, (at) => runs.push({ now, at, digest: crashAt(at).digest }))
  const [{ at, text } = expect.fail()] = printed
  expect(message).toContain("Property failed after 3 tests")
  expect(at).toBe(6000)
  expect(text).toMatch(
    /^snowglobe: a property of replication has failed in run 3\..*1 call and 1 fault.*Slow shrinking/s,
  )
  const smallest = runs.findLast((run) => run.now < at && run.at >= 613) ?? expect.fail()
  const [command = ""] = /replay sg1\.\S+/.exec(text) ?? []
  const { json } = await runCliInlineJson(...command.split(" "))
  expect(json).toMatchObject({ recorded: smallest.digest.slice(0, 8), changed: false })
})

it("then prints one line every 15 s, and shrinks as a quick failure does, which prints nothing", async () => {
  const quick = await failureOf(0)
  expect(printed).toEqual([])
  expect(await failureOf(5000)).toBe(quick)
  expect(printed.slice(0, 3).map(({ at }) => at)).toEqual([20_000, 35_000, 50_000])
  expect(printed[1]?.text).toMatch(
    /^snowglobe: still shrinking after 20 s: shrunk \d times? in 4 attempts, now at 1 call and 1 fault\.\n$/,
  )
})

it("prints nothing if nothing is shrunk, or if the property simulates nothing", async () => {
  await failureOf(60_000, crashAt, { endOnFailure: true })
  await failureOf(60_000, () => {})
  expect(printed).toEqual([])
})

it("says how a system in a test file gets a command", async () => {
  const system = defineSystem({ name: "own", description: "A test.", nodes: { n1: Effect.void }, invariants: {} })
  await failureOf(1000, () => simulateSystem(system, { calls: [] }))
  expect(printed[0]?.text).toMatch(/a property of own has failed.*export the system from a module other than the test/s)
  expect(printed[0]?.text).not.toContain("npx")
})

it("offers the failing run of a property that awaits while another one passes", async () => {
  const failing = new Set<string>()
  const later = (predicate: (at: number) => boolean) => async (at: number) => {
    await Promise.resolve()
    return predicate(at)
  }
  const fails = (at: number) => {
    now += 1000
    failing.add(crashAt(at).digest.slice(0, 8))
    return at < 613
  }
  const [message] = await Promise.all([
    fc.assert(fc.property(fc.nat(900), later(fails)), { examples: [[900]] }).catch(({ cause }) => cause.message),
    fc.assert(
      fc.property(
        fc.nat(900),
        later((at) => simulate([{ kind: "pause", target: "n2", at, for: 1 }]).verdict !== "violated"),
      ),
      { numRuns: 30 },
    ),
  ])
  for (const text of [printed[0]?.text, message]) {
    const [command = ""] = /replay sg1\.\S+/.exec(text) ?? expect.fail(`No command in ${text}`)
    expect(failing).toContain((await runCliInlineJson(...command.split(" "))).json.recorded)
  }
})

it("offers no run of a property whose script is invalid", async () => {
  const message = await failureOf(5000, (at) => {
    crashAt(at)
    now += 5000
    if (at >= 613) simulate([{ kind: "crash", target: "nowhere", at }])
  })
  expect(message).toContain("nowhere")
  expect(printed).toEqual([])
})
