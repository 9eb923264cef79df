/** The search places calls at the deadlines of plain Node programs and of Redis, and a pass names those that it has not reached. */
import { expect, it } from "vitest"
import { formatUnmetDeadlines } from "#simulator/run"

it("takes similar lengths for one deadline with jitter", () => {
  const counts = { "TTL in db": { 55: 0, 60: 0, 10: 0, 11: 2 }, "timer in app": { 60: 1, 300: 0 } }
  expect(formatUnmetDeadlines(counts)).toMatch(/: a timer of 300 s in app, a TTL of 60 s in db\./)
  expect(formatUnmetDeadlines({ "timer in app": { 60: 1 } })).toBeUndefined()
})
