/** The entry points `snowglobe/systems/NAME`: their docstrings describe the real systems, and their streams agree with what clients see. */
import * as fc from "fast-check"
import { Events, faultSchedule, simulate } from "snowglobe"
import { ClusterCalls, cluster } from "snowglobe/systems/cluster"
import { DynamoCalls, dynamo } from "snowglobe/systems/dynamo"
import { GeoDnsCalls, geodns, healthChanges } from "snowglobe/systems/geodns"
import { appendedEvents, ProjectionCalls, projection, viewPositions } from "snowglobe/systems/projection"
import { deadLetters, deliveries, QueueCalls, queue, storedEffects } from "snowglobe/systems/queue"
import { acknowledgedWrites, elections, nodeLogs, ReplicationCalls, replication } from "snowglobe/systems/replication"
import { movedKeys, placementOf, RingCalls, ring, servedKeys } from "snowglobe/systems/ring"
import { describe, expect, it } from "vitest"
import { resolveSetup } from "#simulator/run"
import { wrongInputs } from "../support/fixtures/wrong-inputs.ts"
import { runs } from "../support/thorough/scale.ts"
import { publicModules } from "../tools/docs/api.ts"

const exported = publicModules().flatMap(({ exports }) => exports)
const docstringOf = (wanted: string) =>
  exported.find(({ name }) => name.toLowerCase() === wanted)?.description ?? expect.unreachable()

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

  it("list exactly its calls and their fields", () => {
    const [, ...rows] = docstringOf(`${system.name}calls`).matchAll(/^\| `(\S+)` \|(.*?)\|/gm)
    const actual = [...group.requests].map(([tag, { payloadSchema }]) => [
      tag,
      "fields" in payloadSchema ? Object.keys(payloadSchema.fields) : [],
    ])
    expect(rows.map(([, tag, fields]) => [tag, fields?.match(/\w+/g) ?? []])).toEqual(actual)
  })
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

  it("of ring agree with the placement of keys", () => {
    const resize = { at: 1000, client: 2, call: { _tag: "resize", shards: 1 } } as const
    const result = simulate(ring, { calls: [...spaced(8, (key) => ({ _tag: "put", key }) as const), resize] })
    const { owner } = placementOf("ring", 3)
    const keys = Events.collect(Events.successes(RingCalls, "put"), result).map(({ response }) => response.key)
    const writes = Events.collect(servedKeys, result).filter(({ isWrite }) => isWrite)
    expect(writes.map(({ node }) => node)).toEqual(keys.map(owner))
    const moves = Events.collect(movedKeys, result).map(({ key, from, to }) => `${key} ${from} ${to}`)
    expect(moves).not.toEqual([])
    expect(new Set(moves)).toEqual(
      new Set(keys.filter((key) => owner(key) !== "s1").map((key) => `${key} ${owner(key)} s1`)),
    )
  })

  it("of geodns show a region that is down", () => {
    const result = simulate(geodns, { parameters: { users: 0 }, calls: [], faults: "crash:eu-west@0+45s" })
    expect(Events.collect(healthChanges, result)).toContainEqual({
      nameServer: "nameserver1",
      region: "eu-west",
      status: "down",
    })
  })
})
