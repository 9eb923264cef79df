/** The slow counterpart of dynamo.test.ts. */
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { inputOfBatch } from "#search"
import { withParameters } from "#simulator/run"
import { runCliInline } from "../../cli/run-cli.ts"
import { quorumsOf, storm } from "./dynamo.fixtures.ts"

describe("N, R and W", () => {
  const sized = (values: Record<string, number>) => Result.getOrThrow(withParameters(storm, values))

  it("overlap in runs with targeted faults", () => {
    const targeted = [2, 22, 42].map((nth) => quorumsOf(inputOfBatch(sized({ n: 5 }), { seed: 1 }, nth)))
    expect(targeted.filter(({ n, r, w }) => r + w <= n)).toEqual([])
  })

  it("may be chosen with R + W ≤ N, and shake then reports a stale read", async () => {
    const quorums = ["n=3", "r=1", "w=1"].flatMap((pair) => ["--param", pair])
    const { code, out } = await runCliInline("shake", "dynamo/storm", ...quorums, "--jobs", "1")
    expect(code).toBe(1)
    expect(out).toMatch(/✗ reads-are-fresh.*stale\s+read.*WHY +r=1 w=1: R \+ W ≤ N.*FIX +r=2 w=2: R \+ W > N/s)
  })
})
