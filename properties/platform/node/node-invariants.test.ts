/** The invariants of systems of plain Node programs: `atEnd`, `available` and `linearizable`. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { shake, warningsOf } from "#search"
import { register } from "#simulator/consistency"
import { outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { run, scenarioOf } from "#simulator/run"
import { type Inputs, type Invariants, resultOf, send, systemOf } from "./node-invariants.fixtures.ts"

describe("atEnd", () => {
  const checking =
    (check: () => Promise<unknown>): Invariants =>
    ({ atEnd }) => ({ works: atEnd("It works.", check as () => Promise<undefined>) })

  it("is violated with its last error if the server fails for good", async () => {
    const works = checking(async () => void (await send("")))
    expect(await resultOf("none", works)).toBe("holds")
    expect(await resultOf("fails", works)).toMatch(
      /^the final check still fails after 61 attempts in \d+ s: status 500$/,
    )
  })

  it.each([
    ["hangs", () => new Promise(() => {}), "it did not finish within 60 s"],
    ["throws a string", () => Promise.reject("no"), "s: no"],
    ["throws undefined", () => Promise.reject(undefined), "s: undefined"],
    ["returns true", async () => true, "its check returned a boolean"],
    ["returns an error", async () => new Error("no"), "its check returned an object"],
  ])("does not hold if it %s", async (_, check, expected) => {
    expect(await resultOf("none", checking(check))).toContain(expected)
  })

  it("receives the history", async () => {
    const listed = await resultOf("fails", ({ atEnd }) => ({
      lists: atEnd("It lists.", async (history) => JSON.stringify(history.slice(0, 2))),
    }))
    expect(JSON.parse(listed)).toEqual([
      { id: "a", name: "write", input: 7, outcome: "ok", response: 7 },
      { id: "b", name: "read", input: null, outcome: "unknown", reason: "status 500" },
    ])
  })
})

describe("a pass warns", () => {
  const warningsFor = async (invariants: Invariants) => {
    const scenario = scenarioOf(systemOf("none", invariants))
    const result = await outsidePromises(() => shake(scenario, { seed: 1, numRuns: 1 }))
    // A single run meets none of the timers of HTTP.
    return warningsOf(scenario, { ...result, deadlines: {} }, {})
  }

  it("if a final check passes only because its first attempt has removed the evidence", async () => {
    const drains = async () => {
      const before = await send("")
      await send("0")
      if (before !== 0) throw new Error(`${before} is left over`)
    }
    expect(await warningsFor(({ atEnd }) => ({ empty: atEnd("It is empty.", drains) }))).toEqual([
      expect.stringContaining("passed when it was retried (empty: N is left over)"),
    ])
    expect(await warningsFor(({ atEnd }) => ({ works: atEnd("It works.", async () => {}) }))).toEqual([])
  })

  it("if an invariant reads a fact that no program records", async () => {
    const reading =
      (name: string): Invariants =>
      ({ facts }) => ({ starts: always("It starts.", ({ on, check }) => on(facts(name), () => check(true))) })
    expect(await warningsFor(reading("startet"))).toEqual([expect.stringContaining('the fact "startet"')])
    expect(await warningsFor(reading("started"))).toEqual([])
  })
})

it("a response keeps the values that JSON lacks", async () => {
  const seen: unknown[] = []
  const system = defineNodeSystem({
    name: "lossy",
    description: "A client returns values that JSON cannot express.",
    nodes: { server: () => {} },
    calls: { get: fc.constant(null) },
    client: () => ({ get: async () => [Number.NaN, -1 / 0, 7n, new Set([1]), new Map([["a", 1]])] }),
    invariants: ({ successes }) => ({
      sees: always("It sees them.", ({ on }) => on(successes("get"), ({ response }) => void seen.push(response))),
    }),
  })
  const scenario = scenarioOf(system)
  await outsidePromises(() => run(scenario, scenario.script(1)))
  expect(seen[0]).toEqual(["NaN", "-Infinity", "7", [1], [["a", 1]]])
})

describe("available", () => {
  const invariants: Invariants = ({ available }) => ({ available: available("Calls succeed.") })

  it.each([
    ["none", "holds"],
    ["fails", "the repeated read call fails: status 500"],
    ["hangs", "the read call of c2 does not return"],
  ] as const)("with the flaw %s after a restart: %s", async (flaw, expected) => {
    expect(await resultOf(flaw, invariants)).toContain(expected)
  })

  it("is violated by one call that hangs without a fault", async () => {
    expect(await resultOf("stalls", invariants, false)).toContain("the read call of c2 does not return")
  })

  it("still requires new calls to succeed if calls may hang", async () => {
    const patient: Invariants = ({ available }) => ({
      available: available("Calls succeed.", { returnsWithin: Number.POSITIVE_INFINITY }),
    })
    expect(await resultOf("stalls", patient, false)).toBe("holds")
    expect(await resultOf("hangs", patient)).toContain("it did not finish within 60 s")
  })

  it("passes the name and the client of a call to `needs`", async () => {
    const promising: Invariants = ({ available }) => ({
      available: available("Reads need the server.", {
        duringFaults: () => ({
          settle: 300,
          within: 400,
          needs: ({ name, client }, { connected }) => name === "read" && connected(client, "server"),
        }),
      }),
    })
    expect(await resultOf("none", promising)).toBe("holds")
    expect(await resultOf("fails", promising)).toContain("the “read” call must succeed in time, but it fails")
  })

  it("excuses the calls that may fail", async () => {
    const lenient: Invariants = ({ available }) => ({
      available: available("Writes succeed.", { mayFail: ({ name }) => name === "read" }),
    })
    expect(await resultOf("fails", lenient)).toBe("holds")
  })
})

describe("noLostWrites", () => {
  const reading =
    (read: () => Promise<unknown>, call: keyof Inputs = "write"): Invariants =>
    ({ noLostWrites, successes }) => ({
      kept: noLostWrites(
        "Writes are kept.",
        successes(call).map(({ input }) => input ?? undefined),
        read,
      ),
    })
  const list = async () => [await send("")].filter((value) => value !== null).map(String)

  it("names the write that a restart loses", async () => {
    expect(await resultOf("none", reading(list), false)).toBe("holds")
    expect(await resultOf("none", reading(list))).toMatch(/an acknowledged write is missing \(7\): c1 finds nothing$/)
  })

  it("waits for a write that becomes visible late", async () => {
    expect(
      await resultOf(
        "none",
        reading(async () => (performance.now() < 20_000 ? [] : [7])),
      ),
    ).toBe("holds")
  })

  it("does not hold without a write, or without a list", async () => {
    expect(await resultOf("none", reading(list, "read"))).toBe("unknown")
    expect(
      await resultOf(
        "none",
        reading(async () => ({ ids: [7] })),
      ),
    ).toContain("return an array of keys")
    expect(await resultOf("fails", reading(list))).toMatch(/status 500$/)
  })

  it("takes the last list of a stream", async () => {
    const invariants: Invariants = ({ noLostWrites, successes }) => {
      const lists = successes("read").map(({ response }) => [response ?? 0])
      return {
        kept: noLostWrites(
          "Writes are kept.",
          successes("write").map(({ input }) => input),
          lists,
        ),
      }
    }
    expect(await resultOf("none", invariants, false)).toBe("holds")
    expect(await resultOf("none", invariants)).toContain("missing (7): c2 finds 0")
  })
})

describe("linearizable", () => {
  it("finds the write that a restart loses", async () => {
    const invariants: Invariants = ({ linearizable }) => ({ linearizable: linearizable(register()) })
    expect(await resultOf("none", invariants, false)).toBe("holds")
    expect(await resultOf("none", invariants)).toContain("no order of the calls explains")
  })

  it("translates responses", async () => {
    const invariants: Invariants = ({ linearizable }) => ({
      linearizable: linearizable(register(), { output: ({ response }) => response ?? 7 }),
    })
    expect(await resultOf("none", invariants)).toBe("holds")
  })

  it("rejects a call that the model does not know", async () => {
    const invariants: Invariants = ({ linearizable }) => ({
      linearizable: linearizable(register(), { input: () => ({ _tag: "fetch" }) as never }),
    })
    await expect(resultOf("none", invariants)).rejects.toThrow('the register has no operation "fetch"')
  })
})

describe("the library's run and shake", () => {
  const scenario = scenarioOf(systemOf("none", () => ({})))

  it.each([() => run(scenario, scenario.script(1)), () => shake(scenario, { seed: 1, numRuns: 1 })])(
    "throw after an await, and work where the error says: %#",
    async (execute) => {
      await Promise.resolve()
      expect(execute).toThrow("inside setImmediate")
      expect(await new Promise((resolve) => setImmediate(() => resolve(execute().verdict)))).toBe("holds")
    },
  )
})
