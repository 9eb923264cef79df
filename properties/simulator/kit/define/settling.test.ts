/** A run ends once the faults have stopped and the system has settled. It waits for servers that are still starting. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { executeBatchRun } from "#search"
import { always, client, defineSystem, durable, serve, starts } from "#simulator/kit"
import { Run, scenarioOf } from "#simulator/run"
import { runScript } from "../helpers.ts"

const Service = RpcGroup.make(Rpc.make("ping"))

/** A server that needs `restartMillis` after a crash before it serves again, and a prober that only sends requests. */
const probed = (restartMillis: number, onServerStart = () => {}) =>
  defineSystem({
    name: "probed",
    description: "A prober pings a server every 50 ms.",
    nodes: {
      server: Effect.gen(function* () {
        onServerStart()
        const boots = yield* durable("/boots", Schema.Int, 0)
        if ((yield* boots.update((n) => n + 1)) > 1) yield* Effect.sleep(restartMillis)
        return yield* serve(Service, { ping: () => Effect.void })
      }),
      prober: Effect.forever(Effect.delay(Effect.ignore(client(Service, "server").ping()), 50)),
    },
    calls: Service,
    client: client(Service, "server"),
    invariants: { starts: always("Nodes start.", ({ on, check }) => on(starts, () => check(true))) },
  })

const times = { calmAt: 2000, settles: 10_000 }

describe("a run with a send-only node", () => {
  it("ends when the faults stop, long before its horizon", () => {
    expect(runScript(probed(0), times)).toMatchObject({ outcome: "done", virtualMicros: 2_000_000 })
  })

  it("gives that node 1 s after a restart, because it might be a server that starts slowly", () => {
    const result = runScript(probed(0), { ...times, faults: "crash:prober@500+1300" })
    expect(result).toMatchObject({ outcome: "done", virtualMicros: 2_800_000 })
  })

  it("waits for a node that served before its crash and is still restarting", () => {
    const result = runScript(probed(4000), { ...times, faults: "crash:server@500+1000" })
    // The server boots at 1.5 s, writes to its disk and sleeps for 4 s. The run checks every 100 ms.
    expect(result).toMatchObject({ outcome: "done", virtualMicros: 5_600_000 })
  })
})

describe("a run that reaches its horizon without a violation", () => {
  it("is not executed a second time by a batch that has already started it", () => {
    let serverStarts = 0
    const system = probed(60_000, () => serverStarts++)
    const { input, outcome } = runScript(system, { ...times, faults: "crash:server@500+1000" })
    expect([outcome, serverStarts]).toEqual(["horizon", 2])

    serverStarts = 0
    const scenario = scenarioOf(system)
    const result = executeBatchRun(scenario, { input, begun: new Run(scenario, input) })
    expect([result.outcome, serverStarts]).toEqual(["horizon", 2])
  })
})
