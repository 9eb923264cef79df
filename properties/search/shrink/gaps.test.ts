/** A counterexample keeps a long wait only as far as its violation needs it, and no shorter wait may accuse a correct design. */
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { shrink } from "#search"
import { always, client, defineSystem, eventually, type FaultOptions, serve, successes } from "#simulator/kit"
import { defineScenario, type Input, type ScriptFault } from "#simulator/run"
import { ShrinkState } from "../../../src/search/shrink/shrink-state.ts"
import { closeGaps } from "../../../src/search/shrink/times.ts"

const Sessions = RpcGroup.make(Rpc.make("open"), Rpc.make("use", { success: Schema.Boolean }))
const uses = successes(Sessions, "use")

/** A session expires after `ttl` ms. It is opened at 100 ms, and used again after `wait` ms. */
const scenarioWith = (ttl: number, wait: number, faults: readonly ScriptFault[] = [], limits: FaultOptions = {}) => {
  const handlers = Effect.sync(() => {
    let openedAt = Number.POSITIVE_INFINITY
    return {
      open: () =>
        Effect.map(Clock.currentTimeMillis, (now) => {
          openedAt = now
        }),
      use: () => Effect.map(Clock.currentTimeMillis, (now) => now - openedAt < ttl),
    }
  })
  const system = defineSystem({
    name: "sessions",
    description: "A server keeps a session.",
    nodes: { server: serve(Sessions, handlers), other: Effect.void },
    calls: Sessions,
    client: client(Sessions, "server"),
    faults: limits,
    invariants: {
      valid: always("A session stays valid.", ({ on, check }) => on(uses, ({ response }) => check(response))),
      used: eventually("A session is used.", uses, ({ on }) => {
        let isUsed = false
        on(uses, ({ response }) => {
          isUsed ||= response
        })
        return () => (isUsed ? undefined : "no use succeeds")
      }),
    },
  })
  const calls = [
    { at: 100, client: 1, call: { _tag: "open" } },
    { at: 100 + wait, client: 1, call: { _tag: "use" } },
  ] as const
  return defineScenario({ system, script: { calls, faults, calmAt: wait + 1000, until: wait + 5000 } })
}

const waitOf = ({ operations: [open, use] }: Input) => ((use?.at ?? Number.NaN) - (open?.at ?? Number.NaN)) / 1000

const withClosedGaps = (scenario: ReturnType<typeof scenarioWith>, invariant = "valid"): Input => {
  const state = new ShrinkState(scenario, scenario.script(1), invariant, { maxCandidates: 100, onTry: () => {} })
  closeGaps(state)
  return state.smallest
}

it("the wait of a counterexample shows roughly which timeout its violation needs", () =>
  fc.assert(
    fc.property(fc.integer({ min: 500, max: 50_000 }), fc.integer({ min: 100_000, max: 200_000 }), (ttl, wait) => {
      const scenario = scenarioWith(ttl, wait)
      const { input } = shrink(scenario, scenario.script(1), "valid")
      expect(waitOf(input)).toBeGreaterThan(ttl - 10)
      expect(waitOf(input)).toBeLessThanOrEqual(2 * ttl + 10)
    }),
    { numRuns: 10 },
  ))

it("a liveness violation keeps its waits, because its deadline would move with them", () =>
  expect(waitOf(withClosedGaps(scenarioWith(500, 60_000), "used"))).toBe(60_000))

it("a fault gets shorter with the wait that it spans, but keeps its minimum duration", () => {
  const pause = [{ kind: "pause", target: "other", at: 100, for: 60_000 }] as const
  const durationWith = (limits: FaultOptions) => withClosedGaps(scenarioWith(500, 60_000, pause, limits)).faults[0]?.for
  expect(durationWith({})).toBe(1_000_000)
  expect(durationWith({ duration: { min: "10 seconds", max: "60 seconds" } })).toBe(10_000_000)
})

it("the delay of a message is not cut, because the message would still be in flight at the end", () => {
  const late = [{ kind: "late", target: "c1->other#ce6c5a57", at: 100, value: 40_000 }] as const
  expect(waitOf(withClosedGaps(scenarioWith(500, 60_000, late)))).toBeGreaterThanOrEqual(40_000)
})
