/** The options of real servers that concern the simulated network and the generated faults. */
import { once } from "node:events"
import { connect } from "node:net"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { postgres } from "#platform/postgres"
import { redis } from "#platform/redis"
import { Kind } from "#simulator/kernel"
import { defineScenario, drawValues } from "#simulator/run"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { hasRedis, sleep } from "../../support/fixtures/redis/conversation.ts"
import { simulate } from "../postgres/runs.ts"

const hasPostgres = findPostgres() !== undefined

/** A program opens an idle connection to each port of a host. `ports` receives those that accept it. */
const connecting = (db: ReturnType<typeof postgres | typeof redis>, host = "db") => {
  const ports = new Set<number>()
  const app = async () => {
    await sleep(500)
    for (const port of [5432, 6379, 7000])
      await once(connect(port, host), "connect").then(
        () => ports.add(port),
        () => {},
      )
  }
  const system = defineNodeSystem({ name: "idle", description: "A test.", nodes: { db, app }, invariants: () => ({}) })
  return { ports, scenario: defineScenario({ system, script: { calls: [], calmAt: 12_000, until: 13_000 } }) }
}

describe.each([
  ["postgres", postgres, hasPostgres],
  ["redis", redis, hasRedis],
] as const)("%s", (_, server, isInstalled) => {
  it.skipIf(!isInstalled)("listens only on its `port`, under the names in `hosts`", async () => {
    const { scenario, ports } = connecting(server({ port: 7000, hosts: ["db.example.com"] }), "db.example.com")
    await simulate(scenario)
    expect([...ports]).toEqual([7000])
  })

  it.skipIf(!isInstalled).each([true, false])("is crashed by random faults only with `crashes` (%s)", (crashes) => {
    const inputs = drawValues(connecting(server({ crashes })).scenario.inputs, { seed: 1, numRuns: 30 })
    const faults = inputs.flatMap((input) => input.faults)
    expect(faults.some(({ kind, target }) => kind === "crash" && target === "db")).toBe(crashes)
  })
})

it.skipIf(!hasPostgres)("postgres probes an idle connection as often as `keepAliveMillis` says", async () => {
  const messagesWith = async (keepAliveMillis: number) => {
    const { trace } = await simulate(connecting(postgres({ keepAliveMillis })).scenario)
    return [...trace].filter(({ kind, node, at }) => kind === Kind.send && node === 0 && at > 1_000_000).length
  }
  expect([await messagesWith(1000), await messagesWith(60_000)]).toEqual([11, 0])
})
