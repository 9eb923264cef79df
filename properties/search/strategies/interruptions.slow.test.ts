/** Tests the strategy that interrupts a call between two requests to real servers, and the shrinking of its faults. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem, type NodeSystemEvents } from "#platform/node"
import { redis } from "#platform/redis"
import { executeBatchRun, targetedRun } from "#search"
import { Kind, outsidePromises } from "#simulator/kernel"
import { always, atMostOnce, type InvariantSpec } from "#simulator/kit"
import { run, type Scenario, scenarioOf } from "#simulator/run"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { removeAndAimAgain } from "../../../src/search/shrink/aimed-faults.ts"
import { removeUnneeded } from "../../../src/search/shrink/delta-debugging.ts"
import { ShrinkState } from "../../../src/search/shrink/shrink-state.ts"
import { typeNameOf } from "../../../src/search/strategies/trace-analysis.ts"
import { hasRedis, open, type Send } from "../../support/fixtures/redis/conversation.ts"

type Calls = Readonly<Record<"first" | "second", (send: Send) => Promise<unknown>>>

/** Clients that each open one connection at their first call. */
const scenarioWith = (calls: Calls, rule: (events: NodeSystemEvents<Record<keyof Calls, null>>) => InvariantSpec) =>
  scenarioOf(
    defineNodeSystem({
      name: "gaps",
      description: "Clients send several commands in each call.",
      nodes: { db: redis() },
      calls: { first: fc.constant(null), second: fc.constant(null) },
      client: () => {
        const send = open()
        return { first: () => calls.first(send), second: () => calls.second(send) }
      },
      invariants: (events) => ({ rule: rule(events) }),
    }),
  )

const staleFill = scenarioWith(
  {
    first: async (send) => {
      const cached = await send("GET", "cached")
      if (cached !== null) return Number(cached)
      const version = Number(await send("GET", "version"))
      await send("SET", "cached", version)
      return version
    },
    second: async (send) => {
      const version = await send("INCR", "version")
      await send("DEL", "cached")
      return version
    },
  },
  ({ calls, successes }) =>
    always("A read sees every acknowledged write.", ({ on, check }) => {
      let latest = 0
      const required = new Map<string, number>()
      on(successes("second"), ({ response }) => {
        latest = Math.max(latest, Number(response))
      })
      on(calls("first"), ({ id }) => required.set(id, latest))
      on(successes("first"), ({ id, response }) => check(Number(response) >= (required.get(id) ?? 0)))
    }),
)

const lostUpdate = scenarioWith(
  {
    first: async (send) => {
      const next = Number(await send("GET", "last")) + 1
      await send("SET", "last", next)
      return next
    },
    second: (send) => send("GET", "last"),
  },
  ({ successes }) =>
    atMostOnce(
      "No number is returned twice.",
      successes("first").map(({ response }) => String(response)),
    ),
)

/** A view writes its session back, also if a logout has deleted it in the meantime. */
const sessions = scenarioOf(
  defineNodeSystem({
    name: "sessions",
    description: "Clients keep sessions in Redis.",
    nodes: { db: redis() },
    calls: { login: fc.constant(null), view: fc.nat(0), logout: fc.nat(0) },
    references: ({ successes }) => {
      const ids = successes("login").map(({ response }) => Number(response))
      return { view: ids, logout: ids }
    },
    client: () => {
      const send = open()
      return {
        login: async () => {
          const id = Number(await send("INCR", "last"))
          await send("SET", id, "alive")
          return id
        },
        view: async (id) => (await send("GET", id)) !== null && (await send("SET", id, "alive")) !== null,
        logout: (id) => send("DEL", id),
      }
    },
    invariants: ({ calls, successes }) => ({
      ended: always("A view that starts after a logout is refused.", ({ on, check }) => {
        const [ended, late] = [new Set<number>(), new Set<string>()]
        on(successes("logout"), ({ input }) => void ended.add(input))
        on(calls("view"), ({ id, input }) => void (ended.has(input) && late.add(id)))
        on(successes("view"), ({ id, response }) => check(!late.has(id) || response === false))
      }),
    }),
  }),
)

/** Whether one of 10 runs of the strategy violates the invariant. */
const isFound = (scenario: Scenario): boolean => {
  // The first run of a process only finds out that promises are needed.
  run(scenario, scenario.script(1))
  for (let nth = 0; nth < 10; nth++) {
    const next = targetedRun(scenario, (input) => input, 1, nth, "interruptions")
    if (executeBatchRun(scenario, next).verdict === "violated") return true
  }
  return false
}

describe.skipIf(!hasRedis)("interrupted calls", () => {
  it.each([
    ["a stale cache fill", staleFill],
    ["a lost update", lostUpdate],
    ["a session that returns after its logout", sessions],
  ])("find %s", async (_, scenario) => expect(await outsidePromises(() => isFound(scenario))).toBe(true))

  it("are of every type, even if one type has many more steps", () =>
    outsidePromises(() => {
      const reads = (steps: number) => async (send: Send) => {
        for (let step = 0; step < steps; step++) await send("GET", "key")
      }
      const scenario = scenarioWith({ first: reads(3), second: reads(16) }, () =>
        always("It checks nothing.", () => {}),
      )
      const runs = Array.from({ length: 20 }, (_, nth) => {
        const { input, begun } = targetedRun(scenario, (input) => input, 1, nth, "interruptions")
        begun?.stop()
        return input
      }).filter(({ faults }) => faults.every(({ kind }) => kind === "late"))
      const withBoth = runs.filter(({ faults, operations }) => {
        const delayed = faults.map((fault) => typeNameOf(operations.findLast(({ at }) => at <= fault.at)?.call))
        return new Set(delayed).size === 2
      })
      expect(withBoth.length / runs.length).toBeGreaterThan(0.8)
    }))

  it("shrink without the call that has opened the connection", () =>
    outsidePromises(() => {
      const call = (id: string, client: string, at: number) => ({
        id,
        client,
        at,
        call: { _tag: "first", input: null },
      })
      const operations = [call("opens", "c1", 100_000), call("slow", "c1", 500_000), call("fast", "c2", 550_000)]
      const input = { ...lostUpdate.script(1), operations }
      const { trace, keyOf } = run(lostUpdate, input)
      const [, reply] = [...trace].filter(({ kind, at }) => kind === Kind.send && at >= 500_000)
      const late = {
        id: "f",
        kind: "late",
        target: `db->c1#${keyOf(reply?.n ?? 0)}`,
        at: (reply?.at ?? 0) - 1,
        value: 200_000,
      } as const
      const state = new ShrinkState(lostUpdate, { ...input, faults: [late] }, "rule", {
        maxCandidates: 20,
        onTry: () => {},
      })
      const remaining = () => state.smallest.operations.map(({ id }) => id)
      removeUnneeded(state, "operations")
      expect(remaining()).toEqual(["opens", "slow", "fast"])
      removeAndAimAgain(state)
      expect(remaining()).toEqual(["slow", "fast"])
    }))

  it("are at least 1 in 8 runs of a system with a real server", () => {
    const cycle = scheduleOf(lostUpdate)
    expect(cycle.filter((name) => name === "interruptions").length).toBeGreaterThanOrEqual(cycle.length / 8)
  })
})
