/** A value of any Schema survives calls, messages, facts and the disk. schemas.slow.test.ts tries more Schemas. */
import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { expectGeneratedCallsToSucceed, expectToArrive, expectToBeDrawn, typedValues } from "./schemas.fixtures.ts"

it("a value of a generated Schema arrives equal, also after a crash", () =>
  fc.assert(fc.property(typedValues, expectToArrive), { numRuns: 40 }))

it.each([
  ["a record of numbers", Schema.Record(Schema.String, Schema.Int), '{ "__proto__": 1 }'],
  [
    "a record of structs",
    Schema.Record(Schema.String, Schema.Struct({ n: Schema.Int })),
    '{ "__proto__": { "n": 1 } }',
  ],
  ["JSON", Schema.Json, '[{ "__proto__": null, "constructor": {} }]'],
])("%s keeps the key __proto__", (_, schema, text) => {
  const value: unknown = JSON.parse(text)
  expectToArrive({ schema, value })
  expectGeneratedCallsToSucceed({ schema })
})

it("an empty object without a prototype is plain data", () => {
  const value = Object.create(null)
  expectToArrive({ schema: Schema.Unknown, value })
  const mixed = { schema: Schema.Any, value: [value, new Date(0)] }
  expect(() => expectToArrive(mixed)).toThrow("at value.1, not a Date")
})

it("a report draws a record whose key `_tag` has no string", () =>
  expectToBeDrawn({ schema: Schema.Json, value: { _tag: { n: 1 } } }))
