/** Tests the checker of list-append transactions against brute-force oracles and a toy store with planted bugs. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type AnomalyName,
  checkTransactions,
  type IsolationLevel,
  type RecordedTransaction,
  type Transaction,
  type TransactionHistory,
  type TransactionsResult,
} from "#consistency"
import { forbiddenAt, impliedBy } from "../../../../src/consistency/isolation/level.ts"
import { explains, readsAtomically } from "./oracle.ts"
import { waysOf } from "./phenomena-oracle.ts"
import { atOnce, inTurn } from "./shorthand.ts"
import { type Isolation, simulate, type Weakness, weaknesses } from "./store.ts"

const namesOf = ({ anomalies }: TransactionsResult): readonly AnomalyName[] =>
  [...new Set(anomalies.map(({ name }) => name))].sort()

const verdictAt = ({ ladder }: TransactionsResult, level: IsolationLevel) =>
  ladder.find((entry) => entry.level === level)?.verdict

/** Copies a transaction to fresh keys and a later time. */
const moved = (each: RecordedTransaction, round: number, span: number): RecordedTransaction => {
  const on = (steps: Transaction) => steps.map((step) => ({ ...step, key: `${step.key}${round}` }))
  const { id, input, outcome, calledAt, returnedAt } = each
  return {
    ...each,
    id: `${id}.${round}`,
    input: on(input),
    outcome: outcome._tag === "ok" ? { ...outcome, value: on(outcome.value) } : outcome,
    calledAt: calledAt + round * span,
    returnedAt: returnedAt + round * span,
  }
}

/** Short histories from a store with any isolation and up to two planted bugs. */
const small: fc.Arbitrary<TransactionHistory> = fc
  .record({
    seed: fc.nat(),
    isolation: fc.constantFrom<Isolation>("serializable", "snapshot", "read-committed", "read-uncommitted"),
    weaknesses: fc.subarray(Object.keys(weaknesses) as Weakness[], { maxLength: 2 }),
    transactions: fc.integer({ min: 1, max: 5 }),
    clients: fc.integer({ min: 1, max: 4 }),
    keys: fc.integer({ min: 1, max: 3 }),
  })
  .map(simulate)

describe("the verdict on a history", () => {
  const orders: readonly [IsolationLevel, Parameters<typeof explains>[1]][] = [
    ["serializable", { serial: true, sessions: false, realtime: false }],
    ["strong-session-serializable", { serial: true, sessions: true, realtime: false }],
    ["strict-serializable", { serial: true, sessions: true, realtime: true }],
    ["snapshot-isolation", { serial: false, sessions: false, realtime: false }],
    ["strong-session-snapshot-isolation", { serial: false, sessions: true, realtime: false }],
    ["strong-snapshot-isolation", { serial: false, sessions: true, realtime: true }],
  ]

  it.each(orders)("agrees at %s with a brute-force search over begins and commits", async (level, demand) => {
    const counts = { holds: 0, violated: 0 }
    await fc.assert(
      fc.property(small, (history) => {
        const { ladder, unknown } = checkTransactions(history)
        const verdict = ladder.find((entry) => entry.level === level)?.verdict
        const isExplained = explains(history, demand)
        if (verdict === "holds" || verdict === "violated") {
          counts[verdict]++
          expect(verdict).toBe(isExplained ? "holds" : "violated")
        } else if (demand.serial && unknown?.includes("more than once") !== true) expect(isExplained).toBe(true)
      }),
      { numRuns: 700 },
    )
    expect(counts.holds).toBeGreaterThan(100)
    expect(counts.violated).toBeGreaterThan(50)
  })

  it("agrees at the weaker levels with a brute-force search over the orders of unread appends", {
    tags: "slow",
  }, async () => {
    const definitions: Readonly<Record<string, (way: ReturnType<typeof waysOf>[number]) => boolean>> = {
      "read-uncommitted": (way) => !way.writeCycle,
      "read-committed": (way) => !way.informationCycle && !way.dirtyRead && !way.turned,
      "cursor-stability": (way) => definitions["read-committed"]?.(way) === true && !way.lostUpdate,
      "repeatable-read": (way) => definitions["cursor-stability"]?.(way) === true && !way.anyCycle,
    }
    const strange: readonly AnomalyName[] = ["garbage-read", "duplicate-elements", "incompatible-order"]
    await fc.assert(
      fc.property(small, (history) => {
        const result = checkTransactions(history)
        fc.pre(!namesOf(result).some((name) => strange.includes(name)))
        fc.pre(result.unknown?.includes("more than once") !== true)
        fc.pre(history.flatMap(({ input }) => input).filter(({ _tag }) => _tag === "append").length <= 6)
        const ways = waysOf(history)
        const expected = Object.entries(definitions).map(([level, isFine]) => [level, ways.some(isFine)])
        for (const [level, holds] of [...expected, ["read-atomic", readsAtomically(history)]]) {
          const verdict = verdictAt(result, level as IsolationLevel)
          if (verdict !== "unknown") expect([level, verdict]).toEqual([level, holds ? "holds" : "violated"])
        }
      }),
      { numRuns: 1000 },
    )
  })

  it("respects the implications between levels, and names a forbidden anomaly for each violated level", async () => {
    await fc.assert(
      fc.property(small, (history) => {
        const { ladder, anomalies } = checkTransactions(history)
        const verdicts = new Map(ladder.map(({ level, verdict }) => [level, verdict]))
        for (const { level, verdict, anomaly } of ladder) {
          for (const weaker of impliedBy(level)) {
            if (verdict === "holds") expect(verdicts.get(weaker)).toBe("holds")
            if (verdicts.get(weaker) === "violated") expect(verdict).toBe("violated")
          }
          expect(anomaly !== undefined).toBe(verdict === "violated")
          if (anomaly === undefined) continue
          expect(forbiddenAt(level)).toContain(anomaly)
          expect(anomalies.map(({ name }) => name)).toContain(anomaly)
        }
      }),
      { numRuns: 500 },
    )
  })

  it("does not depend on the order of the operations in the input", async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.nat(), (seed, turn) => {
        const isolation = "snapshot"
        const history = simulate({
          seed,
          isolation,
          weaknesses: ["no conflicts"],
          transactions: 20,
          clients: 5,
          keys: 3,
        })
        // Make the call times distinct, because ties keep their input order.
        const apart = history.map((each, nth) => ({ ...each, calledAt: each.calledAt + nth / 1000 }))
        const cut = turn % apart.length
        expect(checkTransactions([...apart.slice(cut), ...apart.slice(0, cut)])).toEqual(checkTransactions(apart))
      }),
      { numRuns: 50 },
    )
  })
})

describe("with incomplete information", () => {
  const check = (...texts: readonly string[]) => checkTransactions(inTurn(texts))

  it("the verdict is unknown if no transaction depends on another", () => {
    const none = [
      [],
      ["0:ok:ax1"],
      ["0:ok:ax1", "1:ok:ax2"],
      ["0:ok:ax1rx1", "1:ok:ry"],
      ["0:fail:ax1", "1:ok:rx"],
      ["0:info:ax1", "1:ok:rx"],
    ]
    for (const texts of none) {
      const { verdict, unknown, ladder } = check(...texts)
      expect([verdict, unknown]).toEqual(["unknown", "no transaction read what another appended, or missed it"])
      expect(ladder.every((entry) => entry.verdict === "unknown")).toBe(true)
    }
    // A read of an aborted append is not a dependency either.
    expect(verdictAt(check("0:fail:ax1", "1:ok:rx1"), "read-uncommitted")).toBe("unknown")
    expect(check("0:ok:ax1", "1:ok:rx1")).toMatchObject({ verdict: "holds" })
    expect(check("0:ok:rx", "1:ok:ax1")).toMatchObject({ verdict: "holds" })
  })

  it("an element appended twice makes the verdict unknown, but other anomalies are still found", () => {
    const twice = check("0:ok:ax1", "1:ok:ax1", "2:ok:rx1")
    expect(twice).toMatchObject({ verdict: "unknown", anomalies: [] })
    expect(twice.unknown).toBe("1 was appended to x more than once, so a read of it cannot be matched to one append")
    expect(namesOf(check("0:ok:ax1", "1:ok:ax1", "2:ok:rx11", "3:ok:ay1", "4:ok:ry12"))).toEqual(["garbage-read"])
    expect(check("0:ok:ax1ax1", "1:ok:rx1").verdict).toBe("unknown")
  })

  it("an element is unambiguous if all but one of its writers aborted", () => {
    expect(check("0:fail:ax1", "1:ok:ax1", "2:ok:rx1").verdict).toBe("holds")
    expect(check("0:ok:ax1", "1:fail:ax1", "2:ok:rx1").verdict).toBe("holds")
    expect(namesOf(check("0:fail:ax1", "1:fail:ax1", "2:ok:rx1"))).toEqual(["G1a"])
  })

  it("a transaction with an unknown outcome counts as committed only if it was read", () => {
    // The append was not read. If it had committed earlier, the later read would be stale.
    expect(check("0:info:ax1", "1:ok:ay1", "2:ok:rxry1").verdict).toBe("holds")
    expect(namesOf(check("0:info:ax1ay1", "1:ok:rx1", "2:ok:ry"))).toEqual(["G-single-realtime"])
    // The append may take effect long after its client timed out.
    expect(check("0:info:ax1", "0:ok:rx", "1:ok:rx1").verdict).toBe("holds")
    // It cannot take effect before its call.
    expect(namesOf(check("0:ok:rx1", "1:info:ax1"))).toEqual(["G1c-realtime"])
  })

  it("reads without a response or without a result are ignored", () => {
    expect(check("0:ok:ax1", "1:info:rx", "2:ok:rx1").verdict).toBe("holds")
    const [first, second, third] = inTurn(["0:ok:ax1", "1:ok:rx", "2:ok:rx1"])
    const silent = { ...second, outcome: { _tag: "ok", value: [{ _tag: "read", key: "x" }] } }
    expect(checkTransactions([first, second, third] as TransactionHistory).verdict).toBe("violated")
    expect(checkTransactions([first, silent, third] as TransactionHistory).verdict).toBe("holds")
    const input = [{ _tag: "read", key: "x", seen: [9] }] as const
    const unanswered = { ...second, input, outcome: { _tag: "unknown", reason: "timed out" } }
    expect(checkTransactions([first, unanswered, third] as TransactionHistory).anomalies).toEqual([])
  })

  it("cursor stability is unknown for unread updates, unless a witness is found", () => {
    const skewed = atOnce(["0:ok:rx", "1:ok:rxay1ax1", "2:ok:ryrx1ay3", "3:ok:ay2"])
    expect(waysOf(skewed).some((way) => !way.informationCycle && !way.lostUpdate)).toBe(false)
    const result = checkTransactions(skewed)
    expect([verdictAt(result, "read-committed"), verdictAt(result, "cursor-stability")]).toEqual(["holds", "unknown"])
    const fine = checkTransactions(atOnce(["0:ok:rx", "1:ok:rxax1", "2:ok:ryay3", "3:ok:ax2"]))
    expect(verdictAt(fine, "cursor-stability")).toBe("holds")
  })

  it("snapshot isolation is unknown for unread appends, unless a witness is found", () => {
    const skewed = atOnce(["0:ok:rxay1ax2", "1:ok:ax1ry"])
    expect(explains(skewed, { serial: false, sessions: false, realtime: false })).toBe(false)
    const { ladder, unknown } = checkTransactions(skewed)
    const of = (level: string) => ladder.find((entry) => entry.level === level)?.verdict
    expect([of("read-atomic"), of("cursor-stability"), of("snapshot-isolation"), of("serializable")]).toEqual([
      "holds",
      "holds",
      "unknown",
      "violated",
    ])
    expect(unknown).toBe("some appends were never read, and no order of them was found that loses no update")
  })
})

describe("a long history", () => {
  it("does not overflow the stack: a cycle of 20,000 transactions, and an order of 20,000", { tags: "slow" }, () => {
    const many = 20_000
    const ring = Array.from({ length: many }, (_, nth): RecordedTransaction => {
      const value: Transaction = [
        { _tag: "append", key: `k${nth}`, element: 1 },
        { _tag: "read", key: `k${(nth + many - 1) % many}`, seen: [1] },
      ]
      const outcome = { _tag: "ok", value } as const
      return { id: `t${nth}`, process: `c${nth}`, calledAt: nth, returnedAt: many + nth, input: value, outcome }
    })
    const [cycle] = checkTransactions(ring).anomalies
    expect(cycle).toMatchObject({ name: "G1c" })
    expect(cycle?.operations).toHaveLength(many)
    const setting = { seed: 1, isolation: "serializable", weaknesses: [], clients: 5, keys: 26 } as const
    // The toy store copies its lists, so build the long history from short ones on separate keys.
    const part = simulate({ ...setting, transactions: 500 })
    const span = Math.max(...part.map(({ returnedAt }) => returnedAt)) + 1
    const long = Array.from({ length: 40 }, (_, round) => part.map((each) => moved(each, round, span))).flat()
    expect(checkTransactions(long)).toMatchObject({ verdict: "holds", anomalies: [] })
  })
})

describe("a store", () => {
  const results = (isolation: Isolation, weakness?: Weakness): readonly TransactionsResult[] =>
    Array.from({ length: 25 }, (_, seed) =>
      checkTransactions(
        simulate({
          seed,
          isolation,
          weaknesses: weakness === undefined ? [] : [weakness],
          transactions: 60,
          clients: 4,
          keys: 3,
        }),
      ),
    )
  const found = (all: readonly TransactionsResult[]) => new Set(all.flatMap(namesOf))
  const isNever = (all: readonly TransactionsResult[], level: IsolationLevel) =>
    all.every((result) => verdictAt(result, level) !== "violated")

  it("that is serializable has no anomaly, and holds at every level", () => {
    for (const { anomalies, verdict, witnesses } of results("serializable")) {
      expect(anomalies).toEqual([])
      expect(verdict).toBe("holds")
      expect(witnesses.map(({ level }) => level)).toEqual(["strict-serializable"])
    }
  })

  it("with snapshot isolation shows write skew and nothing else", () => {
    const all = results("snapshot")
    expect([...found(all)].filter((name) => !name.startsWith("G2"))).toEqual([])
    expect(found(all)).toContain("G2")
    for (const result of all) expect(verdictAt(result, "strong-snapshot-isolation")).toBe("holds")
  })

  it("with read committed shows read skew and lost updates, but no dirty reads", () => {
    const all = results("read-committed")
    expect([...found(all)]).toEqual(
      expect.arrayContaining(["G-single", "G2", "lost-update", "fractured-read", "internal"]),
    )
    for (const result of all) expect(verdictAt(result, "strong-read-committed")).toBe("holds")
  })

  it("with read uncommitted shows dirty reads and write cycles", () => {
    expect([...found(results("read-uncommitted"))]).toEqual(
      expect.arrayContaining(["G0", "G1a", "G1b", "G1c", "G-single", "dirty-update"]),
    )
  })

  it.each<readonly [Weakness, Isolation, readonly AnomalyName[], IsolationLevel, IsolationLevel | undefined]>([
    [
      "stale snapshots",
      "snapshot",
      ["G-single-process", "G-single-realtime"],
      "strong-session-snapshot-isolation",
      "snapshot-isolation",
    ],
    ["no conflicts", "snapshot", ["lost-update", "G-single"], "cursor-stability", "read-uncommitted"],
    ["half commits", "snapshot", ["fractured-read", "G-single"], "read-atomic", "read-committed"],
    ["aborts that stay", "snapshot", ["G1a", "dirty-update"], "read-committed", "read-uncommitted"],
    ["double appends", "snapshot", ["duplicate-elements"], "read-uncommitted", undefined],
    ["swapped reads", "serializable", ["incompatible-order"], "read-committed", undefined],
    ["invented elements", "snapshot", ["garbage-read"], "read-uncommitted", undefined],
    ["forgotten appends", "serializable", ["internal"], "read-atomic", "repeatable-read"],
    ["hasty appends", "serializable", ["future-read"], "read-committed", "read-uncommitted"],
  ])("with the bug '%s' at isolation %s shows %j", (weakness, isolation, names, ruledOut, kept) => {
    const all = results(isolation, weakness)
    expect([...found(all)]).toEqual(expect.arrayContaining([...names]))
    expect(isNever(all, ruledOut)).toBe(false)
    if (kept !== undefined) expect(isNever(all, kept)).toBe(true)
  })
})
