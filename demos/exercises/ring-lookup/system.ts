/** The system that checks a ring: a registry lists the servers, and 2 routers poll it and build their own rings. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import {
  always,
  client,
  defineScenario,
  defineSystem,
  Events,
  eventually,
  facts,
  record,
  Storage,
  serve,
  View,
} from "snowglobe"
import { defineExercise } from "snowglobe/exercises"
import type { Hash, Lookup } from "./exercise.ts"

type CreateRing = (servers: readonly string[], hash: Hash) => Lookup

const server = Schema.Literals(["A", "B", "C", "D", "E", "F"])
const Names = Schema.Array(Schema.String)
const Changes = RpcGroup.make(Rpc.make("join", { payload: { server } }), Rpc.make("leave", { payload: { server } }))
const Registry = Changes.add(Rpc.make("list", { success: Names }))

const firstServers = ["A", "B"]
const Servers = Storage.durable("/servers", Names, firstServers)
/** A key, by its index, whose owner differs from that of the next point on the ring. */
const Stray = Schema.Struct({ key: Schema.Int, point: Schema.String, pointOwner: Schema.String })
/** A router's results for all keys. An owner that is not one of the servers is "?". */
const Built = Schema.TaggedStruct("Built", { servers: Names, owners: Schema.String, stray: Schema.optionalKey(Stray) })
type Ring = typeof Built.Type & { readonly at: Events.EventOrigin }

/** The hash of the last key is so high that its lookup has to wrap around the ring. */
const keys = [...Array.from({ length: 599 }, (_, index) => `user${index}`), "user456799"]
const isKey = new Set(keys)
const show = (servers: readonly string[]) => `[${servers.join(" ")}]`
const areSame = (a: readonly string[], b: readonly string[]) =>
  a.length === b.length && a.every((each) => b.includes(each))

/** FNV-1a, followed by the finalizer of MurmurHash3, which spreads similar texts over the whole range. */
const hash: Hash = (text) => {
  let bits = 0x811c9dc5
  for (let index = 0; index < text.length; index++) bits = Math.imul(bits ^ text.charCodeAt(index), 0x01000193)
  bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b)
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35)
  return (bits ^ (bits >>> 16)) >>> 0
}

/** The keys that are compared with their next points: the one that wraps around, and a sample of the others. */
const sampledKeys = [keys.length - 1, ...Array(20).keys()]

/** The points are the texts that the ring has hashed. The lookup of such a text lands on that very point, and so shows its server. */
const findStray = (lookup: Lookup, hashed: ReadonlyMap<string, number>): typeof Stray.Type | undefined => {
  const points = [...hashed].filter(([text]) => !isKey.has(text)).toSorted(([, a], [, b]) => a - b)
  for (const key of sampledKeys) {
    const text = keys[key] ?? ""
    const position = hash(text)
    const [point] = points.find(([, at]) => at >= position) ?? points[0] ?? []
    if (point !== undefined && lookup(point) !== lookup(text)) return { key, point, pointOwner: String(lookup(point)) }
  }
  return undefined
}

const registry = serve(
  Registry,
  Effect.map(Servers, (servers) => {
    const change = (next: readonly string[]) =>
      next.length < 2 || next.length > 4 || areSame(next, servers.value) ? Effect.void : servers.set(next.toSorted())
    return {
      join: ({ server }) => change([...new Set([...servers.value, server])]),
      leave: ({ server }) => change(servers.value.filter((each) => each !== server)),
      list: () => Effect.sync(() => servers.value),
    }
  }),
  { concurrency: 1 },
)

const router = (createRing: CreateRing) =>
  Effect.gen(function* () {
    const { list } = client(Registry, "registry")
    let servers: readonly string[] = []
    const refresh = Effect.gen(function* () {
      const listed = yield* list()
      if (areSame(listed, servers)) return
      // New servers go to the front, so the order depends on which changes this router has seen since it started.
      servers = [
        ...listed.filter((each) => !servers.includes(each)),
        ...servers.filter((each) => listed.includes(each)),
      ]
      const hashed = new Map<string, number>()
      const lookup = createRing([...servers], (text) => {
        const position = hash(text)
        hashed.set(text, position)
        return position
      })
      const owners = keys.map((key) => lookup(key)).map((owner) => (servers.includes(owner) ? owner : "?"))
      const stray = findStray(lookup, hashed)
      yield* record(Built, { servers, owners: owners.join(""), ...(stray && { stray }) })
    })
    return yield* Effect.forever(Effect.andThen(Effect.ignore(refresh), Effect.sleep("200 millis")))
  })

const rings = facts(Built)
const place = (text = "") => `${text} (at ${((100 * hash(text)) / 2 ** 32).toFixed(4)} % of the hash range)`
const locate = (key: number) => place(keys[key])
const stepOf = ({ at, servers, owners }: Ring, key: number) =>
  [at, `${at.node} builds a ring for ${show(servers)}, in which ${keys[key]} belongs to ${owners[key]}`] as const

const hasOwner = always("Every key belongs to one of the servers.", ({ on, check }) =>
  on(rings, ({ servers, owners }) =>
    check(
      !owners.includes("?"),
      () => `the lookup of ${locate(owners.indexOf("?"))} returned none of the servers ${show(servers)}`,
    ),
  ),
)

const balanced = always("No server owns more than 1.5× its fair share of the keys.", ({ on, check }) =>
  on(rings, ({ servers, owners }) => {
    const fairShare = keys.length / servers.length
    for (const server of servers) {
      const owned = owners.split(server).length - 1
      check(
        owned <= 1.5 * fairShare,
        () =>
          `${server} owns ${owned} of ${keys.length} keys in the ring for ${show(servers)}, but its fair share is ${fairShare}`,
      )
    }
  }),
)

const nextPoint = always("A key belongs to the server of the first point at or after its hash.", ({ on, check }) =>
  on(rings, ({ servers, owners, stray }) => {
    const { key = 0, point, pointOwner } = stray ?? {}
    check(
      stray === undefined,
      () =>
        `in the ring for ${show(servers)}, ${locate(key)} belongs to ${owners[key]}. The next point around the ring is ${place(point)}, and a key with exactly that hash belongs to ${pointOwner}`,
    )
  }),
)

/** Compares each ring with the earlier ones that `isCompared` selects. A key must keep its owner if both owners are in both rings. */
const keysStay = (description: string, isCompared: (before: Ring, after: Ring) => boolean) =>
  always(description, ({ on, check }) => {
    const earlier: Ring[] = []
    on(rings, (built, at) => {
      const after = { ...built, at }
      for (const before of earlier.filter((ring) => isCompared(ring, after))) {
        const common = before.servers.filter((server) => after.servers.includes(server))
        const moved = [...keys.keys()].filter((key) => {
          const [from = "", to = ""] = [before.owners[key], after.owners[key]]
          return from !== to && common.includes(from) && common.includes(to)
        })
        const [key = 0] = moved
        check(moved.length === 0, () => ({
          because: `${moved.length} of ${keys.length} keys changed their owner, although both owners are in both rings. An example is ${locate(key)}`,
          steps: [stepOf(before, key), stepOf(after, key)],
          reason: "a key moved",
        }))
      }
      earlier.push(after)
    })
  })

const routersCatchUp = eventually("Both routers build a ring for the current servers.", rings, ({ on }) => {
  let current: readonly string[] = firstServers
  const known = new Map<string, readonly string[]>()
  on(Events.stored(Servers), ({ value }) => {
    current = value
  })
  on(rings, ({ servers }, { node }) => known.set(node, servers))
  return () => {
    const behind = ["router1", "router2"].find((router) => !areSame(known.get(router) ?? [], current))
    return behind && `${behind} has no ring for ${show(current)}`
  }
})

/** Returns the scenario `ring-lookup/storm`, in which both routers use `createRing`. */
export const check = defineExercise((createRing: CreateRing) => {
  const system = defineSystem({
    name: "ring-lookup",
    description: "Two routers map keys to servers, which join and leave.",
    nodes: { registry, router: { count: 2, program: router(createRing) } },
    clients: 1,
    calls: Changes,
    client: client(Changes, "registry"),
    invariants: {
      "has-owner": hasOwner,
      "routers-agree": keysStay("The same servers give a key the same owner.", (a, b) => areSame(a.servers, b.servers)),
      "few-keys-move": keysStay(
        "A key moves only to a server that has joined, or from a server that has left.",
        (a, b) => !areSame(a.servers, b.servers),
      ),
      balanced,
      "next-point": nextPoint,
      "routers-catch-up": routersCatchUp,
    },
    labels: [View.labelFor(Names, show), View.labelFor(Built, ({ servers }) => `builds a ring for ${show(servers)}`)],
  })
  return defineScenario({ system, storm: { millis: 1500, operations: 8 } })
})
