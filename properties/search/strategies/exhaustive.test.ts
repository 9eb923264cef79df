/**
 * Tests the exhaustive search. One crash between each two steps of a node is enough: all crashes in that interval give
 * the same run, if the node restarts at the same time.
 */
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import { type Entry, Kind } from "#simulator/kernel"
import { run } from "#simulator/run"
import { exhaustiveFaults } from "../../../src/search/strategies/exhaustive.ts"
import { stepsOf } from "../../../src/search/strategies/trace-analysis.ts"
import { faultFree, gapsOf, input, name, scenario, short } from "./exhaustive.fixtures.ts"

describe("an exhaustive search", () => {
  it("crashes each node between any two steps, and drops each message once", () => {
    const crashes = exhaustiveFaults(scenario(name), input, "crash").flatMap((faults) => faults())
    const { trace, world, keyOf } = run(scenario(name), input)
    const sent = [...trace].filter(({ kind, at, peer }) => kind === Kind.send && at < input.calmAt && peer >= 0)
    const targets = sent.map(({ node, peer, n }) => `${world.nodes[node]?.id}->${world.nodes[peer]?.id}#${keyOf(n)}`)
    expect(
      exhaustiveFaults(scenario(name), input, "drop")
        .flatMap((faults) => faults())
        .map(({ target }) => target)
        .sort(),
    ).toEqual(targets.sort())
    for (const { after, until, node } of gapsOf(stepsOf(run(scenario(name), input)), input.calmAt)) {
      const own = crashes.filter(({ target, at }) => target === node && at > after && at <= until)
      expect(own.length, `${node} after ${after}`).toBe(1)
    }
  })

  it("crashes an idle node before and after the first call, which waits for all nodes", () => {
    const [storm, script] = [scenario("projection/storm"), faultFree("projection/storm")]
    const { at } = [...run(storm, script).trace].find(({ kind }) => kind === Kind.call) as Entry
    const crashes = exhaustiveFaults(storm, script, "crash").flatMap((faults) => faults())
    expect(crashes).toContainEqual(expect.objectContaining({ target: "p2", at: at + 1 }))
  })

  it("restarts all nodes in a blackout, and takes down the largest minority in a burst", () => {
    const after = "sends Written"
    const blackouts = exhaustiveFaults(scenario(name), input, "blackout", after)
    expect(blackouts.length).toBeGreaterThan(0)
    expect(blackouts.length).toBeLessThan(exhaustiveFaults(scenario(name), input, "blackout").length / 4)
    for (const faults of blackouts) expect(faults().map(({ target }) => target)).toHaveLength(3)
    for (const [nodes, max] of [
      [3, 1],
      [5, 2],
    ] as const) {
      const [burst = () => []] = exhaustiveFaults(scenario(name), { ...input, size: { nodes } }, "burst", after)
      const away = burst().filter(({ kind }) => kind === "crash" || kind === "wipe")
      expect(new Set(away.map(({ target }) => target)).size).toBe(max)
      expect(burst().filter(({ kind }) => kind === "drift")).toHaveLength(nodes)
    }
  })

  it("holds only if all planned runs were executed", () => {
    const all = shake(short, { seed: 1, numRuns: 1000, every: "crash" })
    expect(all).toMatchObject({ verdict: "holds", runs: all.planned })
    expect(shake(short, { seed: 1, numRuns: 5, every: "crash" })).toMatchObject({
      verdict: "unknown",
      planned: all.planned,
    })
  })
})
