/** The `faults` option: every generator, every strategy and the shrinker keep to its kinds and durations. */
import { describe, expect, it } from "vitest"
import { runOfBatch, shake } from "#search"
import { formatPass } from "#search/report"
import { breaks, holds } from "#search/testing"
import { Kind, reasonCode } from "#simulator/kernel"
import { always, type FaultOptions, starts } from "#simulator/kit"
import { run } from "#simulator/run"
import { runCliInline, runCliInlineJson } from "../cli/run-cli.ts"
import { responds, scenarioWith } from "./fault-limits.fixtures.ts"

const staysUp = always("No node restarts.", ({ on, check }) => on(starts, ({ again }) => check(!again)))

describe("the faults of a search", () => {
  it("really last 40 s", () => {
    const scenario = scenarioWith({ responds }, { include: ["isolate"], duration: "40 seconds" })
    const { input } = runOfBatch(scenario, { seed: 1 }, 1)
    const entries = [...run(scenario, input).trace].map(({ kind, n, at }) => ({ kind, n, at }))
    const startOf = (n: number) => entries.find((each) => each.kind === Kind.fault && each.n === n)?.at ?? 0
    const lengths = entries.filter(({ kind }) => kind === Kind.heal).map(({ n, at }) => at - startOf(n))
    expect(new Set(lengths)).toEqual(new Set([40_000_000]))
  })

  it("crash no node without power loss, not even after the faults", () => {
    const scenario = scenarioWith({ responds }, { exclude: ["power-loss"] })
    for (let nth = 1; nth < 20; nth++) {
      const { trace } = run(scenario, runOfBatch(scenario, { seed: 1 }, nth).input)
      expect([...trace].filter(({ kind }) => kind === Kind.crash)).toEqual([])
    }
  })

  it("lose no message without message loss, whatever the strategy", () => {
    const scenario = scenarioWith({ responds }, { exclude: ["message-loss", "node"] })
    for (let nth = 1; nth < 25; nth++) {
      const { trace, input } = run(scenario, runOfBatch(scenario, { seed: 1 }, nth).input)
      // A node outside the quorum may be shut down when the faults stop.
      const drops = trace.filter(({ kind, at }) => kind === Kind.drop && at < input.calmAt)
      expect(drops.filter(({ detail }) => detail !== reasonCode("answer too late"))).toEqual([])
    }
  })

  it.each(["stop", "upgrade", "bounce", "power"] as const)("stay the kind %s and short while they shrink", (kind) => {
    const faults = { include: [kind], duration: { max: 300 } }
    const { violation } = shake(scenarioWith({ staysUp }), { seed: 1, numRuns: 50, faults })
    expect(violation?.input.faults.map(({ kind, for: lasts }) => [kind, (lasts ?? 1e9) <= 300_000])).toEqual([
      [kind, kind !== "bounce"],
    ])
  })

  it("follow the options of holds and breaks, whose include replaces the system's exclusions", async () => {
    await holds(scenarioWith({ staysUp }), { seed: 1, numRuns: 20, faults: { exclude: ["node"] } })
    const scenario = scenarioWith({ staysUp }, { exclude: ["node"] })
    await holds(scenario, { seed: 1, numRuns: 20, faults: { exclude: ["clock"] } })
    await breaks(scenario, { design: {}, invariant: "staysUp", numRuns: 20, faults: { include: ["deploy"] } })
    await expect(holds(scenario, { every: "crash" })).rejects.toThrow("needs crash faults, but they are excluded")
  })

  it("are named by a pass if they were left out", () => {
    const scenario = scenarioWith({ responds }, { exclude: ["deploy"], duration: { min: 1000, max: "3 seconds" } })
    const result = shake(scenario, { seed: 1, numRuns: 3 })
    const text = formatPass({ ...result, verdict: "holds", scenario, seed: 1, design: {} })
      .join(" ")
      .replace(/\s+/g, " ")
    expect(text).toMatch(
      /LIMITS .*outage.* left out: graceful stop, rolling restart each generated fault lasted 1 s to 3 s, unless it was the permanent loss/,
    )
    expect(text.match(/graceful stop/g)).toHaveLength(1)
  })

  it.each<readonly [FaultOptions, readonly string[]]>([
    [{ exclude: ["late"] }, ["old duplicates"]],
    [{ exclude: ["twice"] }, ["old duplicates"]],
    [{ include: ["duplicate"] }, ["old duplicates"]],
    [{ exclude: ["duplicate"] }, ["duplicates", "old duplicates"]],
    [{ include: ["crash"] }, ["duplicates", "old duplicates"]],
    [{ include: ["twice"] }, ["prompt duplicates"]],
    [{ include: ["duplicate", "late"] }, []],
  ])("%j leave out only these duplicates: %j", (faults, expected) => {
    const scenario = scenarioWith({ responds }, faults)
    const result = shake(scenario, { seed: 1, numRuns: 8 })
    const text = formatPass({ ...result, verdict: "holds", scenario, seed: 1, design: {} }).join(" ")
    const [, leftOut = ""] = text.replace(/\s+/g, " ").split("left out: ")
    expect(leftOut.match(/(?:old |prompt )?duplicate\w*/g) ?? []).toEqual(expected)
  })

  it.each([
    [{ exclude: ["crsh"] }, "pings: unknown fault to exclude 'crsh'; did you mean crash?"],
    [{ include: "crash" }, "faults.include must be a list"],
    [["crash"], 'faults is a list with "crash"; expected an object'],
    [{ only: ["crash"] }, "faults must have only include, exclude and duration"],
    [{ duration: "40s" }, "must be a duration"],
    [{ duration: { min: 9, max: 2 } }, "min comes before max"],
  ])("are refused in one line: %j", (faults, line) => {
    expect(() => scenarioWith({ responds }, faults as FaultOptions)).toThrow(line)
  })
})

describe("the flags of shake", () => {
  it("apply to the script too", async () => {
    const flags = ["--include", "network,crash", "--exclude", "power-loss", "--fault-duration", "10ms..1s"]
    const { json } = await runCliInlineJson("shake", "replication/lost-write", "--runs", "1", "--jobs", "1", ...flags)
    expect(json.faultsFired).toEqual({})
    expect(json.faultLimits).toMatchObject({ duration: { min: 10_000, max: 1_000_000 } })
  })

  it.each([
    [["--exclude", "disks"], "did you mean disk?"],
    [["--fault-duration", "1s.."], "must be a time"],
    [["--fault-duration", "1s", "--every", "crash"], "cannot be combined"],
  ])("are refused in one line: %j", async (flags, line) => {
    expect(await runCliInline("shake", "replication/storm", ...flags)).toMatchObject({
      code: 3,
      err: [expect.stringContaining(line)],
    })
  })
})
