/** The CRDTs: merging is commutative, associative and idempotent, and loses no change. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type DocumentKind, type DocumentValue, documentKinds } from "../../../src/systems/geodns/algorithm/messages.ts"
import {
  type Change,
  crdts,
  type DataType,
  emptyValue,
  hybridTimestamp,
  isLater,
  lwwTypes,
  type Timestamp,
  valueAfter,
} from "../../../src/systems/geodns/extensions/crdts.ts"

const regions = ["us-east", "us-west", "eu-west"]

/** A random step: a region changes its own copy, or merges another region's. */
const step = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      at: fc.nat({ max: 2 }),
      slot: fc.constantFrom("a", "b"),
      undo: fc.nat(3).map((n) => n === 3),
    }),
  },
  { weight: 2, arbitrary: fc.record({ at: fc.nat({ max: 2 }), from: fc.nat({ max: 2 }) }) },
)
type Step = typeof step extends fc.Arbitrary<infer A> ? A : never
const steps = fc.array(step, { maxLength: 25 })

/** Builds a change. Only carts and profiles have slots. */
const changeOf = (kind: DocumentKind, nth: number, slot: string, undo: boolean): Change => ({
  op: `o${String(nth).padStart(2, "0")}`,
  slot: kind === "cart" || kind === "profile" ? slot : "",
  undo,
})

/** The copies of the 3 regions after all steps. */
const copiesOf = (
  kind: DocumentKind,
  type: DataType<string, Timestamp>,
  all: readonly Step[],
): readonly [string, string, string] => {
  const copies: [string, string, string] = [type.empty, type.empty, type.empty]
  const seen: Timestamp[] = regions.map(() => [0, 0, ""])
  for (const [nth, each] of all.entries()) {
    const { at } = each
    if ("from" in each) {
      copies[at] = type.merge(copies[at] as string, copies[each.from] as string)
      if (isLater(seen[each.from] as Timestamp, seen[at] as Timestamp)) seen[at] = seen[each.from] as Timestamp
      continue
    }
    const stamp = hybridTimestamp(seen[at] as Timestamp, 0, regions[at] as string)
    seen[at] = stamp
    copies[at] = type.change(copies[at] as string, changeOf(kind, nth, each.slot, each.undo), stamp)
  }
  return copies
}

/** Adapts a CRDT to take a timestamp, like the last-write-wins types. It uses only the timestamp's region. */
const crdtOf = (kind: DocumentKind): DataType<string, Timestamp> => ({
  ...crdts[kind],
  change: (state, change, [, , region]) => crdts[kind].change(state, change, region),
})
const lwwOf = (kind: DocumentKind): DataType<string, Timestamp> => lwwTypes[kind]

const families = [
  ["as CRDTs", crdtOf],
  ["as last-write-wins values", lwwOf],
] as const

describe.each(families)("documents %s", (_, typeOf) => {
  describe.each(documentKinds)("%s", (kind) => {
    const type = typeOf(kind)
    const property = (check: (a: string, b: string, c: string) => void) =>
      fc.assert(
        fc.property(steps, (history) => {
          const [a, b, c] = copiesOf(kind, type, history)
          check(a, b, c)
        }),
        { numRuns: 200 },
      )

    it("merge commutatively and associatively", async () => {
      await property((a, b, c) => {
        expect(type.merge(a, b)).toEqual(type.merge(b, a))
        expect(type.merge(type.merge(a, b), c)).toEqual(type.merge(a, type.merge(b, c)))
      })
    })

    it("merge idempotently, and equal states have the same encoding", async () => {
      await property((a, b) => {
        const merged = type.merge(a, b)
        expect(type.merge(a, a)).toEqual(a)
        for (const again of [a, b, merged]) {
          expect(JSON.stringify(type.merge(merged, again))).toBe(JSON.stringify(merged))
        }
      })
    })

    it("behave like a single copy if one region makes all changes", async () => {
      await fc.assert(
        fc.property(steps, (history) => {
          let model: DocumentValue = emptyValue
          const alone = history.map((each) => ({ ...each, at: 0 }))
          for (const [nth, each] of alone.entries()) {
            if (!("from" in each)) model = valueAfter(kind, model, changeOf(kind, nth, each.slot, each.undo))
          }
          expect(type.value(copiesOf(kind, type, alone)[0])).toEqual(model)
        }),
        { numRuns: 200 },
      )
    })
  })
})

describe("two concurrent changes", () => {
  const twice = (kind: DocumentKind, typeOf: (kind: DocumentKind) => DataType<string, Timestamp>): DocumentValue => {
    const type = typeOf(kind)
    const changedBy = (nth: number) =>
      type.change(type.empty, changeOf(kind, nth, "a", false), [5, nth, regions[nth] as string])
    return type.value(type.merge(changedBy(0), changedBy(1)))
  }

  it.each(documentKinds)("both survive in the %s CRDT, and one is lost with last-write-wins", (kind) => {
    const size = ({ count, ops }: DocumentValue) => count + Object.values(ops).flat().length
    expect(size(twice(kind, crdtOf))).toBe(2)
    expect(size(twice(kind, lwwOf))).toBe(1)
  })

  it("an item that is concurrently added to and removed from a cart stays (add wins)", () => {
    const { empty, change, merge, value } = crdtOf("cart")
    const book = change(empty, { op: "o1", slot: "book", undo: false }, [1, 0, "us-east"])
    const without = change(book, { op: "o2", slot: "book", undo: true }, [2, 0, "us-east"])
    const again = change(book, { op: "o3", slot: "book", undo: false }, [2, 0, "us-west"])
    expect(value(merge(without, again))).toEqual({ count: 0, ops: { book: ["o3"] } })
  })
})

describe("a hybrid clock", () => {
  it("never falls behind a timestamp that it has seen, and otherwise follows the wall clock", async () => {
    const millis = fc.integer({ min: 0, max: 1000 })
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat({ max: 2 }), millis), { maxLength: 30 }), (ticks) => {
        let seen: Timestamp = [0, 0, ""]
        for (const [region, wall] of ticks) {
          const next = hybridTimestamp(seen, wall, regions[region] as string)
          expect(isLater(next, seen)).toBe(true)
          expect(next[0]).toBe(Math.max(wall, seen[0]))
          seen = next
        }
      }),
    )
  })
})
