/** Files, tables and requests that share a name stay apart, and a declaration that is only repeated still matches. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineScenario, defineSystem, Events, Refused, Storage, serve, simulate } from "snowglobe"
import { describe, expect, it } from "vitest"
import { type NodeServices, notify, requests, responses } from "#simulator/kit"
import { run } from "#simulator/run"
import { defectOf } from "./helpers.ts"

type NodeProgram = Effect.Effect<unknown, unknown, NodeServices>

/** Runs the nodes. The result returns the events of a stream, each as `node value`. */
const runNodes = (nodes: Readonly<Record<string, NodeProgram>>, options: { readonly check?: boolean } = {}) => {
  const system = defineSystem({ name: "names", description: "A test.", nodes, invariants: {} })
  const scenario = defineScenario({ system, script: { calls: [], calmAt: 1000, until: 5000 } })
  const result = run(scenario, scenario.script(1), options)
  expect(defectOf(result)).toBeUndefined()
  return (stream: Events.Events<unknown>) =>
    Events.collect(
      stream.map((value, { node }) => `${node} ${value}`),
      result,
    ).sort()
}

type AnySchema = Schema.Codec<unknown, unknown>

/** Declares `/state`. `write` opens it and stores a value. */
const fileOf = <Opened, Key, Value>(
  file: Parameters<typeof Events.stored<Key, Value>>[0] & Effect.Effect<Opened, never, unknown>,
  write: (opened: Opened, value: unknown) => Effect.Effect<void>,
) => ({
  write: (value: unknown) => Effect.flatMap(file, (opened) => write(opened, value)) as Effect.Effect<void>,
  values: Events.stored(file).map(({ value }): unknown => value),
})

const files = {
  table: (schema: AnySchema) =>
    fileOf(Storage.table("/state", schema, Schema.String), (rows, value) => rows.set("key", value)),
  journal: (schema: AnySchema) => fileOf(Storage.journal("/state", schema), (log, value) => log.append(value)),
  durable: (schema: AnySchema) =>
    fileOf(Storage.durable("/state", Schema.NullOr(schema), null), (cell, value) => cell.set(value)),
}

const memory = () => {
  const Rows = Storage.memory<string, unknown>("state")
  return {
    write: (value: unknown) => Effect.map(Rows, (rows) => void rows.set("key", value)),
    values: Events.memoryChanges(Rows).map(({ value }) => value),
  }
}

describe.each(Object.entries({ ...files, memory }))("the stream of a %s", (_, declare) => {
  it("omits the state of another role that has its name and its Schema", () => {
    const [orders, charges] = [declare(Schema.Int), declare(Schema.Int)]
    const eventsOf = runNodes({ shop: Effect.delay(orders.write(1), 10), bank: charges.write(2) })
    expect(eventsOf(charges.values)).toEqual(["bank 2"])
  })

  it("has the state of all nodes if it repeats their declarations", () => {
    const eventsOf = runNodes({ n1: declare(Schema.Int).write(1), n2: declare(Schema.Int).write(2) })
    expect(eventsOf(declare(Schema.Int).values)).toEqual(["n1 1", "n2 2"])
  })
})

describe.each(Object.entries(files))("the stream of a %s", (_, declare) => {
  it("omits values of another Schema if no node opens its file, and the files with its path differ", () => {
    const shop = Effect.delay(declare(Schema.String).write("order"), 10)
    const eventsOf = runNodes({ shop, bank: declare(Schema.Int).write(2) })
    expect([Schema.Int, Schema.Date].map((schema) => eventsOf(declare(schema).values))).toEqual([["bank 2"], []])
  })

  it("has the values that do not fit its Schema if the files with its path are alike", () => {
    const write = (value: number) => declare(Schema.Union([Schema.Int, Schema.String])).write(`${value} cents`)
    expect(runNodes({ n1: write(1), n2: write(2) })(declare(Schema.Int).values)).toEqual(["n1 1 cents", "n2 2 cents"])
  })

  it("warns if it ignores a file with its path and its Schema", () => {
    const own = declare(Schema.Struct({ cents: Schema.Int }))
    const warningsWith = (other: typeof own) => {
      const nodes = { primary: own.write({ cents: 1 }), backup: Effect.delay(other.write({ cents: 2 }), 10) }
      const rule = always("It stores.", ({ on, check }) => on(own.values, () => check(true)))
      const system = defineSystem({ name: "names", description: "A test.", nodes, invariants: { rule } })
      return simulate(system, { calls: [] }).warnings
    }
    const twin = declare(Schema.Struct({ cents: Schema.Int }))
    expect(warningsWith(twin)).toEqual([expect.stringContaining("Events.stored ignores /state on backup,")])
    expect([own, declare(Schema.Struct({ cents: Schema.Finite }))].flatMap(warningsWith)).toEqual([])
  })

  it("follows its file when the node opens it again with another declaration", () => {
    const [first, second] = [declare(Schema.Int), declare(Schema.Int)]
    const eventsOf = runNodes({ n1: Effect.andThen(Effect.scoped(first.write(1)), second.write(2)) })
    expect(eventsOf(first.values)).toContain("n1 2")
  })
})

it("the stream of a table in memory warns if it ignores a node that has only another table with its name", () => {
  const [own, twin] = [memory(), memory()]
  const warningsWith = (backup: Effect.Effect<unknown>) => {
    const nodes = { primary: own.write(1), backup: Effect.delay(backup, 10) }
    const rule = always("It stores.", ({ on, check }) => on(own.values, () => check(true)))
    const system = defineSystem({ name: "names", description: "A test.", nodes, invariants: { rule } })
    return simulate(system, { calls: [] }).warnings
  }
  expect(warningsWith(twin.write(2))).toEqual([expect.stringContaining("memoryChanges ignores state on backup,")])
  const both = Effect.andThen(own.write(2), twin.write(3))
  const unrelated = Effect.map(Storage.memory("other"), (rows) => rows.set("key", 2))
  expect([own.write(2), both, unrelated].flatMap(warningsWith)).toEqual([])
})

it("two tables in the memory of one node stay apart", () => {
  const tables = [Storage.memory<string, number>("state"), Storage.memory<string, number>("state")]
  const eventsOf = runNodes({
    n1: Effect.map(Effect.all(tables), (all) => all.map((rows, nth) => rows.set("key", nth))),
  })
  expect(tables.map((each) => eventsOf(Events.memoryChanges(each).map(({ value }) => `${value}`)))).toEqual([
    ["n1 0"],
    ["n1 1"],
  ])
})

describe.each([{}, { check: true }])("a request, with the options %j,", (options) => {
  const declare = () => RpcGroup.make(Rpc.make("put", { payload: { value: Schema.Int }, success: Schema.Int }))
  type Group = ReturnType<typeof declare>
  const [Gateway, Store] = [declare(), declare()]
  const returning = (group: Group, value: number) => serve(group, { put: () => Effect.succeed(value) })
  const put = (group: Group, to: string, value: number) => Effect.delay(client(group, to).put({ value }), 10)
  const received = (group: Group) => requests(group).map(({ request }) => request.value)
  const sent = (group: Group) => Events.sentRequests(group).map(({ request }) => request.value)
  const returned = (group: Group) => responses(group).map((each) => each.isOk && each.response)

  it("is not in the streams of another group that has its name and its Schema", () => {
    const user = Effect.all([
      put(Gateway, "gateway", 1),
      put(Store, "store", 2),
      notify(Gateway, "gateway").put({ value: 3 }),
    ])
    const eventsOf = runNodes({ gateway: returning(Gateway, 10), store: returning(Store, 20), user }, options)
    const streams = [sent(Store), received(Store), returned(Store), received(Store.merge(RpcGroup.make()))]
    expect(streams.map(eventsOf)).toEqual([["user 2"], ["store 2"], ["store 20"], ["store 2"]])
  })

  it("is in the streams of the request from which it is derived, but not of one that only shares its payload", () => {
    const payload = Schema.Struct({ value: Schema.Int })
    const make = () => Rpc.make("put", { payload, success: Schema.Int })
    const original = make()
    const requests = [original, original.setError(Refused), make()]
    const groups = requests.map((each) => RpcGroup.make(each) as unknown as Group)
    const servers = Object.fromEntries(groups.map((group, nth) => [`n${nth}`, returning(group, 0)]))
    const user = Effect.all(groups.map((group, nth) => put(group, `n${nth}`, nth)))
    const eventsOf = runNodes({ ...servers, user }, options)
    expect(groups.map(sent).map(eventsOf)).toEqual([["user 0", "user 1"], ["user 0", "user 1"], ["user 2"]])
  })

  it("reaches the handler of its own group on a node that serves both", () => {
    const server = Effect.race(returning(Gateway, 10), returning(Store, 20))
    const user = Effect.andThen(put(Gateway, "server", 1), put(Store, "server", 2))
    const eventsOf = runNodes({ server, user }, options)
    expect([returned(Gateway), returned(Store)].map(eventsOf)).toEqual([["server 10"], ["server 20"]])
  })

  it("is served and seen if the client, the server and the stream each repeat the declaration", () => {
    const eventsOf = runNodes({ store: returning(Store, 20), user: put(Gateway, "store", 1) }, options)
    for (const group of [Gateway, Store, declare()]) expect(eventsOf(returned(group))).toEqual(["store 20"])
  })

  it("is in the stream of another Schema only if its node serves that", () => {
    const Fenced = RpcGroup.make(Rpc.make("put", { payload: { token: Schema.Int }, success: Schema.Int }))
    const tokens = Events.sentRequests(Fenced).map(({ request }) => `${request.token}`)
    const user = put(Gateway, "server", 1)
    expect(runNodes({ server: returning(Gateway, 10), user }, options)(tokens)).toEqual([])
    const server = serve(Fenced, { put: () => Effect.succeed(0) })
    expect(runNodes({ server, user }, options)(tokens)).toEqual(["user undefined"])
  })
})

it("the changes of a table in memory are copies for display, as their type says", () => {
  const row = { tags: new Set([1]), sizes: new Map([["a", 2n]]), deep: { a: { b: { c: { d: 1 } } } } }
  const Rows = Storage.memory("rows", (each: typeof row) => each)
  const changes = Events.memoryChanges(Rows).map(({ value }) => {
    const expected: typeof value = { tags: [1], sizes: { a: "2" }, deep: { a: { b: { c: { d: null } } } } }
    expect(value).toEqual(expected)
    return "equal"
  })
  expect(runNodes({ n1: Effect.map(Rows, (rows) => rows.set("key", row)) })(changes)).toEqual(["n1 equal"])
})
