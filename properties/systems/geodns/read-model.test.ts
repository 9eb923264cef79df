/** The rules for what a read may return, tested on hand-written histories. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  missed,
  type Read,
  type SentChange,
  SentChanges,
  unwritten,
} from "../../../src/systems/geodns/invariants/documents.ts"

const at = (entry: number) => ({ node: "c1", time: entry, entry, operation: "" })

/** A change that a region acknowledges one step after the call. */
const change = (op: string, called: number, region: string, undo = false): SentChange => ({
  op,
  slot: "",
  undo,
  called: at(called),
  ack: { at: at(called + 1), region },
  knownAt: new Map([[region, called + 1]]),
})

const read = (kind: Read["kind"], changes: readonly SentChange[], value: number | string[]): Read => ({
  key: `${kind}/0`,
  kind,
  region: "east",
  value: typeof value === "number" ? { count: value, ops: {} } : { count: 0, ops: { "": value } },
  called: at(10),
  returned: at(11),
  changes,
})

const isAllowed = (given: Read) => unwritten(given) === undefined && missed(given, () => true) === undefined

describe("a read that must reflect every change", () => {
  it("returns only the later of two writes in one region", () => {
    const changes = [change("a", 0, "east"), change("b", 2, "east")]
    const allowed = [["b"], ["a"], ["a", "b"], [], ["b", "c"]].filter((ops) => isAllowed(read("status", changes, ops)))
    expect(allowed).toEqual([["b"]])
  })

  it("may return both of two writes in different regions", () => {
    const changes = [change("a", 0, "east"), change("b", 2, "west")]
    const allowed = [["b"], ["a"], ["a", "b"]].filter((ops) => isAllowed(read("status", changes, ops)))
    expect(allowed).toEqual([["b"], ["a", "b"]])
  })

  it("returns the articles that were added to a cart after the last removal", () => {
    const changes = [
      change("a", 0, "east"),
      change("x", 2, "east", true),
      change("b", 4, "east"),
      change("c", 6, "east"),
    ]
    const allowed = [["b", "c"], ["c"], ["a", "b", "c"]].filter((ops) => isAllowed(read("cart", changes, ops)))
    expect(allowed).toEqual([["b", "c"]])
  })

  it("returns the sum of the likes", () => {
    const changes = [change("a", 0, "east"), change("b", 2, "west"), change("x", 4, "east", true)]
    expect([0, 1, 2, 3].filter((count) => isAllowed(read("likes", changes, count)))).toEqual([1])
  })
})

describe("the changes that are relevant to a read", () => {
  const step = fc.record({
    undo: fc.boolean(),
    region: fc.constantFrom("east", "west"),
    /** The number of later calls that the change overlaps. Without it, the outcome is unknown. */
    overlaps: fc.option(fc.nat(3)),
    isShown: fc.nat(3).map((draw) => draw === 3),
    isRequired: fc.boolean(),
  })

  it("give the same verdict as all changes", async () => {
    const property = fc.property(fc.constantFrom("cart", "status"), fc.array(step), (kind, steps) => {
      const changes = steps.map(({ undo, region, overlaps }, nth): SentChange => {
        const sent = { op: `${nth}`, slot: "", undo, called: at(2 * nth), knownAt: new Map() }
        if (overlaps === null) return sent
        const acked = 2 * (nth + overlaps) + 1
        return { ...sent, ack: { at: at(acked), region }, knownAt: new Map([[region, acked]]) }
      })
      const sent = new SentChanges()
      for (const each of changes) sent.add(each)
      const acknowledged = changes
        .filter(({ ack }) => ack)
        .sort((a, b) => Number(a.ack?.at.entry) - Number(b.ack?.at.entry))
      for (const each of acknowledged) sent.settle(each)
      const whole = read(
        kind,
        changes,
        steps.flatMap(({ isShown }, nth) => (isShown ? `${nth}` : [])),
      )
      const verdictOn = (given: Read) => [
        unwritten(given),
        missed(given, ({ op }) => steps[Number(op)]?.isRequired === true),
      ]
      expect(verdictOn({ ...whole, changes: sent.relevantTo(kind, whole.value) })).toEqual(verdictOn(whole))
    })
    await fc.assert(property, { numRuns: 2000 })
  })

  it("do not include a long history that was overwritten", () => {
    const sent = new SentChanges()
    for (let nth = 0; nth < 100; nth++) sent.add(change(`${nth}`, 2 * nth, "east"))
    expect(sent.relevantTo("status", { count: 0, ops: { "": ["98"] } })).toMatchObject([{ op: "98" }, { op: "99" }])
  })
})
