/** The faults of systems with TCP connections: resets, and nodes that generated faults do not crash. */
import { connect, createServer, type Socket } from "node:net"
import { describe, expect, it } from "vitest"
import { Kind, outsidePromises } from "#simulator/kernel"
import { entryFormatter, formatFaults, run, scenarioOf, withFaults } from "#simulator/run"
import { oneNode } from "../../../demos/register.ts"
import { connectionsAt } from "../../../src/search/report/analysis/connections.ts"
import { endsServer, scenario, withText } from "./faults.fixtures.ts"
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

  it("names a crash of an exempt node, injected by hand, as a fault that is not tolerated", async () => {
    const { invariants } = await outsidePromises(() => run(scenario, withText("bounce:server@1s")))
    expect(invariants.find(({ name }) => name === "one-start")).toMatchObject({
      verdict: "violated",
      untolerated: [{ kind: "bounce" }],
    })
  })
})
