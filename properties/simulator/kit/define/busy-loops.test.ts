/** Tests the detection of busy loops, which never advance virtual time and would otherwise hang a run. */
import { readFileSync } from "node:fs"
import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { requested, waiting, why } from "./busy-loops.fixtures.ts"

describe("a node in a busy loop", () => {
  it("is reported with the source line", () => {
    const lines = readFileSync(new URL("busy-loops.fixtures.ts", import.meta.url), "utf8").split("\n")
    const line = lines.findIndex((each) => each.includes("while (!(yield*")) + 1
    expect(why(requested(waiting["by asking"]))).toContain(`busy-loops.fixtures.ts:${line}:`)
  })

  it("is not reported if the loop terminates", () => {
    const result = requested(Effect.repeat(Effect.yieldNow, { times: 80_000 }))
    expect(result.events).toBeGreaterThan(155_000)
    expect(why(result)).toBeUndefined()
  })
})
