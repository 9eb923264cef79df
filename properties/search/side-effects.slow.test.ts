/** A known side effect of a flawed design does not end the search for its declared flaw. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { BatchAggregator, checkRange } from "#search"
import { firstViolated, run } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { pausesAt } from "../../src/ui/controls/playback/pause-rule.ts"
import { Session } from "../../src/ui/session/session.ts"
import { runCliInline } from "../cli/run-cli.ts"
import { playbackOf } from "../tools/headless.ts"

const geodns = scenarioNamed("geodns/storm")
const batch = { seed: 5, design: { empty: "nxdomain" } }
const [declared, sideEffect] = ["users-reach-a-live-region", "available"]
const command = ["shake", "geodns", "--design", "empty=nxdomain", "--seed", "5", "--shrink", "0"]

it("reports the declared flaw, and names the side effect", async () => {
  const { code, out } = await runCliInline(...command)
  expect(code).toBe(1)
  expect(out).toMatch(new RegExp(`^✗ ${declared}.* ALSO .*${sideEffect}`, "s"))
})

it("reports the side effect if it finds nothing else", async () => {
  expect(await runCliInline(...command, "--runs", "1")).toMatchObject({
    code: 1,
    out: expect.stringMatching(`^✗ ${sideEffect}`),
  })
  const playback = playbackOf(geodns, batch, 1)
  expect(playback.moment?.caption).toContain("a known side effect")
  while (playback.frame(10_000)) {}
  expect(playback.moment).toMatchObject({ phase: "violated", found: { invariant: sideEffect } })
})

it("gives the same result in whatever order the runs finish", async () => {
  const whole = checkRange(geodns, batch, 0, 100)
  expect(whole.findings[0]).toMatchObject({ invariant: sideEffect, isDeferred: true })
  const length = whole.tally.runs + 3
  const chunks = Array.from({ length }, (_, from) => ({
    from,
    to: from + 1,
    checked: checkRange(geodns, batch, from, from + 1),
  }))
  await fc.assert(
    fc.property(fc.shuffledSubarray(chunks, { minLength: length }), (shuffled) => {
      const sum = new BatchAggregator({}, 0, length)
      for (const chunk of shuffled) sum.add(chunk)
      expect(sum.checked).toEqual(whole)
    }),
  )
})

it("stops at any violation from run 101 on", () => {
  for (const from of [100, 110, 120]) expect(checkRange(geodns, batch, from, 1000).findings).toHaveLength(1)
})

it("opens a counterexample at the reported invariant, although another is violated first", () => {
  const scenario = scenarioNamed("queue/storm")
  const playback = playbackOf(scenario, { seed: 5, design: { settle: "auto" } }, 100)
  playback.press("end")
  const { input, invariant } = playback.moment?.found ?? expect.fail("The search has found nothing.")
  expect(firstViolated(run(scenario, input))?.name).not.toBe(invariant)
  const session = new Session(scenario, { input, invariant })
  while (!session.run.ended) session.pass(1_000_000)
  expect(session.violations.find((each) => pausesAt(session, each))?.name).toBe(invariant)
})
