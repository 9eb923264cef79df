/** A value that contains itself is refused in one line that names the node, the message and the path of the cycle. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, holds, record, Storage, serve } from "snowglobe"
import { describe, expect, it } from "vitest"
import { cycleIn, Facts, Network } from "#simulator/world"
import { defectOf, runScript } from "../helpers.ts"

interface Tree {
  readonly children: readonly Tree[]
}
const Tree: Schema.Codec<Tree> = Schema.Struct({ children: Schema.Array(Schema.suspend(() => Tree)) })
const Flat = Schema.Struct({ children: Schema.Array(Schema.Struct({})) })

/** It has 2 cycles, so a search that is only limited in depth would take exponential time. */
const cyclic = { children: [] as Tree[] }
cyclic.children.push(cyclic, cyclic)
const path = "is cyclic: children.0 refers back to the whole value"

const Api = RpcGroup.make(Rpc.make("go", {}))
const Peer = RpcGroup.make(
  Rpc.make("flat", { payload: Flat }),
  Rpc.make("tree", { payload: { children: Schema.Array(Tree) } }),
  Rpc.make("get", { success: Flat }),
)
const peer = client(Peer, "peer")
const Seen = Schema.TaggedStruct("Seen", { tree: Flat })

// biome-ignore lint/suspicious/noExplicitAny: the cases need different services of a node
const systemThat = (act: () => Effect.Effect<unknown, unknown, any>) =>
  defineSystem({
    name: "cyclic",
    description: "A node passes on a cyclic value.",
    nodes: {
      server: serve(Api, { go: () => Effect.asVoid(Effect.orDie(Effect.scoped(act()))) }),
      peer: serve(Peer, { flat: () => Effect.void, tree: () => Effect.void, get: () => Effect.succeed(cyclic) }),
    },
    calls: Api,
    client: client(Api, "server"),
    invariants: {
      done: always("Calls end.", ({ on, check }) => on(Events.successes(Api), () => check(true, () => ""))),
    },
  })

describe("a cyclic value", () => {
  it.each([
    ["a request", () => peer.flat(cyclic), `server: Error: the payload of "flat" ${path}`],
    ["a request with a recursive Schema", () => peer.tree(cyclic), `server: Error: the payload of "tree" ${path}`],
    ["a response", () => peer.get(), `peer: Error: the response to "get" ${path}`],
    [
      "a fact",
      () => record(Seen, { tree: cyclic }),
      'server: Error: the fact "Seen" is cyclic: tree.children.0 refers back to tree',
    ],
    [
      "a journal",
      () => Effect.flatMap(Storage.journal("/log", Flat), (log) => log.append(cyclic)),
      `server: Error: what is written to /log ${path}`,
    ],
    [
      "durable state",
      () => Storage.durable("/state", Flat, cyclic),
      `server: Error: what is written to /state ${path}`,
    ],
    [
      "a message without a Schema",
      () => Effect.flatMap(Network, (network) => network.send("peer", { _tag: "Raw", tree: cyclic })),
      'server: Error: the message "Raw" to peer is cyclic: tree.children.0 refers back to tree',
    ],
    [
      "a fact without a Schema",
      () => Effect.map(Facts, (facts) => facts.record(cyclic)),
      `server: Error: a fact ${path}`,
    ],
  ] as const)("is refused in %s", (_, act, line) => {
    expect(defectOf(runScript(systemThat(act), { calls: [[1, { _tag: "go" }]] }))).toContain(line)
  })

  it("is refused under holds, which computes no digest", async () => {
    const system = systemThat(() => Effect.flatMap(Network, (network) => network.send("peer", cyclic)))
    await expect(async () => holds(system, { seed: 1, numRuns: 2 })).rejects.toThrow("a message to peer is cyclic")
  })

  it("is refused in a call of a client", () => {
    const system = defineSystem({
      name: "calling",
      description: "A client is given a cyclic call.",
      nodes: { peer: Effect.void },
      calls: Peer,
      client: peer,
      invariants: {},
    })
    expect(() => system.keep?.({ _tag: "flat", ...cyclic })).toThrow(
      'calling: the payload of "flat" is cyclic: children.0.children refers back to children',
    )
  })

  it("is not confused with a deep value or a shared object", () => {
    const leaf: Tree = { children: [] }
    const deep = Array.from({ length: 100 }).reduce<Tree>((tree) => ({ children: [leaf, tree] }), leaf)
    expect(cycleIn(deep)).toBeUndefined()
    expect(
      defectOf(
        runScript(
          systemThat(() => peer.tree(deep)),
          { calls: [[1, { _tag: "go" }]] },
        ),
      ),
    ).toBeUndefined()
  })
})
