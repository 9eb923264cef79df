/** The hints of the key-value store reason about strings, but a system may also store other values. */
import { expect, it } from "vitest"
import { checkLinearizable, keyValue, type Model } from "#simulator/consistency"
import { buildHistory } from "./build-history.ts"

it.each([7, 0, true, null])("lets a get see a put of %s that has no response", (value) => {
  const verdictOf = (response: unknown) =>
    checkLinearizable(
      keyValue() as Model,
      buildHistory<object>([
        ["a", { _tag: "put", key: "k", value }, 0],
        ["b", { _tag: "get", key: "k" }, 1, 2, response],
      ]),
    ).verdict
  expect([value, "", 8].map(verdictOf)).toEqual(["holds", "holds", "violated"])
})
