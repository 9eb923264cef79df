/** The slow counterpart of deadlines.test.ts. */
import { Agent, createServer, get } from "node:http"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem, type NodeSystemSpec } from "#platform/node"
import { redis } from "#platform/redis"
import { addTallies, checkOneRun, targetedRun, warningsOf } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { defineScenario, type Run, run, type Scenario } from "#simulator/run"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { hasRedis, open, type Send } from "../../support/fixtures/redis/conversation.ts"

type Spec = NodeSystemSpec<never, Record<never, never>, string, { call: null }>

/** A system whose calls must return "ok". `client` returns the function of one client. */
const scenarioWith = (nodes: Spec["nodes"], client: () => () => Promise<unknown>) =>
  defineScenario({
    system: defineNodeSystem<string, { call: null }>({
      name: "test",
      description: "A test.",
      nodes,
      calls: { call: fc.constant(null) },
      client: () => ({ call: client() }),
      invariants: ({ successes }) => ({
        ok: always("Each call returns ok.", ({ on, check }) =>
          on(successes("call"), ({ response }) => check(response === "ok")),
        ),
      }),
    }),
    storm: { operations: 24 },
  })

/** The verdicts of as many runs of the strategy as a search makes in 60 runs. A violation must replay from its input. */
const verdictsOf = (scenario: Scenario) =>
  outsidePromises(() => {
    const cycle = scheduleOf(scenario)
    const length = (60 * cycle.filter((name) => name === "deadlines").length) / cycle.length
    return Array.from({ length }, (_, nth) => {
      const { input, begun } = targetedRun(scenario, (drawn) => drawn, 1, nth, "deadlines")
      const { verdict, virtualMicros } = (begun as Run).runToEnd()
      if (verdict === "violated") expect(run(scenario, input)).toMatchObject({ verdict, virtualMicros })
      return verdict
    })
  })

const expectOnlyFlawFound = async (scenarioOf: (isFixed: boolean) => Scenario) => {
  expect(await verdictsOf(scenarioOf(false))).toContain("violated")
  expect(new Set(await verdictsOf(scenarioOf(true)))).toEqual(new Set(["holds"]))
}

const server = () => void createServer((_, response) => response.end()).listen(80)

const keepingAlive = (retries: boolean) => () => {
  const agent = new Agent({ keepAlive: true })
  const call = (): Promise<unknown> =>
    new Promise((resolve) => {
      const request = get("http://server/", { agent }, (response) => response.resume().on("end", () => resolve("ok")))
      request.on("error", ({ message }) => resolve(retries && request.reusedSocket ? call() : message))
    })
  return call
}

describe("calls at deadlines", () => {
  it("meet a connection that its server is closing", () =>
    expectOnlyFlawFound((isFixed) => scenarioWith({ server }, keepingAlive(isFixed))))

  it.skipIf(!hasRedis)("meet a key that expires between two commands, after 1 hour", () =>
    expectOnlyFlawFound((isFixed) =>
      scenarioWith({ db: redis() }, () => {
        let send: Send | undefined
        return async () => {
          send ??= open()
          if ((await send("GET", "left")) === null) return send("SET", "left", 99, "EX", 3600).then(() => "ok")
          const left = Number(await send("DECR", "left"))
          if (isFixed) await send("EXPIRE", "left", 3600, "NX")
          return left >= 0 || (await send("TTL", "left")) !== -1 ? "ok" : "the key never expires"
        }
      }),
    ),
  )

  const countsAt = (seconds: readonly number[], program: () => void) => {
    const { system } = scenarioWith({ server: program }, keepingAlive(true))
    const calls = seconds.map((at) => ({ at: 1000 * at, client: 1, call: { _tag: "call", input: null } }))
    const scenario = defineScenario({ system, script: { calls, calmAt: 200_000, until: 201_000 } })
    return outsidePromises(() => run(scenario, scenario.script(1)).deadlines)
  }

  it("meet a deadline only near its end", () => {
    const timed = () => {
      server()
      setTimeout(() => {}, 60_000)
    }
    const property = fc.asyncProperty(
      fc.oneof(fc.integer({ min: 2, max: 190 }), fc.constantFrom(59.5, 60.5)),
      async (at) => {
        fc.pre(Math.abs(at - 60) !== 1)
        expect(await countsAt([1, at], timed)).toEqual({ "timer in server": { 60: Number(Math.abs(at - 60) < 1) } })
      },
    )
    return fc.assert(property, { numRuns: 6, examples: [[59.5], [60.5], [120]] })
  })

  it("are not missed at the timers of Node's own HTTP server and client", async () => {
    const fetching = () => {
      server()
      setTimeout(() => fetch("http://server/").then((response) => response.text()), 10)
    }
    expect(await countsAt([1], fetching)).toEqual({})
  })

  it("give up on one that is too far away, and the pass names it", async () => {
    const busy = () => {
      server()
      setInterval(() => {}, 10)
      setTimeout(() => {}, 3_600_000)
      setTimeout(() => {}, 20_000)
      clearTimeout(setTimeout(() => {}, 600_000))
    }
    const scenario = scenarioWith({ server: busy }, keepingAlive(true))
    const tallies = await outsidePromises(() =>
      [1, 2, 3, 4].map((nth) => {
        const one = targetedRun(scenario, (drawn) => drawn, 1, nth, "deadlines")
        expect(one.input.calmAt).toBeLessThan(600_000_000)
        return checkOneRun(scenario, one, nth, undefined).tally
      }),
    )
    expect(warningsOf(scenario, tallies.reduce(addTallies), {})).toEqual([
      expect.stringMatching(/^No call met these deadlines: a timer of 3600 s in server\./),
    ])
  })

  it("omits the timers of `fetch`, but not those of its caller", async () => {
    const scenario = scenarioWith({ server }, () => async () => {
      setTimeout(() => {}, 60_000)
      return (await fetch("http://server/")).text().then(() => "ok")
    })
    const { deadlines } = await outsidePromises(() => run(scenario, scenario.script(1)))
    expect(deadlines).toEqual({ "timer in the client": { 60: 0 } })
  })
})
