/** A system that serves no client must not pass: `available` reports it, and without that invariant a batch is unknown. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import {
  type AvailableOptions,
  always,
  available,
  calls,
  client,
  type DuringFaults,
  defineSystem,
  type Health,
  Refused,
  serve,
} from "#simulator/kit"
import { formatFaults, scenarioOf } from "#simulator/run"
import { lastingFaults, lastingKinds } from "../../../support/lasting-faults.ts"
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
  expect(shake(scenarioOf(wall), { seed: 1, numRuns: "every" in more ? 1000 : 5, ...more })).toMatchObject({
    verdict: "unknown",
    inconclusive: expect.stringContaining("no client call succeeded"),
  })
})

describe("available during faults", () => {
  const servers = ["server1", "server2", "server3"]
  /** The servers are in the regions east, west and north. The client is in the east, and knows only the servers in `known`. */
  const doors = (known: readonly string[], promise: Partial<DuringFaults<unknown>> = {}) =>
    defineSystem({
      name: "doors",
      description: "Any of 3 servers accepts a call.",
      nodes: { server: { count: 3, program: serve(Door, { open: () => Effect.void }) } },
      calls: Door,
      client: client(Door, known),
      invariants: {
        available: available("A call needs any server.", Door, {
          duringFaults: () => ({
            settle: 300,
            within: 1000,
            needs: ({ client }, { nodes, connected }) => nodes("server").some((node) => connected(client, node)),
            ...promise,
          }),
        }),
      },
    })
  const verdict = (faults: string, ...system: Parameters<typeof doors>) =>
    verdictOf(runScript(doors(...system), { calls: [[500, { _tag: "open", key: true }]], faults }), "available")

  it.each([
    "crash:server1",
    "pause:server1",
    "isolate:server1",
    "partition:c1|server1",
    "cut:server1->c1",
    "power:east",
  ])("requires a failover in time under %s", (fault) => {
    expect(verdict(`${fault}@100+2s`, servers)).toBe("holds")
    expect(verdict(`${fault}@100+2s`, ["server1"])).toBe("violated")
    expect(verdict(`${fault}@100+2s`, servers, { within: 100 })).toBe("violated")
  })

  it.each([
    ["the faults have not settled", "crash:server1@300+2s"],
    ["the faults change during the call", "crash:server1@100+2s,crash:server2@600+1s"],
    ["the other regions are unreachable", "crash:server1@100+2s,sever:east@100+2s"],
    ["the other links lose messages", "crash:server1@100+2s,loss:*->c1=1%@100+2s"],
  ])("requires nothing if %s", (_, faults) => expect(verdict(faults, ["server1"])).toBe("unknown"))

  it.each(lastingKinds)("counts %s as an outage exactly if a call to its target gets no response", (kind) => {
    const targets = { link: ["c1->server2"], node: ["server2"], groups: ["c1|server2"], region: ["west"] }
    const seen = new Set<boolean>()
    const needs = (_: unknown, { isCut }: Health) => seen.add(isCut("c1", "server2")).size > 0
    const faults = formatFaults(lastingFaults(kind, targets, 100_000).map((fault) => ({ ...fault, for: 2_000_000 })))
    const hasFailed = verdict(faults, ["server2"], { needs }) === "violated"
    expect([...seen]).toEqual([hasFailed])
  })

  it("requires the work of an earlier call once the faults have settled", () => {
    const dueAt = (more = {}) => {
      const system = doors(servers, { work: { within: 450, missing: () => "the door is closed", ...more } })
      const steady = Array.from({ length: 20 }, (_, nth) => [500 + 100 * nth, { _tag: "open", key: true }] as const)
      return runScript(system, { calls: steady, faults: "crash:server2@600", calmAt: 3000 }).invariants[0]?.violation
        ?.at
    }
    expect(dueAt()).toBe(1_400_000)
    expect(dueAt({ backlog: calls(Door).map((_, { time }) => (time === 1000 ? 200 : 0)) })).toBe(1_600_000)
    expect(dueAt({ backlog: calls(Door).map(() => Number.POSITIVE_INFINITY) })).toBeUndefined()
  })

  it("adds the rest of the work that began before the response to the deadline", () =>
    fc.assert(
      fc.property(fc.nat(8), (tenths) => {
        const backlog = calls(Door).map((_, { time }) => (time === 1000 ? 100 * tenths : 0))
        const system = doors(servers, { work: { within: 450, backlog, missing: () => "the door is closed" } })
        const steady = Array.from({ length: 20 }, (_, nth) => [1000 + 100 * nth, { _tag: "open", key: true }] as const)
        const { violation } = runScript(system, { calls: steady, calmAt: 3000 }).invariants[0] ?? {}
        expect(violation?.at).toBe(1000 * (1500 + 100 * tenths))
      }),
      { numRuns: 10, examples: [[8]] },
    ))

  it("finds a leader exactly if 2 servers reach each other, and each such server reaches the client", async () => {
    const ends = [...servers, "c1"]
    const links = ends.flatMap((from) => ends.filter((to) => to !== from).map((to) => `${from}->${to}`))
    await fc.assert(
      fc.property(fc.subarray(links, { minLength: 1, maxLength: 5 }), (cuts) => {
        const talk = (a: string, b: string) => a !== b && !cuts.includes(`${a}->${b}`) && !cuts.includes(`${b}->${a}`)
        const leaders = servers.filter((one) => servers.some((other) => talk(one, other)))
        const needs = (_: unknown, { reachesLeader }: Health) => reachesLeader(servers, "c1")
        const isChecked = verdict(cuts.map((link) => `cut:${link}@100+2s`).join(), servers, { needs }) === "holds"
        expect(isChecked).toBe(leaders.length > 0 && leaders.every((leader) => talk(leader, "c1")))
      }),
      { numRuns: 40 },
    )
  })

  it("gets runs whose fault outlasts the time to settle", () => {
    const search = (known: readonly string[]) =>
      shake(scenarioOf(doors(known, { settle: "1 minute" })), { seed: 1, numRuns: 40 }).verdict
    expect([search(servers), search(["server1"])]).toEqual(["holds", "violated"])
  })

  it("refuses a bound that is not finite", () => {
    expect(() => verdict("crash:server1@100+2s", servers, { settle: Number.NaN })).toThrow(
      "duringFaults.settle must be",
    )
  })
})
