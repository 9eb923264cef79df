import { expect, it } from "vitest"
import { formatterOf } from "../../../../src/simulator/kit/display/labels.ts"

it.each([
  [0, "0 log records"],
  [1, "1 log record (x=1)"],
  [500, "500 log records (last: x=500)"],
])("a journal that a restart finds with %i records has a short label", (length, label) => {
  const things = Array.from({ length }, (_, nth) => [nth + 1, `x=${nth + 1}`])
  const format = formatterOf(() => undefined)
  expect(format({ _tag: "~holds", name: "log", of: "entries", things, durable: "found" })).toBe(label)
})

it.each(["", " ", "\n"])(
  "the blank string %j is visible as a message, a response, a field and stored state",
  (blank) => {
    const format = formatterOf(() => undefined)
    const stored = { _tag: "~holds", name: "data", of: "rows", things: [["x", blank]] }
    for (const value of [blank, { _tag: "ok", value: blank }, { _tag: "put", value: blank }, stored])
      expect(format(value)).toContain(JSON.stringify(blank))
  },
)
