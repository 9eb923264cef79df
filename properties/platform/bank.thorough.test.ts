/** The thorough counterpart of bank.slow.test.ts. */
import { expect, it } from "vitest"
import { holds } from "#search/testing"
import { bank } from "../../demos/services/bank/simulation.ts"

// Each run loads Effect once per node, so shrinking and long searches take minutes.
it("shrinks the double charge, and reports it on one page", async () => {
  let message = ""
  try {
    await holds(bank, { seed: 1, design: { retries: "blind" } })
  } catch (error) {
    message = (error as Error).message
  }
  expect(message).toContain("No customer is charged twice.")
  expect(message.replace(/\s+/g, " ")).toMatch(/shrunk in \d+ steps to [12] operations?, 1 fault/)
  expect(message).toMatch(/took effect; response lost.*balance - 1.*COMMIT.*POST \/transfers.*balance - 1.*COMMIT/s)
  const lines = message.split("\n")
  // The card, which has 2 lines for the fault and 2 for the fix, ends at an empty line. The counterexample and its diagram follow.
  expect(lines.indexOf("")).toBeLessThanOrEqual(14)
  expect(lines.slice(0, 60)).toContainEqual(expect.stringMatching(/^replay {2}npx snowglobe replay sg1\./))
  expect(lines.length).toBeLessThanOrEqual(63)
})
