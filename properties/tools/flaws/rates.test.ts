/** The comparison of rates, and the table that it reads. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { hardBugs } from "./hard-bugs.ts"
import { hasFallen, meanChange, recordedRates } from "./rates.ts"

const rate = (hits: number, runs = 1000) => ({ name: "bug", runs, hits })

it("records every hard bug with its present number of runs", () => {
  const expected = hardBugs.map(({ name, search }) => ({ name, runs: search().runs }))
  expect(recordedRates()).toMatchObject(expected)
})

it.each([
  // 9 tosses of a coin all show heads in 1 of 512 tries, and 10 in 1 of 1,024.
  [rate(9), rate(0), false],
  [rate(10), rate(0), true],
  [rate(30), rate(15), false],
  [rate(100), rate(50), true],
  [rate(100), rate(50, 500), false],
  [rate(2000, 4000), rate(1000, 4000), true],
])("compares %j with %j: fallen %s", (before, after, expected) => expect(hasFallen(before, after)).toBe(expected))

it("never counts an equal or a higher rate as fallen", () =>
  fc.assert(fc.property(fc.nat(900), fc.nat(100), (hits, more) => !hasFallen(rate(hits), rate(hits + more)))))

it("lets a doubled and a halved rate cancel out", () =>
  expect(
    meanChange([
      [rate(10), rate(20)],
      [rate(100), rate(25, 500)],
    ]),
  ).toBeCloseTo(1))
