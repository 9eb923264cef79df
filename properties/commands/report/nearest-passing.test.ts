/**
 * Tests the nearest passing run: it passes, differs in one fault or operation, and is reported with its first
 * difference.
 */
import { describe, expect, it } from "vitest"
import { diff, diffRowsOf, type Finding, reportOf } from "#report"
import { decodeToken, inPart, run } from "#run"
import { scenarios } from "#scenarios"
import {
  causalChainOf,
  causalPastOf,
  proofOf,
  type ViolatedInvariant,
} from "../../../src/report/analysis/happened-before.ts"
import { findNearestPassing } from "../../../src/report/analysis/nearest-passing.ts"
import { Rerunner } from "../../../src/report/card/rerunner.ts"
import { findingOf, flawedDesigns, scenarioOf, smallestOf } from "./findings.ts"

const ownWrite = scenarioOf("replication/read-your-writes")
const findings: readonly (readonly [string, Finding])[] = [
  ...flawedDesigns.map((design) => [design, smallestOf(design)] as const),
  ["the read-your-writes script", findingOf(run(ownWrite, ownWrite.script(1)))],
]

const searched = findings.map(([design, finding]) => {
  const broken = finding.result.invariants.find(({ name }) => name === finding.invariant) as ViolatedInvariant
  const cone = causalPastOf(finding.result, proofOf(broken))
  return [
    design,
    {
      finding,
      cone,
      found: findNearestPassing(
        finding,
        cone,
        causalChainOf(finding.result.trace, proofOf(broken)),
        new Rerunner(finding.scenario),
      ),
    },
  ] as const
})

describe("the nearest passing run", () => {
  it.each(searched)("is found within 60 runs, and has no violation: %s", (_, { finding, found }) => {
    expect(found.runs).toBeLessThanOrEqual(58)
    const { neighbour } = found
    expect(neighbour).toBeDefined()
    const again = run(finding.scenario, neighbour?.result.input ?? finding.input)
    expect(again.digest).toBe(neighbour?.result.digest)
    expect(again.verdict).not.toBe("violated")
    const invariant = again.invariants.find(({ part, name }) => inPart(part, name) === finding.invariant)
    expect(["holds", "unknown"]).toContain(invariant?.verdict)
  })

  it.each(searched)("differs only in the fault or operation that it names: %s", (_, { finding, found }) => {
    const { change, result } = found.neighbour ?? expect.fail("there is none")
    const { faults, operations, ...rest } = finding.input
    const { faults: theirs, operations: requested, ...same } = result.input
    expect(same).toEqual(rest)
    const differing = [
      ...faults.filter((each) => !theirs.some((other) => JSON.stringify(other) === JSON.stringify(each))),
      ...operations.filter((each) => !requested.some((other) => JSON.stringify(other) === JSON.stringify(each))),
    ]
    expect(differing.map(({ id }) => id)).toEqual([change.id])
    expect(theirs.length + requested.length).toBe(
      faults.length + operations.length - (change.how === "is removed" ? 1 : 0),
    )
  })

  it.each(searched)("does not pass if the move is 1 ms shorter: %s", (_, { finding, found }) => {
    const { change, result } = found.neighbour ?? expect.fail("there is none")
    const moved = (all: readonly { readonly id: string; readonly at: number; readonly for?: number | undefined }[]) =>
      all.find(({ id }) => id === change.id)
    const list = change.of === "fault" ? "faults" : "operations"
    const [here, there] = [moved(finding.input[list]), moved(result.input[list])]
    if (here === undefined || there === undefined) return
    const nearer = (from: number, to: number) => to - Math.sign(to - from) * 1000
    const closer = {
      ...there,
      at: here.at === there.at ? there.at : nearer(here.at, there.at),
      ...(there.for !== undefined && { for: here.for === there.for ? there.for : nearer(here.for ?? 0, there.for) }),
    }
    const input = {
      ...finding.input,
      [list]: finding.input[list].map((each) => (each.id === change.id ? closer : each)),
    }
    const { invariants } = run(finding.scenario, input)
    const invariant = invariants.find(({ part, name }) => inPart(part, name) === finding.invariant)
    expect(invariant?.verdict).not.toBe("holds")
  })

  it.each(searched)("is reported with the first significant difference: %s", (_, { finding, found }) => {
    const { first, result } = found.neighbour ?? expect.fail("there is none")
    expect(first).toBeDefined()
    const changeItself = new Set(["fault", "heal", "call", "crash", "boot", "stop", "stopped", "pause", "resume"])
    expect(changeItself).not.toContain((first?.a ?? first?.b)?.kind)
    const rows = diffRowsOf(diff(finding.result, result))
    const position = rows.findIndex(({ a, b }) => (first?.a ?? first?.b)?.meaning === (a ?? b)?.meaning)
    expect(position).toBeGreaterThanOrEqual(0)
    for (const { mark, a, b } of rows.slice(0, position)) {
      const entry = a ?? b
      if (mark !== "<" && mark !== ">") expect(["=", "~"]).toContain(mark)
      // Before the first difference, a row may differ only if it is the changed fault itself, or is not notable.
      else if (entry?.notable)
        expect(["fault", "heal", "damage", "crash", "boot", "stop", "stopped", "pause"]).toContain(entry.kind)
    }
  })

  it("is found by bisection if the first passing move is long", () => {
    const [, { found }] = searched.at(-1) ?? expect.fail("there is none")
    expect(found.neighbour?.change).toEqual({ id: "f1", of: "fault", how: "begins at 1006ms instead of 900ms" })
  })

  it("is reported with a command that compares the two runs", () => {
    const report = reportOf(smallestOf("promote=latest"), { compare: true })
    const [here = "", there = ""] = report.nearest?.replay?.match(/sg1\S+/g) ?? []
    const runWith = (token: string) => {
      const decoded = decodeToken(token, scenarios)
      if (decoded._tag === "Failure") throw new Error(decoded.failure)
      const { input, digest } = decoded.success
      const result = run(scenarios.find(({ name }) => name === input.scenario) ?? expect.fail(), input)
      expect(result.digest.slice(0, 8)).toBe(digest)
      return result
    }
    expect(runWith(here).verdict).toBe("violated")
    expect(runWith(there).verdict).not.toBe("violated")
    expect(report.nearest?.change).toBe("fault ① lasts 718ms instead of 731ms")
  })
})
