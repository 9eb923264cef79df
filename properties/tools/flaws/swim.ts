/**
 * SWIM membership (Das, Gupta and Motivala, 2002), with the usual times for a LAN: a probe each second, 500 ms for its response, and 4 s
 * of suspicion. Its flaw needs a partition of about 6 s.
 */
import { Effect, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, eventually, facts, recorder, serve } from "snowglobe"

const rank = { alive: 0, suspect: 1, dead: 2 }
const Member = Schema.Struct({
  id: Schema.String,
  state: Schema.Literals(["alive", "suspect", "dead"]),
  incarnation: Schema.Int,
})
type Member = typeof Member.Type
const news = Schema.Array(Member)
const Peer = RpcGroup.make(
  Rpc.make("ping", { payload: { news }, success: news }),
  Rpc.make("pingFor", { payload: { target: Schema.String }, success: Schema.Boolean }),
)
const Doubts = Schema.TaggedStruct("Doubts", { about: Schema.Array(Schema.String) })

const isNewer = (rumour: Member, known: Member): boolean =>
  rumour.incarnation === known.incarnation
    ? rank[rumour.state] > rank[known.state]
    : rumour.incarnation > known.incarnation

const member = (me: string, all: readonly string[], probesDead: boolean) =>
  serve(
    Peer,
    Effect.gen(function* () {
      const [scope, record] = [yield* Effect.scope, yield* recorder]
      const table = new Map<string, Member>(all.map((id) => [id, { id, state: "alive", incarnation: 0 }]))
      const list = () => [...table.values()]
      const publish = () =>
        record(Doubts, { about: list().flatMap(({ id, state }) => (state === "alive" ? [] : [`${id} is ${state}`])) })
      const learn = (rumour: Member): Effect.Effect<void> =>
        Effect.suspend(() => {
          const known = table.get(rumour.id) as Member
          if (!isNewer(rumour, known)) return Effect.void
          // A member refutes a rumour about itself with a higher incarnation.
          table.set(rumour.id, rumour.id === me ? { ...known, incarnation: rumour.incarnation + 1 } : rumour)
          publish()
          if (rumour.id === me || rumour.state !== "suspect") return Effect.void
          return Effect.asVoid(Effect.forkIn(Effect.delay(learn({ ...rumour, state: "dead" }), "4 seconds"), scope))
        })
      const merge = (rumours: readonly Member[]) => Effect.forEach(rumours, learn, { discard: true })
      const ping = (target: string, timeout: number) =>
        Effect.isSuccess(Effect.flatMap(client(Peer, target, { timeout }).ping({ news: list() }), merge))
      const pingThrough = (helper: Member, target: string) =>
        Effect.orElseSucceed(client(Peer, helper.id, { timeout: 500 }).pingFor({ target }), () => false)
      const probe = Effect.fn(function* (target: string) {
        const before = table.get(target) as Member
        if ((yield* ping(target, 500)) || before.state !== "alive") return
        const helpers = list().filter(({ id, state }) => id !== me && id !== target && state === "alive")
        const [helper] = yield* Random.shuffle(helpers)
        if (helper === undefined || !(yield* pingThrough(helper, target))) yield* learn({ ...before, state: "suspect" })
      })
      const round = Effect.gen(function* () {
        for (const target of yield* Random.shuffle(all.filter((id) => id !== me))) {
          if (probesDead || table.get(target)?.state !== "dead") yield* Effect.forkIn(probe(target), scope)
          yield* Effect.sleep("1 second")
        }
      })
      publish()
      yield* Effect.forkScoped(Effect.delay(Effect.forever(round), yield* Random.nextIntBetween(0, 1000)))
      return { ping: ({ news }) => Effect.map(merge(news), list), pingFor: ({ target }) => ping(target, 400) }
    }),
  )

export const swim = defineSystem({
  name: "swim",
  description: "Four members probe each other, and gossip about which of them are alive.",
  designs: {
    dead: {
      description: "What happens to a member that was declared dead?",
      values: {
        probed: "It is still probed, and a higher incarnation revives it.",
        ignored: { description: "No member probes it, so a partition never heals.", breaks: ["all-alive"] },
      },
    },
  },
  nodes: { n: { count: 4, program: ({ id, nodes, design }) => member(id, nodes.n, design.dead === "probed") } },
  invariants: {
    "all-alive": eventually("After the faults, every member lists every member as alive.", facts(Doubts), ({ on }) => {
      const doubts = new Map<string, readonly string[]>()
      on(facts(Doubts), ({ about }, { node }) => void doubts.set(node, about))
      return () => [...doubts].flatMap(([node, about]) => about.map((doubt) => `${node} reports that ${doubt}`))[0]
    }),
  },
})
