/** Compares the witness verifier with the brute-force oracle. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { checkTransactions, type TransactionHistory } from "#consistency"
import { isValidWitness } from "../../../../src/consistency/isolation/replay.ts"
import { explains } from "./oracle.ts"
import { type Isolation, simulate } from "./store.ts"

const loosely = { sessions: false, realtime: false }
const strictly = { sessions: true, realtime: true }

const histories = fc
  .record({
    seed: fc.nat(),
    isolation: fc.constantFrom<Isolation>("serializable", "snapshot"),
    weaknesses: fc.constant([]),
    transactions: fc.integer({ min: 2, max: 5 }),
    clients: fc.integer({ min: 1, max: 3 }),
    keys: fc.integer({ min: 1, max: 2 }),
  })
  .map(simulate)

type Event = Parameters<typeof isValidWitness>[1][number]

/** Every order of the begins and commits of some transactions. */
const ordersOf = (waiting: readonly string[], begun: readonly string[] = []): readonly (readonly Event[])[] =>
  waiting.length + begun.length === 0
    ? [[]]
    : [
        ...waiting.flatMap((id, nth) =>
          ordersOf(waiting.toSpliced(nth, 1), [...begun, id]).map((events): readonly Event[] => [
            { event: "begin", id },
            ...events,
          ]),
        ),
        ...begun.flatMap((id, nth) =>
          ordersOf(waiting, begun.toSpliced(nth, 1)).map((events): readonly Event[] => [
            { event: "commit", id },
            ...events,
          ]),
        ),
      ]

const isSerial = (events: readonly Event[]): boolean =>
  events.every(({ event, id }, nth) => event === "commit" || events[nth + 1]?.id === id)

describe("a witness", () => {
  it("exists exactly if the oracle explains the history", async () => {
    await fc.assert(
      fc.property(
        histories.filter((history) => history.filter(({ outcome }) => outcome._tag === "ok").length <= 4),
        (history) => {
          // Assume that no transaction with an unknown outcome committed.
          const known = history.filter(({ outcome }) => outcome._tag !== "unknown")
          const orders = ordersOf(known.filter(({ outcome }) => outcome._tag === "ok").map(({ id }) => id))
          for (const keeps of [loosely, { sessions: true, realtime: false }, strictly]) {
            const inSnapshots = orders.some((events) => isValidWitness(known, events, keeps))
            const inTurn = orders.some((events) => isSerial(events) && isValidWitness(known, events, keeps))
            expect([inSnapshots, inTurn]).toEqual([
              explains(known, { serial: false, ...keeps }),
              explains(known, { serial: true, ...keeps }),
            ])
          }
        },
      ),
      { numRuns: 60 },
    )
  })

  const witnessOf = (history: TransactionHistory): readonly Event[] =>
    checkTransactions(history).witnesses[0]?.events ?? []

  it("must have each completed transaction once, no aborted one, and no commit before its begin", () => {
    const setting = { isolation: "serializable", weaknesses: [], transactions: 12, clients: 3, keys: 2 } as const
    for (let seed = 0; seed < 20; seed++) {
      const history = simulate({ ...setting, seed })
      const events = witnessOf(history)
      const [first] = history.filter(({ outcome }) => outcome._tag === "ok")
      const [aborted] = history.filter(({ outcome }) => outcome._tag === "refused")
      expect(isValidWitness(history, events, strictly)).toBe(true)
      expect(
        isValidWitness(
          history,
          events.filter(({ id }) => id !== first?.id),
          strictly,
        ),
      ).toBe(false)
      expect(isValidWitness(history, [...events, ...events], loosely)).toBe(false)
      expect(isValidWitness(history, events.toReversed(), loosely)).toBe(false)
      expect(isValidWitness(history, [...events, { event: "begin", id: "nobody" }], loosely)).toBe(false)
      if (aborted === undefined) continue
      const { id } = aborted
      expect(isValidWitness(history, [...events, { event: "begin", id }, { event: "commit", id }], loosely)).toBe(false)
    }
  })
})
