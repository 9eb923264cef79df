/** Repeats the measurement of `npm run flaws`, so that a change cannot weaken the search unnoticed. */
import { expect, it } from "vitest"
import { hardBugs, measure } from "./hard-bugs.ts"
import { hasFallen, minHits, recordedRates } from "./rates.ts"

const compared = recordedRates().filter(({ hits }) => hits >= minHits)

it.each(compared)("the search hits $name about as often as $hits times in $runs runs", async (before) => {
  const after = await measure(hardBugs.find(({ name }) => name === before.name) ?? expect.unreachable())
  expect(hasFallen(before, after), `it now has ${after.hits} hits`).toBe(false)
})
