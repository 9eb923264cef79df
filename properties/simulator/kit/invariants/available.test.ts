/** A system that serves no client must not pass: `available` reports it, and without that invariant a batch is unknown. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { shake } from "#explore"
import { type AvailableOptions, always, available, calls, client, defineSystem, Refused, serve } from "#kit"
import { scenarioOf } from "#run"
import { runScript, verdictOf } from "../helpers.ts"

const Door = RpcGroup.make(Rpc.make("open", { payload: { key: Schema.Boolean }, error: Refused }))
const locked = Effect.fail(new Refused({ reason: "locked" }))

const door = (options: AvailableOptions<RpcGroup.Rpcs<typeof Door>> = {}) =>
  defineSystem({
    name: "door",
    description: "A server accepts only calls with a key.",
    nodes: { server: serve(Door, { open: ({ key }) => (key ? Effect.void : locked) }) },
    calls: Door,
    client: client(Door, "server"),
    invariants: { available: available("Without faults, every call succeeds.", Door, options) },
  })

describe("available", () => {
  const verdict = (key: boolean, faults?: string, options?: Parameters<typeof door>[0]) =>
    verdictOf(
      runScript(door(options), { calls: [[500, { _tag: "open", key }]], ...(faults && { faults }) }),
      "available",
    )

  it("is violated by a call that fails without a fault, unless that call may fail", () => {
    expect(verdict(true)).toBe("holds")
    expect(verdict(false)).toBe("violated")
    expect(verdict(false, undefined, { mayFail: ({ call }) => !call.key })).toBe("unknown")
  })

  it("does not check a call that begins while the nodes start", () => {
    expect(verdict(false, undefined, { startup: "600 millis" })).toBe("unknown")
    expect(verdict(false, undefined, { startup: "400 millis" })).toBe("violated")
  })

  it("does not check a call that a fault overlaps", () => {
    expect(verdict(false, "crash:server@400+300", { recovery: 0 })).toBe("unknown")
    expect(verdict(false, "crash:server@500100us+10", { recovery: 0 })).toBe("unknown")
  })

  it("waits for the syncs and messages that a fault has delayed, and then checks calls again", () => {
    // A sync takes at most 20 ms on a healthy disk.
    expect(verdict(false, "slow:server=20x@100+100", { recovery: 0 })).toBe("unknown")
    expect(verdict(false, "slow:server=10x@100+100", { recovery: 0 })).toBe("violated")
    expect(verdict(false, "latency:c1->server=400ms@100+100", { recovery: 0 })).toBe("unknown")
    expect(verdict(false, "latency:c1->server=200ms@100+100", { recovery: 0 })).toBe("violated")
  })

  it("checks calls again once the system has had time to recover", () => {
    expect(verdict(false, "crash:server@100+100")).toBe("unknown")
    expect(verdict(false, "crash:server@100+100", { recovery: "400 millis" })).toBe("unknown")
    expect(verdict(false, "crash:server@100+100", { recovery: "200 millis" })).toBe("violated")
  })
})

it.each([{}, { every: "crash" } as const])("a batch in which no client call succeeds is not a pass: %o", (more) => {
  const wall = defineSystem({
    name: "wall",
    description: "A server rejects every call.",
    nodes: { server: serve(Door, { open: () => locked }) },
    calls: Door,
    client: client(Door, "server"),
    invariants: { vacuous: always("Clients make calls.", ({ on, check }) => on(calls(Door), () => check(true))) },
  })
  expect(shake(scenarioOf(wall), { seed: 1, runs: "every" in more ? 1000 : 5, ...more })).toMatchObject({
    verdict: "unknown",
    inconclusive: expect.stringContaining("no client call succeeded"),
  })
})
