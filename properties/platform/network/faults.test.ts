/** The faults of systems with TCP connections: resets, and nodes that generated faults do not crash. */
import { connect, createServer, type Socket } from "node:net"
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { inputOfBatch, inputOfRun, shrink, sizeOfBatch, targetedRun } from "#search"
import { Kind, outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { entryFormatter, formatFaults, type Input, run, scenarioOf, withFaults } from "#simulator/run"
import { oneNode } from "../../../demos/register.ts"
import { connectionsAt } from "../../../src/search/report/analysis/connections.ts"
import { scheduleOf } from "../../../src/search/schedule.ts"
import { simulate, sleep } from "./simulate.ts"

describe("a reset", () => {
  /** Returns the errors of both sides, with their times in whole seconds. `onAccept` runs on the server's socket. */
  const errorsUnder = async (faults: string, onAccept: (socket: Socket) => void = () => {}) => {
    const errors: string[] = []
    const watch = (side: string, socket: Socket) =>
      socket.on("error", ({ message }) => errors.push(`${side}: ${message} at ${Math.floor(performance.now() / 1000)}`))
    const server = () => createServer({ allowHalfOpen: true }, (socket) => onAccept(watch("server", socket))).listen(7)
    const result = await simulate({ server }, () => watch("client", connect(7, "server")) && sleep(9000), faults)
    return { ...result, errors: errors.sort() }
  }

  it.each(["c1->server", "server->c1", "*->*"])("ends both sides of a connection: %s", async (link) => {
    const result = await errorsUnder(`reset:${link}@1s`)
    expect(result.errors).toEqual(["client: read ECONNRESET at 1", "server: read ECONNRESET at 1"])
    expect(result.faultsFired).toEqual({ reset: 1 })
    expect([...result.trace].filter(({ kind }) => kind === Kind.reset).map(entryFormatter(result))).toEqual([
      "loses its connection to c1",
      "loses its connection to server",
    ])
  })

  it.each<[string, (socket: Socket) => void, readonly string[]]>([
    ["stays idle", () => {}, []],
    ["writes", (socket) => setTimeout(() => socket.write("x"), 3000), ["server: read ECONNRESET at 3"]],
    ["closes", (socket) => setTimeout(() => socket.end(), 3000), ["server: read ECONNRESET at 3"]],
    ["probes", (socket) => socket.setKeepAlive(true, 3000), ["server: read ECONNRESET at 3"]],
  ])("on one side leaves the other half-open: it %s", async (_, onAccept, ofServer) => {
    const { errors } = await errorsUnder("reset:c1->server=one-sided@1s", onAccept)
    expect(errors).toEqual(["client: read ECONNRESET at 1", ...ofServer])
  })

  it("fails the read of a socket whose write is blocked, as on Linux", async () => {
    const { errors } = await errorsUnder("reset:c1->server@1s", (socket) => socket.write(Buffer.alloc(2 ** 20)))
    expect(errors).toContain("server: read ECONNRESET at 1")
  })

  it("reaches a paused process when it resumes", async () => {
    const { errors } = await errorsUnder("pause:server@500ms+2s,reset:c1->server@1s")
    expect(errors).toEqual(["client: read ECONNRESET at 1", "server: read ECONNRESET at 2"])
  })

  it("has no effect on other links, or on later connections", async () => {
    const { errors, faultsFired } = await errorsUnder("reset:c2->server@1s,reset:*->*@50ms")
    expect([errors, faultsFired]).toEqual([[], {}])
  })

  it("is refused in a system without TCP", () => {
    const scenario = scenarioOf(oneNode)
    expect(withFaults(scenario, scenario.script(1), "reset:c1->*@1s")).toMatchObject({
      failure: expect.stringContaining("no TCP connections"),
    })
  })
})

describe("a connection that times out", () => {
  it.each([
    ["client", ["c1", undefined]],
    ["server", [undefined, "server"]],
  ])("at the %s has ended there for a report", async (side, enders) => {
    const probe = (own: string, socket: Socket) => socket.on("error", () => {}).setKeepAlive(own === side, 1000)
    const server = () => createServer((socket) => probe("server", socket)).listen(7)
    const client = () => probe("client", connect(7, "server")) && sleep(20_000)
    const { trace, world } = await simulate({ server }, client, "isolate:server@500ms+15s")
    const [connection] = connectionsAt(trace, trace.length - 1)
    expect([0, 1].map((nth) => world.nodes[connection?.ends[nth]?.node ?? -1]?.id)).toEqual(enders)
  })
})

describe("a search", () => {
  /** An echo server that must not crash, and a client that reconnects after an error. */
  const scenario = scenarioOf(
    defineNodeSystem({
      name: "sessions",
      description: "A test.",
      clients: 1,
      nodes: {
        server: {
          crashes: false,
          program: ({ record }) => {
            record("start")
            createServer((socket) => socket.on("error", () => record("error")).pipe(socket)).listen(7)
          },
        },
        other: () => {},
      },
      calls: { ping: fc.constant(null) },
      client: () => {
        let socket: Socket | undefined
        return {
          ping: () => {
            if (socket?.destroyed !== false) socket = connect(7, "server").on("error", () => {})
            socket.resume().write("ping")
          },
        }
      },
      invariants: ({ facts }) => ({
        "no-error": always("No connection fails.", ({ on, check }) =>
          on(facts("error"), () => check(false, () => "failed")),
        ),
        "one-start": always("The server starts once.", ({ on, check }) => {
          let starts = 0
          on(facts("start"), () => check(++starts === 1, () => "restarted"))
        }),
      }),
    }),
  )
  const withText = (text: string): Input => Result.getOrThrow(withFaults(scenario, scenario.script(1), text))

  /** The rule: no generated fault ends the server's process. A rolling restart may be generated if it covers only other nodes. */
  const endsServer = /(crash|bounce|kill|stop|wipe):server|upgrade:[^@]*(\*|server)|power:east/

  it.each([
    "crash:server@1s+1s",
    "bounce:server@1s",
    "kill:server@1s+1s",
    "stop:server@1s+1s",
    "wipe:server@1s+1s",
    "power:east@1s+1s",
    "upgrade:*@1s+1s",
    "upgrade:other+server@1s+1s",
    "upgrade:other@1s+1s,pause:server@1s+1s",
    "crash:other@1s+1s,reset:c1->server@1s",
  ])("is checked by a rule that matches %s only if the server restarts", async (faults) => {
    const { invariants } = await outsidePromises(() => run(scenario, withText(faults), { only: "one-start" }))
    expect(endsServer.test(formatFaults(withText(faults).faults))).toBe(invariants[0]?.verdict === "violated")
  })

  it("generates resets in both modes, and ends only the nodes that may crash", { tags: "slow" }, async () => {
    const random = Array.from({ length: 60 }, (_, nth) => inputOfRun(scenario, 1, nth + 1))
    const cycle = scheduleOf(scenario)
    const [batch = [], ...exhaustive] = await outsidePromises(() =>
      [{}, ...(["crash", "blackout", "burst"] as const).map((every) => ({ every }))].map((more) => {
        const options = { seed: 1, ...more }
        const length = "every" in more ? Math.min(24, sizeOfBatch(scenario, options) ?? 24) : cycle.length
        return Array.from({ length }, (_, nth) => inputOfBatch(scenario, options, nth))
      }),
    )
    const faultsOf = (inputs: readonly Input[]) => formatFaults(inputs.flatMap(({ faults }) => faults))
    // Most strategies aim at busy nodes, so one cycle may well have no crash of the idle one.
    const outages = await outsidePromises(() =>
      Array.from({ length: 20 }, (_, nth) => targetedRun(scenario, (input) => input, 1, nth, "outage").input),
    )
    const targeted = [...batch.filter((_, nth) => nth > 0 && cycle[nth - 1] !== "random"), ...outages]
    for (const inputs of [random, targeted]) expect(faultsOf(inputs)).toMatch(/reset:[^=,]*@.*one-sided@/)
    for (const inputs of [random, targeted, ...exhaustive]) {
      expect(faultsOf(inputs)).toMatch(/(crash|bounce):other/)
      expect(faultsOf(inputs)).not.toMatch(endsServer)
    }
    expect(faultsOf(targeted)).toMatch(/upgrade:other@/)
  })

  it("names a crash of an exempt node, injected by hand, as a fault that is not tolerated", async () => {
    const { invariants } = await outsidePromises(() => run(scenario, withText("bounce:server@1s")))
    expect(invariants.find(({ name }) => name === "one-start")).toMatchObject({
      verdict: "violated",
      untolerated: [{ kind: "bounce" }],
    })
  })

  it("shrinks a reset to one link, and keeps its kind", { tags: "slow" }, async () => {
    const { input } = await outsidePromises(() => shrink(scenario, withText("reset:*->*=one-sided@1s"), "no-error"))
    expect(formatFaults(input.faults)).toMatch(/^reset:(c1->server|server->c1)@\w+$/)
  })
})
