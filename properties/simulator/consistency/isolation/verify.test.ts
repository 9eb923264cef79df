/** Tests that the anomaly verifier accepts the checker's evidence and rejects tampered evidence. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type Anomaly,
  type Cycle,
  checkTransactions,
  type Dependency,
  type DirectAnomaly,
  type TransactionHistory,
} from "#consistency"
import { verifier } from "../../../../src/consistency/isolation/verify.ts"
import { inTurn, recorded } from "./shorthand.ts"
import { type Isolation, simulate, type Weakness, weaknesses } from "./store.ts"

const histories = fc
  .record({
    seed: fc.nat(),
    isolation: fc.constantFrom<Isolation>("snapshot", "read-committed", "read-uncommitted"),
    weaknesses: fc.subarray(Object.keys(weaknesses) as Weakness[], { maxLength: 2 }),
    transactions: fc.integer({ min: 3, max: 20 }),
    clients: fc.integer({ min: 2, max: 4 }),
    keys: fc.integer({ min: 1, max: 3 }),
  })
  .map(simulate)

/** Whether the verifier accepts the anomaly. An exception for an unknown id counts as a rejection. */
const isVerified = (history: TransactionHistory, anomaly: Anomaly): boolean => {
  try {
    return verifier(history)(anomaly)
  } catch {
    return false
  }
}

const strange = 4711

/** Tampered copies of a step. */
const stepsLike = (step: Dependency): readonly Dependency[] => {
  const { from, to } = step
  const turned = { ...step, from: to, to: from }
  if (!("key" in step)) return [turned]
  const other = { ...step, key: "elsewhere" }
  if (step.kind === "ww") {
    const { earlier, later } = step
    return [
      turned,
      other,
      { ...step, earlier: strange },
      { ...step, later: strange },
      { ...step, earlier: later, later: earlier },
      { ...step, seenBy: "nobody" },
    ]
  }
  return [turned, other, { ...step, element: strange }]
}

const cyclesLike = (cycle: Cycle): readonly Cycle[] => [
  { ...cycle, name: cycle.name === "G0" ? "G1c" : "G0" },
  { ...cycle, steps: cycle.steps.slice(1) },
  { ...cycle, steps: [] },
  { ...cycle, operations: cycle.operations.slice(1) },
  ...cycle.steps.flatMap((step, nth) =>
    stepsLike(step).map((other) => ({ ...cycle, steps: cycle.steps.toSpliced(nth, 1, other) })),
  ),
]

const observedLike = (anomaly: DirectAnomaly): readonly DirectAnomaly[] => {
  const other = { ...anomaly, key: "elsewhere" }
  const others = anomaly.operations.length > 1 ? [{ ...anomaly, operations: [...anomaly.operations].reverse() }] : []
  switch (anomaly.name) {
    case "internal":
      return [other, { ...anomaly, expected: [...anomaly.expected, strange] }, { ...anomaly, whole: !anomaly.whole }]
    case "incompatible-order":
      return [other]
    case "dirty-update":
      return [other, { ...anomaly, aborted: strange }, { ...anomaly, committed: strange }]
    case "lost-update":
      return [other, { ...anomaly, element: strange }, { ...anomaly, lost: strange }]
    case "fractured-read":
      return [other, ...others, { ...anomaly, element: strange }, { ...anomaly, seen: strange }]
    case "G1a":
    case "G1b":
      return [other, ...others, { ...anomaly, element: strange }]
    default:
      return [other, { ...anomaly, element: strange }]
  }
}

describe("evidence", () => {
  it("is accepted as found, and rejected after any change", async () => {
    const names = new Set<string>()
    await fc.assert(
      fc.property(histories, (history) => {
        for (const anomaly of checkTransactions(history).anomalies) {
          names.add(anomaly.name)
          expect(isVerified(history, anomaly)).toBe(true)
          for (const other of "steps" in anomaly ? cyclesLike(anomaly) : observedLike(anomaly)) {
            expect([other, isVerified(history, other)]).toEqual([other, false])
          }
        }
      }),
      { numRuns: 150 },
    )
    expect(names.size).toBeGreaterThan(12)
  })

  const isBelievedOf = (texts: readonly string[], anomaly: Anomaly) => isVerified(inTurn(texts), anomaly)

  it("of a cycle is rejected if a transaction may not have committed", () => {
    const cycle: Cycle = {
      name: "G-single-realtime",
      steps: [
        { kind: "realtime", from: "t0", to: "t1" },
        { kind: "rw", from: "t1", to: "t0", key: "x", element: 1 },
      ],
      operations: ["t0", "t1"],
    }
    expect(isBelievedOf(["0:ok:ax1", "1:ok:rx"], cycle)).toBe(true)
    expect(isBelievedOf(["0:info:ax1", "1:ok:rx"], cycle)).toBe(false)
    expect(isBelievedOf(["0:fail:ax1", "1:ok:rx"], cycle)).toBe(false)
    // The writer is ambiguous.
    expect(isBelievedOf(["0:ok:ax1", "1:ok:rx", "2:ok:ax1"], cycle)).toBe(false)
    expect(isBelievedOf(["0:ok:ax1", "1:ok:rx", "2:fail:ax1"], cycle)).toBe(true)
  })

  it("of an edge is accepted only if the operations show that edge", () => {
    /** Tests an edge from t1 to t0, in a cycle that a real-time edge from t0 to t1 closes. */
    const isBack = (texts: readonly string[], step: Dependency, operations = ["t0", "t1", "t2"]) => {
      const kind = { ww: "G0", wr: "G1c", rw: "G-single", process: "G0", realtime: "G0" } as const
      return isBelievedOf(texts, {
        name: `${kind[step.kind]}-realtime`,
        steps: [{ kind: "realtime", from: "t0", to: "t1" }, step],
        operations,
      })
    }
    const ends = { from: "t1", to: "t0", key: "x" } as const
    const ww = { kind: "ww", ...ends, earlier: 2, later: 1, seenBy: "t2" } as const
    expect(isBack(["0:ok:ax1", "1:ok:ax2", "2:ok:rx21"], ww)).toBe(true)
    expect(isBack(["0:ok:ax1", "1:ok:ax2", "2:ok:rx2"], ww)).toBe(true)
    expect(isBack(["0:ok:ax1", "1:ok:ax2", "2:ok:rx12"], ww)).toBe(false)
    expect(isBack(["0:ok:ax1", "1:ok:ax2", "2:ok:rx"], ww)).toBe(false)
    expect(isBack(["0:ok:ax1", "1:ok:ax2", "2:ok:rx1"], ww)).toBe(false)
    expect(isBack(["0:ok:ax1", "1:ok:ax2", "2:info:rx21"], ww)).toBe(false)
    expect(isBack(["0:ok:ax1", "1:ok:ay1", "2:ok:rx21", "3:ok:ax2"], ww)).toBe(false)
    expect(isBack(["0:ok:ay1", "1:ok:ax2", "2:ok:rx21", "3:ok:ax1"], ww)).toBe(false)
    expect(isBack(["0:ok:ax1", "1:ok:ax2", "2:ok:rx21"], ww, ["t0", "t1"])).toBe(false)
    const wr = { kind: "wr", ...ends, element: 2 } as const
    expect(isBack(["0:ok:rx2", "1:ok:ax2", "2:ok:ax1"], wr)).toBe(true)
    expect(isBack(["0:ok:rx21", "1:ok:ax2", "2:ok:ax1"], wr)).toBe(false)
    expect(isBack(["0:ok:rx2", "1:ok:ax1", "2:ok:ax2"], wr)).toBe(false)
    const rw = { kind: "rw", ...ends, element: 1 } as const
    expect(isBack(["0:ok:ax1", "1:ok:rx2", "2:ok:ax2"], rw)).toBe(true)
    expect(isBack(["0:ok:ax1", "1:ok:rx21", "2:ok:ax2"], rw)).toBe(false)
    expect(isBack(["0:ok:ay1", "1:ok:rx2", "2:ok:ax1"], rw)).toBe(false)
  })

  it("of an anomaly without a cycle is accepted only if the operations show it", () => {
    const observed = (texts: readonly string[], anomaly: Omit<DirectAnomaly, "key">) =>
      isBelievedOf(texts, { ...anomaly, key: "x" } as DirectAnomaly)
    const aborted = { name: "G1a", operations: ["t1", "t0"], element: 1 } as const
    expect(observed(["0:fail:ax1", "1:ok:rx1"], aborted)).toBe(true)
    expect(observed(["0:ok:ax1", "1:ok:rx1"], aborted)).toBe(false)
    expect(observed(["0:fail:ax1", "1:ok:rx1", "2:ok:ax1"], aborted)).toBe(false)
    const intermediate = { name: "G1b", operations: ["t1", "t0"], element: 1 } as const
    expect(observed(["0:ok:ax1ax2", "1:ok:rx1"], intermediate)).toBe(true)
    expect(observed(["0:ok:ax1", "1:ok:rx1"], intermediate)).toBe(false)
    const garbage = { name: "garbage-read", operations: ["t1"], element: 1 } as const
    expect(observed(["0:ok:ay1", "1:ok:rx1"], garbage)).toBe(true)
    expect(observed(["0:ok:ax1", "1:ok:rx1"], garbage)).toBe(false)
    const twice = { name: "duplicate-elements", operations: ["t1"], element: 1 } as const
    expect(observed(["0:ok:ax1", "1:ok:rx121"], twice)).toBe(true)
    expect(observed(["0:ok:ax1", "1:ok:rx121", "2:ok:ax1"], twice)).toBe(false)
    const dirty = { name: "dirty-update", operations: ["t2", "t0", "t1"], aborted: 1, committed: 2 } as const
    expect(observed(["0:fail:ax1", "1:ok:ax2", "2:ok:rx12"], dirty)).toBe(true)
    expect(observed(["0:fail:ax1", "1:info:ax2", "2:ok:rx12"], dirty)).toBe(false)
    expect(observed(["0:ok:ax1", "1:ok:ax2", "2:ok:rx12"], dirty)).toBe(false)
    expect(observed(["0:fail:ax1", "1:ok:ax2", "2:ok:rx21"], dirty)).toBe(false)
    const lost = { name: "lost-update", operations: ["t1", "t0", "t2"], element: 2, lost: 1 } as const
    expect(observed(["0:ok:ax1", "1:ok:rxax2", "2:ok:rx12"], lost)).toBe(true)
    expect(observed(["0:ok:ax1", "1:ok:rxax2", "2:ok:rx21"], lost)).toBe(false)
    expect(observed(["0:ok:ax1", "1:ok:rx1ax2", "2:ok:rx12"], lost)).toBe(false)
    expect(observed(["0:ok:ay1", "1:ok:rxax2", "2:ok:rx12", "3:ok:ax1"], lost)).toBe(false)
    expect(observed(["0:ok:ax1", "1:ok:ax2rx12", "2:ok:rx12"], lost)).toBe(false)
    const fractured = { name: "fractured-read", operations: ["t1", "t0"], seenKey: "y", seen: 1, element: 1 } as const
    expect(observed(["0:ok:ax1ay1", "1:ok:rxry1"], fractured)).toBe(true)
    expect(observed(["0:ok:ax1", "1:ok:rxry1", "2:ok:ay1"], fractured)).toBe(false)
    expect(observed(["0:ok:ay1", "1:ok:rxry1", "2:ok:ax1"], fractured)).toBe(false)
    expect(observed(["0:ok:ax1ay1", "1:ok:rx1ry1"], fractured)).toBe(false)
  })

  it("may include a transaction with an unknown outcome only if its append was read", () => {
    const steps: Cycle["steps"] = [
      { kind: "rw", from: "t0", to: "t1", key: "x", element: 1 },
      { kind: "wr", from: "t1", to: "t0", key: "y", element: 1 },
    ]
    const cycle: Cycle = { name: "G-single", steps, operations: ["t0", "t1"] }
    expect(isBelievedOf(["0:ok:rxry1", "1:info:ax1ay1"], cycle)).toBe(true)
    const unseen: Cycle = {
      name: "G2",
      steps: [
        { kind: "rw", from: "t0", to: "t1", key: "x", element: 1 },
        { kind: "rw", from: "t1", to: "t0", key: "y", element: 1 },
      ],
      operations: ["t0", "t1"],
    }
    expect(isBelievedOf(["0:ok:rxay1", "1:ok:ax1ry"], unseen)).toBe(true)
    expect(isBelievedOf(["0:ok:rxay1", "1:info:ax1ry"], unseen)).toBe(false)
  })

  it("of a session or real-time edge needs one transaction to return before the other is called", () => {
    const [first, second] = inTurn(["0:ok:ax1", "1:ok:rx"])
    const stale = (returnedAt: number, name: "process" | "realtime", process = "1") =>
      isVerified([{ ...first, returnedAt, process }, second] as TransactionHistory, {
        name: `G-single-${name}`,
        steps: [
          { kind: name, from: "t0", to: "t1" },
          { kind: "rw", from: "t1", to: "t0", key: "x", element: 1 },
        ],
        operations: ["t0", "t1"],
      })
    expect([stale(1, "realtime"), stale(2, "realtime"), stale(3, "realtime")]).toEqual([true, false, false])
    expect([stale(1, "process"), stale(2, "process"), stale(3, "process")]).toEqual([true, true, false])
    expect(stale(1, "process", "0")).toBe(false)
    // With equal times, the order in the history decides.
    const [one, other] = ["0:ok:ax1", "0:ok:rx1"].map((text, place) =>
      recorded(place, text, { calledAt: 5, returnedAt: 5 }),
    )
    const turned: Cycle = {
      name: "G1c-process",
      steps: [
        { kind: "wr", from: "t0", to: "t1", key: "x", element: 1 },
        { kind: "process", from: "t1", to: "t0" },
      ],
      operations: ["t0", "t1"],
    }
    expect(isVerified([other, one] as TransactionHistory, turned)).toBe(true)
    expect(isVerified([one, other] as TransactionHistory, turned)).toBe(false)
  })
})
