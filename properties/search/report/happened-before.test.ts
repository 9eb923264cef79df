/** Tests that the causal past of a violation is closed under happened-before. */
import { describe, expect, it } from "vitest"
import type { Finding } from "#search/report"
import { Kind } from "#simulator/kernel"
import type { RunResult } from "#simulator/run"
import {
  causalChainOf,
  causalPastOf,
  proofOf,
  type ViolatedInvariant,
} from "../../../src/search/report/analysis/happened-before.ts"
import { flawedDesigns, smallestOf, stormsOf } from "./findings.ts"

const brokenIn = (result: RunResult, invariant: string): ViolatedInvariant =>
  result.invariants.find(({ name, verdict }) => name === invariant && verdict === "violated") as ViolatedInvariant

const small = flawedDesigns.map((design) => [design, smallestOf(design)] as const)
const storms = (["ack=local", "read=any", "promote=latest", "apply=on-arrival"] as const).flatMap((design) =>
  stormsOf(design, 2, 11).map((finding, nth) => [`${design}, storm ${nth + 1}`, finding] as const),
)
const all: readonly (readonly [string, Finding])[] = [...small, ...storms]

const pastOf = ({ result, invariant }: Finding) => {
  const violated = brokenIn(result, invariant)
  return { cone: causalPastOf(result.trace, violated), tips: proofOf(violated) }
}

/** The network causes these entries, not the node at which they are recorded. */
const networks = new Set<number>([Kind.drop, Kind.hold, Kind.duplicate])

describe("the causal past of a violation", () => {
  it.each(all)("is closed under causes and earlier entries of the same node: %s", (_, finding) => {
    const { trace } = finding.result
    const { cone, tips } = pastOf(finding)
    for (const tip of tips) expect(cone.has(tip)).toBe(true)
    const latest = new Map<number, number>()
    let members = 0
    for (const { index, kind, node, cause } of trace) {
      if (cone.has(index)) {
        members++
        expect(cause < 0 || cone.has(cause)).toBe(true)
        const before = latest.get(node)
        if (node >= 0 && !networks.has(kind) && before !== undefined) expect(cone.has(before)).toBe(true)
      }
      if (node >= 0 && !networks.has(kind)) latest.set(node, index)
    }
    expect(members).toBe(cone.size)
  })

  it.each(all)("includes every dropped message to one of its nodes: %s", (_, finding) => {
    const { trace } = finding.result
    const { cone } = pastOf(finding)
    const last = new Map<number, number>()
    for (const { index, kind, node } of trace) if (cone.has(index) && !networks.has(kind)) last.set(node, index)
    let dead = 0
    for (const { index, kind, cause } of trace) {
      if (kind !== Kind.drop || index > (last.get(trace.entry(cause).peer) ?? -1)) continue
      dead++
      expect(cone.has(index)).toBe(true)
    }
    if (finding.input.faults.some(({ kind }) => kind === "isolate")) expect(dead).toBeGreaterThan(0)
  })

  it.each(all)("includes the causal chain of the proof, and ends at the violation: %s", (_, finding) => {
    const { cone, tips } = pastOf(finding)
    for (const index of causalChainOf(finding.result.trace, tips)) expect(cone.has(index)).toBe(true)
    const { entry } = brokenIn(finding.result, finding.invariant).violation
    for (let index = entry + 1; index < finding.result.trace.length; index++) expect(cone.has(index)).toBe(false)
  })

  it.each(small)("links each return to the message that carried the response: %s", (_, { result }) => {
    const { trace } = result
    let responses = 0
    for (const { index, at, kind, node } of trace) {
      if (kind !== Kind.return) continue
      const delivery = [...trace].findLast(
        (entry) => entry.index < index && entry.node === node && entry.kind === Kind.deliver,
      )
      if (delivery === undefined || delivery.at !== at) continue
      responses++
      expect(causalChainOf(trace, [index])).toContain(delivery.index)
    }
    expect(responses).toBe([...trace].filter(({ kind }) => kind === Kind.return).length)
  })

  it("leaves out some events of a random run", () => {
    const isPartial = ({ cone, tips }: ReturnType<typeof pastOf>) => cone.size <= Math.max(...tips)
    expect(storms.some(([, finding]) => isPartial(pastOf(finding)))).toBe(true)
  })
})
