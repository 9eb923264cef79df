/** The signs of messages in a space-time diagram. */
import { expect, it } from "vitest"
import type { ReportRow } from "../../../src/search/report/analysis/diagram-rows.ts"
import { drawRows } from "../../../src/search/report/analysis/space-time-diagram.ts"

const draw = (row: Partial<ReportRow>) =>
  drawRows(["a", "b"], [{ at: 0, node: "a", text: "ping", ...row } as ReportRow], 80).join("\n")

it.each(["waits", "leaves"] as const)("a message to its own sender that %s is not drawn as delivered", (drawn) => {
  expect(draw({ from: "a", drawn })).toContain("╌ to itself: ping")
})

it("the number of a fault shifts no lane, even if it has no circle", () => {
  const row: ReportRow = { entry: 0, rank: 0, at: 0, from: "a", node: "b", text: "ping", drawn: "dies" }
  const widthWith = (fault: number) => drawRows(["a", "b", "c"], [{ ...row, fault }], 80).at(-1)?.length
  expect(widthWith(21)).toBe(widthWith(1))
})
