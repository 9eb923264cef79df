/** Lists have the semantics of Redis. The oracle uses plain arrays with the newest element at index 0. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type Command, execute, type Lists, mayChange } from "../../../../src/systems/patterns/list/redis.ts"
import { checked } from "../../../support/checked.ts"

/** The elements of an array from `start` to `stop`, both included, negative ones counted from the end. */
const range = (list: readonly string[], start: number, stop: number): string[] =>
  list.filter((_, index) => {
    const from = start < 0 ? start + list.length : start
    const to = stop < 0 ? stop + list.length : stop
    return index >= from && index <= to
  })

/** The oracle: executes a command on mutable arrays and returns its reply. */
const oracle = (lists: Map<string, string[]>, command: Command): readonly string[] => {
  const of = (key: string): string[] => {
    const list = lists.get(key) ?? []
    lists.set(key, list)
    return list
  }
  const list = of(command.key)
  switch (command._tag) {
    case "LPUSH":
      for (const value of command.values) list.unshift(value)
      return []
    case "LRANGE":
      return range(list, command.start, command.stop)
    case "LTRIM":
      lists.set(command.key, range(list, command.start, command.stop))
      return []
    case "RPOPLPUSH": {
      const value = list.pop()
      if (value === undefined) return []
      of(command.to).unshift(value)
      return [value]
    }
    case "LREM":
      for (let at = list.indexOf(command.value); at >= 0; at = list.indexOf(command.value)) list.splice(at, 1)
      return []
  }
}

const key = fc.constantFrom("a", "b")
const value = fc.constantFrom("x", "y", "z")
const index = fc.integer({ min: -7, max: 7 })
const command: fc.Arbitrary<Command> = fc.oneof(
  fc.record({ _tag: fc.constant("LPUSH" as const), key, values: fc.array(value, { maxLength: 4 }) }),
  fc.record({ _tag: fc.constant("LRANGE" as const), key, start: index, stop: index }),
  fc.record({ _tag: fc.constant("LTRIM" as const), key, start: index, stop: index }),
  fc.record({ _tag: fc.constant("RPOPLPUSH" as const), key, to: key }),
  fc.record({ _tag: fc.constant("LREM" as const), key, count: fc.constant(0 as const), value }),
)

const valuesOf = (lists: Lists): readonly string[] => [...lists.values()].flat().sort()

describe("the lists", () => {
  it("match the array model in replies and contents, and report the discarded elements", async () => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 40 }), (commands) => {
        const lists: Lists = new Map()
        const arrays = new Map<string, string[]>()
        for (const each of commands) {
          const before = new Map(lists)
          const isChange = mayChange(lists, each)
          const { reply, discarded } = execute(lists, each)
          expect(reply, JSON.stringify(each)).toEqual(oracle(arrays, each))
          if (!isChange) expect(lists).toEqual(before)
          for (const name of ["a", "b"]) expect(lists.get(name) ?? []).toEqual(arrays.get(name) ?? [])
          const pushed = each._tag === "LPUSH" ? each.values : []
          expect([...valuesOf(lists), ...discarded].sort()).toEqual([...valuesOf(before), ...pushed].sort())
        }
      }),
      { numRuns: 500 },
    )
  })

  /** Runs the 3 steps of the flawed flush, interleaved with pushes. Returns the lost and the duplicated events. */
  const readAndTrim = (steps: readonly ("push" | "read" | "store" | "trim")[], batch: number) => {
    const lists: Lists = new Map()
    const stored: string[] = []
    let read: readonly string[] = []
    let pushed = 0
    for (const step of steps) {
      if (step === "push") execute(lists, { _tag: "LPUSH", key: "a", values: [`e${pushed++}`] })
      else if (step === "read") read = execute(lists, { _tag: "LRANGE", key: "a", start: 0, stop: batch }).reply
      else if (step === "store") stored.push(...read)
      else execute(lists, { _tag: "LTRIM", key: "a", start: batch, stop: -1 })
    }
    const events = Array.from({ length: pushed }, (_, nth) => `e${nth}`)
    return {
      lost: events.filter((each) => !stored.includes(each) && !lists.get("a")?.includes(each)),
      twice: events.filter((each) => stored.filter((row) => row === each).length > 1),
    }
  }

  it.each(["lost", "twice"] as const)("reproduce the flaw of LRANGE and LTRIM in a few steps: %s", async (anomaly) => {
    const push = fc.constant(["push"] as const)
    const flush = fc.constantFrom(
      ["read", "store", "trim"] as const,
      ["read", "push", "store", "trim"] as const,
      ["read", "store", "push", "trim"] as const,
    )
    const interleaving = fc.array(fc.oneof(push, flush), { maxLength: 30, size: "max" })
    const { failed, counterexample } = await checked(
      fc.property(interleaving, (groups) => readAndTrim(groups.flat(), 2)[anomaly].length === 0),
      { seed: 1, numRuns: 300 },
    )
    expect(failed).toBe(true)
    // One push during a flush loses an event. Three pushes and two flushes store one twice.
    expect(counterexample?.[0]).toHaveLength(anomaly === "lost" ? 1 : 5)
  })

  it("read 1,001 elements with LRANGE 0 1000, and keep the last of them with LTRIM 1000 -1", () => {
    const lists: Lists = new Map()
    execute(lists, { _tag: "LPUSH", key: "a", values: Array.from({ length: 3000 }, (_, nth) => String(nth)) })
    const { reply } = execute(lists, { _tag: "LRANGE", key: "a", start: 0, stop: 1000 })
    expect(reply).toHaveLength(1001)
    expect(reply[0]).toBe("2999")
    execute(lists, { _tag: "LTRIM", key: "a", start: 1000, stop: -1 })
    expect(lists.get("a")?.[0]).toBe(reply[1000])
  })
})
