/** The thorough counterpart of tutorial.slow.test.ts. */
import { describe, expect, it } from "vitest"
import { type Edit, failureAfter, fix } from "../tools/docs/guide-output.ts"

describe("the tutorial", () => {
  it.for<[string, string, ...Edit[]]>([
    ["an async handler", "without async", ["next: Effect", "next: async () => 1, unused: Effect"]],
    ["a missing handler", 'no handler for "next"', ["next: Effect", "nxet: Effect"]],
    ["a response of the wrong type", "does not match its Schema", ["2 * count + index + 1", "String(count)"]],
    ["a role in place of a node", 'there is no node "server"', ["nodes.server)", '"server")']],
    [
      "top-level state",
      "leaks into the next run",
      ["const server =", "let total = 0\nconst server ="],
      ["issued.value", "total++"],
    ],
    [
      "a check that is never called",
      "too few runs checked unique",
      ["check(!seen.has(response),", "if (seen.has(response)) check(false,"],
    ],
    [
      "real I/O",
      "server1 used fetch",
      ["const count =", 'yield* Effect.promise(() => fetch("http://localhost")); const count ='],
    ],
  ])("gets a message about %s", async ([, message, ...edits]) => {
    expect((await failureAfter(fix, ...edits))?.replace(/\s+/g, " ")).toContain(message)
  })
})
