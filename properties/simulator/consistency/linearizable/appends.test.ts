/** Concurrent appends have exponentially many orders. The model of a key-value store must rule out the wrong ones early. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { checkLinearizable } from "#simulator/consistency"
import { type KeyValueInput, keyValue } from "../../../../src/simulator/consistency/linearizable/models/key-value.ts"
import { buildHistory, type OperationSpec } from "./build-history.ts"

type Spec = OperationSpec<KeyValueInput>
const put = (value: string) => ({ _tag: "put", key: "x", value }) as const

/** The puts around the appends, and the text with which they let the value begin. */
const surroundings: readonly (readonly [name: string, puts: readonly Spec[], start: string])[] = [
  ["no put", [], ""],
  ["an earlier put", [["p", put("start;"), 0, 1]], "start;"],
  ["a later put", [["p", put(""), 2000, 2001]], ""],
  ["a put that has timed out", [["p", put(""), 0]], ""],
]

it.each(surroundings)("decides 30 groups of concurrent appends and one get, with %s", (_, puts, start) => {
  const orders = fc.array(fc.shuffledSubarray(["a", "b", "c"], { minLength: 2 }), { minLength: 30, maxLength: 30 })
  const property = fc.property(orders, fc.nat(29), (groups, lost) => {
    const appends = groups.flatMap((clients, nth) =>
      clients
        .toSorted()
        .map((id): Spec => [id, { _tag: "append", key: "x", value: `${id}${nth};` }, 10 + 4 * nth, 12 + 4 * nth]),
    )
    const verdictOf = (seen: readonly (readonly string[])[]) => {
      const text = start + seen.flatMap((clients, nth) => clients.map((id) => `${id}${nth};`)).join("")
      const get: Spec = ["g", { _tag: "get", key: "x" }, 1000, 1001, text]
      return checkLinearizable(keyValue(), buildHistory([...puts, ...appends, get])).verdict
    }
    expect(verdictOf(groups)).toBe("holds")
    expect(verdictOf(groups.map((clients, nth) => (nth === lost ? clients.slice(1) : clients)))).toBe("violated")
  })
  return fc.assert(property, { numRuns: 5 })
})

it.each([
  [1, "holds"],
  [3, "violated"],
])("decides a get of the number %i, although the model is made for strings", (seen, verdict) => {
  const putOf = (value: number) => put(value as unknown as string)
  const get: Spec = ["g", { _tag: "get", key: "x" }, 1, 10, seen]
  const history = buildHistory([["a", putOf(1), 0, 5], ["b", putOf(2), 0, 5], get])
  expect(checkLinearizable(keyValue(), history).verdict).toBe(verdict)
})
