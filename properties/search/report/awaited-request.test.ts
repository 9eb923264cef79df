/** The diagram of a call that never returns shows the request that the call waits for, among any number of heartbeats. */
import { Effect, Schedule, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { formatReport, reportOf } from "#search/report"
import { available, client, defineSystem, record, serve } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import { findingOf } from "./findings.ts"

const Calls = RpcGroup.make(Rpc.make("job"))
const file = { name: Schema.String }
const Locks = RpcGroup.make(Rpc.make("ping"), Rpc.make("open", { payload: file }), Rpc.make("lock"))
const Opened = Schema.TaggedStruct("Opened", file)

const system = defineSystem({
  name: "locks",
  description: "A server answers heartbeats, and never grants a lock.",
  nodes: {
    server: serve(Locks, { ping: () => Effect.void, open: (file) => record(Opened, file), lock: () => Effect.never }),
  },
  calls: Calls,
  client: (_node) => {
    const server = client(Locks, "server", { timeout: 2000 })
    const patiently = Effect.retry(Schedule.spaced(50))
    const heartbeats = Effect.repeat(Effect.ignore(server.ping()), Schedule.spaced(100))
    // These requests fill the diagram.
    const openFiles = Effect.forEach([..."abcdefgh"], (name) => patiently(server.open({ name })))
    return { job: () => Effect.asVoid(Effect.race(Effect.andThen(openFiles, patiently(server.lock())), heartbeats)) }
  },
  invariants: { available: available("Every job ends.", Calls) },
})

it.for(["cut:server->c1@250+200", "isolate:server@250+200", "bounce:server@900"])(
  "shows the request with the faults %s",
  (faults) => {
    const calls = [{ at: 300, client: 1, call: { _tag: "job" } }] as const
    const scenario = defineScenario({ system, script: { calls, faults, calmAt: 2000, until: 40_000 } })
    const report = formatReport(reportOf(findingOf(run(scenario, scenario.script(1)))), { version: "0" }).join("\n")
    expect(report).toMatch(/◀─+ lock ─/)
  },
)
