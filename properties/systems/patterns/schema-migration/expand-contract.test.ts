/** An online schema migration, under any interleaving of its steps with reads and writes of the supported releases. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { drawValues } from "#simulator/run"
import {
  columnsAgree,
  initialPrice,
  lastRelease,
  Orders,
  Outdated,
  plans,
  type Step,
} from "../../../../src/systems/patterns/schema-migration/expand-contract.ts"

const rows = 5

type Action =
  { readonly kind: "step" } | { readonly kind: "write" | "read"; readonly order: number; readonly newer: boolean }

const action: fc.Arbitrary<Action> = fc.oneof(
  fc.constant({ kind: "step" as const }),
  fc.record({
    kind: fc.constantFrom("write" as const, "read" as const),
    order: fc.nat({ max: rows - 1 }),
    newer: fc.boolean(),
  }),
)

/** Runs a migration concurrently with reads and writes, and describes the first error, if any. */
const firstError = (migrate: keyof typeof plans, actions: readonly Action[]): string | undefined => {
  const steps: Step[] = []
  const orders = new Orders(rows, 2, plans[migrate])
  orders.onChange = (change) => void (change._tag === "StepDone" && steps.push(change.step))
  const written = Array.from({ length: rows }, (_, nth) => initialPrice(nth))
  for (const [nth, action] of actions.entries()) {
    if (action.kind === "step") {
      if (orders.next?.kind === "backfill") orders.fill(orders.cursor)
      else orders.step(orders.done)
    } else {
      const release = action.newer ? orders.newest : orders.oldest
      const { order } = action
      if (action.kind === "write") {
        written[order] = 100 + nth
        orders.write({ order, euros: 100 + nth, request: `w${nth}`, release })
      } else {
        if (orders.read(order, release) !== written[order]) return `release ${release} reads a wrong price`
      }
    }
    const isOver = steps.some((step) => step.kind === "release" && step.release === lastRelease)
    const isFilled = steps.some(({ kind }) => kind === "backfill")
    const isContracted = orders.rows.some(({ euros }) => euros === null)
    if (isFilled && !isOver && !isContracted && !orders.rows.every(columnsAgree)) return "the columns differ"
  }
  return undefined
}

describe("a table under migration", () => {
  const actions = fc.array(action, { maxLength: 80, size: "max" })

  it("serves every supported release, and both schemas agree after the backfill", async () => {
    await fc.assert(
      fc.property(actions, (all) => firstError("dual-write-first", all) === undefined),
      { numRuns: 300 },
    )
  })

  it.each([
    ["backfill-first", "the columns differ"],
    ["contract-first", "release 2 reads a wrong price"],
  ] as const)("returns wrong data with the step order %s", (migrate, what) => {
    const found = drawValues(actions, { seed: 1, numRuns: 300 }).map((all) => firstError(migrate, all))
    expect(found).toContain(what)
  })

  it("is backfilled again if verification finds a difference", () => {
    const plan = [{ kind: "backfill" }, { kind: "verify" }] as const
    const orders = new Orders(2, 2, plan)
    orders.fill(0)
    orders.write({ order: 0, euros: 7, request: "a", release: 1 })
    orders.step(1)
    expect(orders.progress).toMatchObject({ done: 0, cursor: 0 })
    orders.fill(0)
    orders.step(1)
    expect([orders.done, orders.rows[0]]).toEqual([2, { euros: 7, cents: 700 }])
  })

  it("rejects a retired release, and applies each request and each step once", () => {
    const orders = new Orders(rows, 2, plans["dual-write-first"])
    const write = (euros: number, request: string) => orders.write({ order: 0, euros, request, release: 1 })
    expect(write(7, "a")).toBe(1)
    for (const nth of [0, 1, 1, 0]) orders.step(nth)
    expect([orders.done, orders.newest]).toEqual([2, 2])
    expect(write(8, "b")).toBe(2)
    orders.step(2)
    expect(write(9, "c")).toBeInstanceOf(Outdated)
    for (const from of [0, 0, 2, 0]) orders.fill(from)
    expect(orders.cursor).toBe(4)
    // This request is a duplicate.
    expect(write(7, "a")).toBe(2)
    expect(orders.rows[0]?.euros).toBe(8)
  })
})
