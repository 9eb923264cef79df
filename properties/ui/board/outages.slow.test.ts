/** A board shows a link as cut exactly if no message crosses it, whichever kind of fault blocks it. */

import { describe, expect, it } from "vitest"
import { Kind } from "#simulator/kernel"
import { Run, type Scenario, targetsOf } from "#simulator/run"
import { faultShape } from "#simulator/world"
import { scenarios } from "#systems"
import { lastingFaults, lastingKinds } from "../../support/lasting-faults.ts"
import { boardAt } from "./frames.ts"

const [start, end] = [1_000_000, 4_000_000]

describe.each(["replication/storm", "cluster/storm"])("the board of %s", (name) => {
  const scenario = scenarios.find((each) => each.name === name) as Scenario
  const script = scenario.script(1, 6_000_000)
  const { nodes, regions } = targetsOf(scenario, script)
  const groups = nodes.map((node) => `${node}|${nodes.filter((other) => other !== node).join("+")}`)
  const targets = { link: ["*->*"], node: nodes, groups, region: regions }

  it.each(lastingKinds.filter((kind) => faultShape(kind).links))(
    "reports no majority exactly if %s keeps the regions from exchanging messages",
    (kind) => {
      const run = new Run(scenario, { ...script, faults: lastingFaults(kind, targets, start) })
      while (run.now < end && !run.ended) run.advance(end)
      const regionOf = (index: number) => run.nodeInfos[index]?.region
      const isSilent = ![...run.trace].some(
        ({ kind, at, node, peer }) =>
          kind === Kind.deliver &&
          at > start + 500_000 &&
          regionOf(node) !== regionOf(peer) &&
          [node, peer].every((index) => run.nodeInfos[index]?.client === false),
      )
      const { strip, cluster } = boardAt(run, end)
      const [one, ...others] = [...cluster.members.values()].filter(({ client }) => !client)
      const other = others.find(({ region }) => region !== one?.region)
      expect(cluster.isCut(one?.id ?? "", other?.id ?? "")).toBe(isSilent)
      expect(strip.cause).toEqual(isSilent ? expect.stringMatching(/^1 of 3 \w+ is no majority$/) : undefined)
    },
  )
})
