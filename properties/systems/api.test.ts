/** The entry points `snowglobe/systems/NAME`: their docstrings describe the real systems, and their streams agree with what clients see. */

import { readFileSync } from "node:fs"
import { SchemaAST } from "effect"
import * as fc from "fast-check"
import { type CallOf, Events, faultSchedule, simulate } from "snowglobe"
import { ClusterCalls, cluster, savedPages } from "snowglobe/systems/cluster"
import { DynamoCalls, dynamo, storedSiblings } from "snowglobe/systems/dynamo"
import { GeoDnsCalls, geodns, healthChanges } from "snowglobe/systems/geodns"
import { appendedEvents, ProjectionCalls, projection, viewPositions } from "snowglobe/systems/projection"
import { deadLetters, deliveries, QueueCalls, queue, storedEffects } from "snowglobe/systems/queue"
import { acknowledgedWrites, elections, nodeLogs, ReplicationCalls, replication } from "snowglobe/systems/replication"
import { movedKeys, placementOf, RingCalls, ring, servedKeys } from "snowglobe/systems/ring"
import { describe, expect, it } from "vitest"
import { type AnySystem, resolveSetup } from "#simulator/run"
import { wrongInputs } from "../support/fixtures/wrong-inputs.ts"
import { runs } from "../support/thorough/scale.ts"
import { publicModules } from "../tools/docs/api.ts"

const exported = publicModules().flatMap(({ exports }) => exports)
const docstringOf = (wanted: string) =>
  exported.find(({ name }) => name.toLowerCase() === wanted)?.description ?? expect.unreachable()

const mayOmit = (ast: SchemaAST.AST) => SchemaAST.isOptional(ast) || ast.context?.constructorDefault !== undefined

describe.each([
  { system: cluster, group: ClusterCalls },
  { system: dynamo, group: DynamoCalls },
  { system: geodns, group: GeoDnsCalls },
  { system: projection, group: ProjectionCalls },
  { system: queue, group: QueueCalls },
  { system: replication, group: ReplicationCalls },
  { system: ring, group: RingCalls },
])("the docstrings of $system.name", ({ system, group }) => {
  it("name every node and client", () => {
    const { nodes, clients } = resolveSetup(simulate(system, { calls: [] }).scenario)
    for (const { id } of [...nodes, ...clients]) expect(docstringOf(system.name)).toContain(`\`${id}\``)
  })

  it("list exactly its calls and their fields, and mark the optional ones", () => {
    const [, ...rows] = docstringOf(`${system.name}calls`).matchAll(/^\| `(\S+)` \|(.*?)\|/gm)
    const actual = [...group.requests].map(([tag, { payloadSchema }]) => [
      tag,
      "fields" in payloadSchema
        ? Object.entries(payloadSchema.fields).map(([name, { ast }]) => (mayOmit(ast) ? `${name}?` : name))
        : [],
    ])
    expect(rows.map(([, tag, fields]) => [tag, fields?.match(/[\w?]+/g) ?? []])).toEqual(actual)
  })
})

const omitting = <Of extends AnySystem>(system: Of, call: CallOf<Of>, defaults: object) => ({
  system: system as AnySystem,
  call: call as { readonly _tag: string },
  defaults,
})

it.for([
  omitting(dynamo, { _tag: "put", key: "x" }, { via: 0 }),
  omitting(geodns, { _tag: "change", what: "cart", nth: 0 }, { slot: 0, undo: false }),
  omitting(projection, { _tag: "add", payment: 0, euros: 5 }, { product: 0, build: 2, currency: "EUR" }),
  omitting(projection, { _tag: "show", payment: 0 }, { view: 0 }),
  omitting(projection, { _tag: "rebuild" }, { view: 0 }),
  omitting(queue, { _tag: "publish" }, { poison: false, delay: 0 }),
  omitting(replication, { _tag: "read", key: 0 }, { replica: 0 }),
  omitting(ring, { _tag: "route", key: 0 }, { apart: true }),
])("$call._tag of $system.name has the defaults $defaults", ({ system, call, defaults }) => {
  const { input } = simulate(system, { calls: [{ at: 1000, client: 1, call }] })
  expect(input.operations[0]?.call).toEqual({ ...call, ...defaults })
})

it("an input that does not compile is also refused at run time", () => {
  for (const attempt of wrongInputs) expect(attempt, String(attempt)).toThrow(/wrong/)
})

/** Client 1 makes these calls 100 ms apart. */
const spaced = <const Call>(count: number, callOf: (nth: number) => Call) =>
  Array.from({ length: count }, (_, nth) => ({ at: 100 * (nth + 1), client: 1, call: callOf(nth) }))
const few = { numRuns: runs(4) }

describe("the streams", () => {
  it("of replication end with every acknowledged write in every log, in spite of snapshots", () =>
    fc.assert(
      fc.property(faultSchedule(replication, { kinds: ["crash", "wipe", "isolate"], until: 1000 }), (faults) => {
        const calls = spaced(10, () => ({ _tag: "write", key: 0 }) as const)
        const result = simulate(replication, { parameters: { snapshot: 4 }, calls, faults })
        const writes = Events.collect(acknowledgedWrites, result)
        const logs = new Map(Events.collect(nodeLogs, result).map(({ node, entries }) => [node, entries]))
        expect(writes).not.toEqual([])
        expect([...logs.values()]).toEqual(Array(3).fill(expect.arrayContaining(writes)))
        const epochs = Events.collect(elections, result).map(({ epoch }) => epoch)
        for (const { epoch } of writes) expect(epochs).toContain(epoch)
      }),
      few,
    ))

  it("of replication show an empty log as soon as its disk is lost", () => {
    const result = simulate(replication, { calls: [], faults: "wipe:n2@500+300" })
    expect(
      Events.collect(
        nodeLogs.filter((_, { time }) => time === 500),
        result,
      ),
    ).toEqual([{ node: "n2", entries: [] }])
  })

  it("of projection have each event once, and a view that ends at the last one", () =>
    fc.assert(
      fc.property(faultSchedule(projection, { kinds: ["crash", "wipe"], from: 200, until: 800 }), (faults) => {
        const result = simulate(projection, { calls: spaced(5, () => ({ _tag: "rename", user: 0 }) as const), faults })
        const log = Events.collect(appendedEvents, result)
        expect(log.map(({ position }) => position)).toEqual(log.map((_, nth) => nth + 1))
        expect(log[0]).toMatchObject({ request: "r1" })
        expect(Events.collect(viewPositions, result).at(-1)).toEqual({ view: "p1", position: log.length })
      }),
      few,
    ))

  it("of queue repeat no effect and no dead letter after a restart", () => {
    const calls = spaced(2, (nth) => ({ _tag: "publish", poison: nth === 1, delay: 0 }) as const)
    const result = simulate(queue, { calls, faults: "crash:db@4s+100,crash:b1@5s+100" })
    expect(Events.collect(storedEffects, result)).toEqual([{ id: "p1", group: "g1", body: "image p1" }])
    expect(Events.collect(deadLetters, result)).toEqual([{ id: "p2", group: "g1" }])
    expect(Events.collect(deliveries, result).map(({ attempt }) => attempt)).toEqual([1, 1, 2, 3, 4])
  })

  it.for(["", "crash:s2@900+50,crash:s1@1020+50"])(
    "of ring agree with the placement of keys, with the faults %j",
    (faults) => {
      const resize = { at: 1000, client: 2, call: { _tag: "resize", shards: 1 } } as const
      const result = simulate(ring, { calls: [...spaced(8, (key) => ({ _tag: "put", key }) as const), resize], faults })
      const { owner } = placementOf("ring", 3)
      const keys = Events.collect(Events.successes(RingCalls, "put"), result).map(({ response }) => response.key)
      const writes = Events.collect(servedKeys, result).filter(({ isWrite }) => isWrite)
      expect(writes.map(({ node }) => node)).toEqual(keys.map(owner))
      const moves = Events.collect(movedKeys, result).map(({ key, from, to }) => `${key} ${from} ${to}`)
      expect(moves).not.toEqual([])
      expect(new Set(moves)).toEqual(
        new Set(keys.filter((key) => owner(key) !== "s1").map((key) => `${key} ${owner(key)} s1`)),
      )
    },
  )

  it.for([
    ["never restarts", "", "down healthy"],
    ["restarts while the region returns", ",crash:nameserver1@115s+10s", "down healthy"],
    ["restarts while the region is down", ",crash:nameserver1@50s+1s", "down healthy down healthy"],
  ])("of geodns agree with where a client is sent, if a name server %s", ([, restart, expected]) => {
    const calls = [110_000, 400_000].map((at) => ({ at, client: 3, call: { _tag: "visit" } as const }))
    const result = simulate(geodns, {
      parameters: { clients: 3, users: 0 },
      calls,
      faults: `crash:eu-west@0+120s${restart}`,
    })
    const changes = healthChanges.filter(({ nameServer }) => nameServer === "nameserver1").map(({ status }) => status)
    expect(Events.collect(changes, result).join(" ")).toBe(expected)
    const visits = Events.successes(GeoDnsCalls, "visit").map(({ response }) => response.region)
    expect(Events.collect(Events.merge(changes, visits), result).slice(-4)).toEqual([
      "down",
      "us-east",
      "healthy",
      "eu-west",
    ])
  })

  it("of dynamo end with the values that a client reads, on every owner", () =>
    fc.assert(
      fc.property(
        faultSchedule(dynamo, { kinds: ["crash"], targets: ["n1", "n2", "n3"], from: 150, until: 800 }),
        (faults) => {
          const get = { at: 9000, client: 1, call: { _tag: "get", key: "x", via: 0 } } as const
          const calls = [...spaced(3, (via) => ({ _tag: "put", key: "x", via }) as const), get]
          const result = simulate(dynamo, { parameters: { nodes: 3 }, calls, faults })
          const [read] = Events.collect(Events.successes(DynamoCalls, "get"), result)
          const rows = new Map(Events.collect(storedSiblings, result).map(({ node, values }) => [node, values]))
          expect([...rows.values()]).toEqual(Array(3).fill(read?.response))
        },
      ),
      few,
    ))

  it.for(["crash", "wipe"])("of cluster end with the page that a customer reads, after a %s of its view", (kind) => {
    const look = { at: 9000, client: 1, call: { _tag: "look" } } as const
    const result = simulate(cluster, {
      calls: [...spaced(3, () => ({ _tag: "order" }) as const), look],
      faults: `${kind}:p1@4s+100`,
    })
    const [read] = Events.collect(Events.successes(ClusterCalls, "look"), result)
    const afterRestart = Events.collect(
      savedPages.filter((_, { time }) => time > 4000),
      result,
    )
    expect(afterRestart.at(-1)).toEqual({ view: "p1", customer: "c1", count: 3, orders: read?.response.orders })
  })

  it("of cluster do not go back to an older page when a view restarts", () => {
    const result = simulate(cluster, { calls: spaced(2, () => ({ _tag: "order" }) as const), faults: "bounce:p1@4s" })
    const counts = savedPages.filter(({ view }) => view === "p1").map(({ count }) => count)
    expect(Events.collect(counts, result)).toEqual([1, 2, 2])
  })

  it("are all compared in this file", () => {
    const text = readFileSync(import.meta.filename, "utf8")
    const names = exported
      .filter(({ origin, signature }) => origin.includes("src/systems/") && signature?.includes(": Events<"))
      .map(({ name }) => name)
    expect(names).not.toEqual([])
    expect(names.filter((name) => !text.includes(name))).toEqual([])
  })
})
