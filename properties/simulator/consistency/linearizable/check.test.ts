/** Tests the evidence of a violation, the budget, and histories that are long or have many timeouts. */
import { describe, expect, it } from "vitest"
import { type CasRegisterInput, casRegister, checkLinearizable, empty, listAppend, queue } from "#simulator/consistency"
import type { ListAppendInput } from "../../../../src/simulator/consistency/linearizable/models/list-append.ts"
import type { QueueInput } from "../../../../src/simulator/consistency/linearizable/models/queue.ts"
import { buildHistory, hardCasHistory, type OperationSpec, times } from "./build-history.ts"

type Spec = OperationSpec<CasRegisterInput>
const write = (value: number, from: number, to?: number): Spec =>
  to === undefined ? ["w", { _tag: "write", value }, from] : ["w", { _tag: "write", value }, from, to]
const read = (value: number, from: number, to: number): Spec => ["r", { _tag: "read" }, from, to, value]
const cas = (expected: number, value: number, from: number, to: number): Spec => [
  "c",
  { _tag: "cas", expected, value },
  from,
  to,
  true,
]

const model = casRegister(0)
const violationIn = (operations: readonly Spec[]) => {
  const result = checkLinearizable(model, buildHistory(operations))
  if (result.verdict !== "violated") return result.verdict
  return `${result.anomaly}: ${result.evidence.map(({ input, outcome }) => model.format(input, outcome)).join(", ")}`
}

describe("a violation", () => {
  it.each([
    ["stale read: write 1, write 2, read → 1", [write(1, 0, 1), write(2, 2, 3), read(2, 4, 5), read(1, 6, 7)]],
    ["stale read: write 1 → ?, read → 1, read → 0", [write(1, 0), read(1, 1, 2), read(0, 3, 4)]],
    ["thin-air read: read → 9", [write(1, 0, 1), read(9, 2, 3)]],
    ["conflicting updates: cas 0 1 → true, cas 0 2 → true", [cas(0, 1, 0, 2), cas(0, 2, 1, 3)]],
  ])("is named and shrunk, as in %s", (expected, operations) => {
    expect(violationIn(operations)).toBe(expected)
  })

  it.each([
    ["read", read(3, 4, 20)],
    ["compare-and-set", cas(3, 4, 4, 20)],
  ])("is not blamed on a slow %s that has seen a later write", (_, slow) => {
    const stale = [write(1, 1, 8), read(1, 2, 3), read(0, 5, 6)]
    expect(violationIn([...stale, write(3, 10, 11), slow])).toBe("stale read: write 1, read → 1, read → 0")
  })

  it("of a queue keeps its cause beside a slow dequeue that has seen a later enqueue", () => {
    const history = buildHistory<QueueInput>([
      ["a", { _tag: "enqueue", value: 1 }, 3, 7],
      ["b", { _tag: "dequeue" }, 12, 36, 2],
      ["c", { _tag: "dequeue" }, 15, 16, empty],
      ["a", { _tag: "enqueue", value: 2 }, 18, 20],
    ])
    expect(checkLinearizable(queue(), history)).toMatchObject({ evidence: history.slice(0, 3) })
  })

  it("is called a stale read only if an earlier call would make its evidence legal", () => {
    const failed: Spec = ["f", { _tag: "cas", expected: 1, value: 2 }, 8, 11, false]
    expect(violationIn([cas(0, 1, 3, 5), failed, cas(0, 3, 11, 31)])).toMatch(/^impossible order/)
  })

  it("among 4,000 operations is shrunk to 3", () => {
    const correct = times(2000, (i) => write(i, 4 * i, 4 * i + 1)).concat(
      times(2000, (i) => read(i, 4 * i + 2, 4 * i + 3)),
    )
    expect(violationIn([...correct, read(1998, 9000, 9001)])).toBe("stale read: write 1998, write 1999, read → 1998")
  })

  it("is found after 60 writes that timed out and were read later", () => {
    const reads = times(60, (i) => read(60 - i, 100 + 2 * i, 101 + 2 * i))
    const correct = [...times(60, (i) => write(i + 1, i)), ...reads]
    expect(violationIn(correct)).toBe("holds")
    expect(violationIn([...correct, read(30, 900, 901)])).toMatch(/^stale read: .*read → 30$/)
  })
})

it("finds the order of 30 appends that timed out, from one read", () => {
  const appends = times<ListAppendInput>(30, (value) => ["a", { _tag: "append", value }, value])
  const reversed = appends.map((_, i) => 29 - i)
  const verdictOf = (list: readonly number[]) =>
    checkLinearizable(listAppend(), buildHistory([...appends, ["r", { _tag: "read" }, 100, 101, list]])).verdict
  expect([verdictOf(reversed), verdictOf([...reversed, 7])]).toEqual(["holds", "violated"])
})

describe("an exhausted budget", () => {
  const verdictOf = (operations: readonly Spec[]) =>
    checkLinearizable(model, buildHistory(operations), { budget: 1000 })

  it("gives the verdict unknown, with the reason", () => {
    expect(verdictOf(hardCasHistory("x"))).toEqual({ verdict: "unknown", reason: expect.stringContaining("budget") })
  })

  it("does not hide a violation on another key", () => {
    expect(verdictOf([...hardCasHistory("x"), read(9, 200, 201)])).toMatchObject({ verdict: "violated", key: "" })
  })
})

it("rejects an operation that returns before its call", () => {
  expect(() => violationIn([write(1, 5, 4)])).toThrow(new RangeError("w0 was called at 5 and returned at 4"))
})
