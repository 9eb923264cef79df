/** Compares the cycle search with an enumeration of all cycles in small histories. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type AnomalyName, type Cycle, checkTransactions, type TransactionHistory } from "#consistency"
import { anomalyNames } from "../../../../src/consistency/isolation/anomaly.ts"
import { type DependencyGraph, dependenciesOf, EdgeKind } from "../../../../src/consistency/isolation/dependencies.ts"
import { versionOrdersOf } from "../../../../src/consistency/isolation/version-order.ts"
import { type Isolation, simulate, type Weakness } from "./store.ts"

type Name = keyof typeof EdgeKind

/** The direct dependencies between transactions. A path through helper nodes (relays) counts as one dependency. */
const directOf = (graph: DependencyGraph): readonly { from: number; to: number; kind: Name }[] => {
  const behind = (node: number): readonly number[] =>
    node < graph.transactions ? [node] : graph.edgesFrom(node).flatMap(({ to }) => behind(to))
  return Array.from({ length: graph.transactions }, (_, from) =>
    graph.edgesFrom(from).flatMap(({ to: target, kind: bit }) => {
      const kind = (Object.keys(EdgeKind) as Name[]).find((name) => EdgeKind[name] === bit) as Name
      return behind(target).map((to) => ({ from, to, kind }))
    }),
  ).flat()
}

const nameOf = (kinds: readonly Name[]): AnomalyName | undefined => {
  const rw = kinds.filter((kind) => kind === "rw").length
  const inARow = kinds.some((kind, nth) => kind === "rw" && kinds[(nth + 1) % kinds.length] === "rw")
  const variant = kinds.includes("realtime") ? "-realtime" : kinds.includes("process") ? "-process" : ""
  if (inARow) return `G2${variant}`
  if (rw > 1) return `G-nonadjacent${variant}`
  if (rw === 1) return `G-single${variant}`
  if (kinds.includes("wr")) return `G1c${variant}`
  return kinds.includes("ww") ? `G0${variant}` : undefined
}

/** The length of the shortest cycle of each kind. */
const shortestOf = (history: TransactionHistory): ReadonlyMap<AnomalyName, number> => {
  const edges = directOf(dependenciesOf(versionOrdersOf(history))).filter(({ kind }) => kind !== "update")
  const shortest = new Map<AnomalyName, number>()
  const extend = (path: readonly number[], kinds: readonly Name[]): void => {
    for (const { from, to, kind } of edges) {
      if (from !== path.at(-1)) continue
      if (to === path[0]) {
        const all = [...kinds, kind]
        const name = nameOf(all)
        if (name !== undefined) shortest.set(name, Math.min(shortest.get(name) ?? all.length, all.length))
      } else if (to > (path[0] as number) && !path.includes(to)) extend([...path, to], [...kinds, kind])
    }
  }
  for (const start of history.keys()) extend([start], [])
  return shortest
}

const histories = fc
  .record({
    seed: fc.nat(),
    isolation: fc.constantFrom<Isolation>("snapshot", "read-committed", "read-uncommitted"),
    weaknesses: fc.subarray<Weakness>(["stale snapshots", "no conflicts", "half commits"]),
    transactions: fc.integer({ min: 2, max: 7 }),
    clients: fc.integer({ min: 2, max: 4 }),
    keys: fc.integer({ min: 1, max: 3 }),
  })
  .map(simulate)

const cyclesOf = (history: TransactionHistory): readonly Cycle[] =>
  checkTransactions(history).anomalies.filter((anomaly): anomaly is Cycle => "steps" in anomaly)

describe("the cycles of a history", () => {
  it("are found whenever there are any, starting with a shortest one of the most severe kind", async () => {
    const kinds = new Set<AnomalyName>()
    await fc.assert(
      fc.property(histories, (history) => {
        const shortest = shortestOf(history)
        const [mostSevere] = anomalyNames.filter((name) => shortest.has(name))
        const cycles = cyclesOf(history)
        const [first] = cycles
        expect(first?.name).toBe(mostSevere)
        if (first === undefined) return
        kinds.add(first.name)
        const lengths = cycles.filter(({ name }) => name === first.name).map(({ steps }) => steps.length)
        expect(Math.min(...lengths)).toBe(shortest.get(first.name))
        for (const { name, steps } of cycles) {
          expect(shortest.get(name)).toBeLessThanOrEqual(steps.length)
        }
      }),
      { numRuns: 1500 },
    )
    expect(kinds.size).toBeGreaterThan(4)
  })

  it("are not reported twice", async () => {
    await fc.assert(
      fc.property(histories, (history) => {
        const cycles = cyclesOf(history)
        for (const [nth, { name, operations }] of cycles.entries()) {
          const same = cycles.filter((other, place) => place > nth && other.name === name)
          for (const other of same) expect(other.operations).not.toEqual(operations)
        }
      }),
      { numRuns: 300 },
    )
  })
})
