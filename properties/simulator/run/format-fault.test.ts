import * as fc from "fast-check"
import { expect, it } from "vitest"
import { describeFaultWithTime } from "#simulator/run"

it("describes a fault that shrinking has reduced to one message", () => {
  const fault = { id: "f1", kind: "duplicate", target: "n1->n2", at: 5000, for: 1, value: 1000 } as const
  expect(describeFaultWithTime(fault)).toMatch(/ at 5 ms for 0\.001 ms$/)
})

it("never rounds a fault's duration or delay to 0", () =>
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 200 }), fc.constantFrom("latency", "skew"), (micros, kind) => {
      const fault = { id: "f1", kind, target: "n1", at: 5000, for: micros, value: micros }
      expect(describeFaultWithTime(fault)).not.toMatch(/[ +]0 ms/)
    }),
  ))
