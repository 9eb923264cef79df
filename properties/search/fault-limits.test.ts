/** The `faults` option: every generator, every strategy and the shrinker keep to its kinds and durations. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { runOfBatch, shake } from "#search"
import { formatPass } from "#search/report"
import { breaks, holds } from "#search/testing"
import { Kind } from "#simulator/kernel"
import {
  always,
  client,
  defineSystem,
  type FaultOptions,
  type InvariantSpec,
  serve,
  starts,
  successes,
} from "#simulator/kit"
import { defineScenario, faultLimitsOf, run, validateInput, withFaultLimits } from "#simulator/run"
import { endOf, type FaultKind, faultGroups, faultKinds, faultShape, messageDelayOf } from "#simulator/world"
import { runCliInline, runCliInlineJson } from "../cli/run-cli.ts"
import { runs } from "../support/thorough/scale.ts"

const Ping = RpcGroup.make(Rpc.make("ping"))
const responds = always("It responds.", ({ on, check }) => on(successes(Ping), () => check(true)))
const staysUp = always("No node restarts.", ({ on, check }) => on(starts, ({ again }) => check(!again)))

const scenarioWith = (invariants: Record<string, InvariantSpec>, faults?: FaultOptions, usesTcp = false) =>
  defineScenario({
    system: defineSystem({
      name: "pings",
      description: "Three servers respond.",
      nodes: { n: { count: 3, program: serve(Ping, { ping: () => Effect.void }) } },
      quorum: "n",
      tolerates: { jump: 1000, drift: 100_000, damages: ["wipe", "rot"] },
      usesTcp,
      calls: Ping,
      client: ({ nodes }) => client(Ping, nodes.n),
      invariants,
      ...(faults && { faults }),
    }),
    storm: { operations: 12 },
  })

type Name = NonNullable<FaultOptions["include"]>[number]
const names = fc.subarray([...Object.keys(faultKinds), ...Object.keys(faultGroups)] as Name[], { maxLength: 12 })
const kindsIn = (list: readonly Name[]) => list.flatMap((name) => faultGroups[name as "node"] ?? name)
const range = fc.tuple(fc.integer({ min: 1, max: 40_000 }), fc.constantFrom(1, 1, 3, 50))
const duration = range.map(([max, ratio]) => ({ min: Math.ceil(max / ratio), max }))

describe("the faults of a search", () => {
  it("have the allowed kinds and durations in every run, and end before the recovery phase", {
    tags: "slow",
  }, async () => {
    const options = fc.record({ include: names, exclude: names, duration }, { requiredKeys: [] })
    const seen = new Set<FaultKind>()
    const property = fc.property(options, fc.boolean(), fc.boolean(), fc.nat(), (faults, isOwn, usesTcp, seed) => {
      const base = scenarioWith({ responds }, isOwn ? faults : undefined, usesTcp)
      const scenario = isOwn ? base : withFaultLimits(base, faultLimitsOf(faults, "test"))
      const first = 1 + (seed % 50)
      for (let nth = first; nth < first + 25; nth++) {
        const { input, begun } = runOfBatch(scenario, { seed }, nth)
        begun?.stop()
        expect(validateInput(scenario, input)).toBeUndefined()
        for (const fault of input.faults) {
          seen.add(fault.kind)
          expect(kindsIn(faults.include ?? [fault.kind])).toContain(fault.kind)
          expect(kindsIn(faults.exclude ?? [])).not.toContain(fault.kind)
          if (faults.duration === undefined || (faultShape(fault.kind).instant && fault.kind !== "late")) continue
          const end = endOf(fault, input.calmAt) + messageDelayOf(fault)
          expect((end - fault.at) / 1000).toBeGreaterThanOrEqual(faults.duration.min)
          expect((end - fault.at) / 1000).toBeLessThanOrEqual(faults.duration.max)
          expect(end).toBeLessThanOrEqual(input.calmAt)
        }
      }
    })
    await fc.assert(property, { numRuns: runs(16) })
    expect(seen.size).toBeGreaterThan(20)
  })

  it("really last 40 s, and the recovery phase grows", () => {
    const scenario = scenarioWith({ responds }, { include: ["isolate"], duration: "40 seconds" })
    const { input } = runOfBatch(scenario, { seed: 1 }, 1)
    const entries = [...run(scenario, input).trace].map(({ kind, n, at }) => ({ kind, n, at }))
    const startOf = (n: number) => entries.find((each) => each.kind === Kind.fault && each.n === n)?.at ?? 0
    const lengths = entries.filter(({ kind }) => kind === Kind.heal).map(({ n, at }) => at - startOf(n))
    expect(new Set(lengths)).toEqual(new Set([40_000_000]))
    expect(input.until - input.calmAt).toBe(66_000_000)
  })

  it("crash no node without power loss, not even after the faults", () => {
    const scenario = scenarioWith({ responds }, { exclude: ["power-loss"] })
    for (let nth = 1; nth < 20; nth++) {
      const { trace } = run(scenario, runOfBatch(scenario, { seed: 1 }, nth).input)
      expect([...trace].filter(({ kind }) => kind === Kind.crash)).toEqual([])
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
    expect(text).toContain("LIMITS left out: graceful stop, rolling restart each generated fault lasted 1 s to 3 s")
    expect(text.match(/graceful stop/g)).toHaveLength(1)
  })

  it.each([
    [{ exclude: ["crsh"] }, "pings: unknown fault to exclude 'crsh'; did you mean crash?"],
    [{ include: "crash" }, "faults.include must be a list"],
    [["crash"], "faults must have only include, exclude and duration"],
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
