/** Fixtures for ordered.test.ts and ordered.slow.test.ts. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, record, serve, traceEntries } from "#simulator/kit"
import { Kind } from "#simulator/world"

const Ear = RpcGroup.make(Rpc.make("say", { payload: { n: Schema.Int } }))
const Mouth = RpcGroup.make(
  Rpc.make("count", { payload: { to: Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 8 })) } }),
)

export const Received = Schema.TaggedStruct("Received", { n: Schema.Int })
export const TimedOut = Schema.TaggedStruct("TimedOut", { n: Schema.Int })

/** A node that sends a sequence of numbers concurrently, and records those that time out. */
const mouth = (ordered: boolean) => {
  const { say } = client(Ear, "ear", { ordered })
  const tell = (n: number) => Effect.catchTag(say({ n }), "CallTimeout", () => record(TimedOut, { n }))
  return serve(Mouth, {
    count: ({ to }) =>
      Effect.forEach(
        Array.from({ length: to }, (_, nth) => nth + 1),
        tell,
        { concurrency: "unbounded", discard: true },
      ),
  })
}

export const talk = defineSystem({
  name: "talk",
  description: "One counts aloud, another listens.",
  designs: {
    connection: { values: { ordered: "keeps order", plain: { description: "does not", breaks: ["in-order"] } } },
  },
  nodes: {
    mouth: ({ design }) => mouth(design.connection === "ordered"),
    ear: serve(Ear, { say: (received) => record(Received, received) }, { concurrency: 1 }),
  },
  calls: Mouth,
  client: ({ design }) => client(Mouth, "mouth", { timeout: "1 second", ordered: design.connection === "ordered" }),
  invariants: {
    "in-order": always("Messages arrive in the order in which they were sent.", ({ on, check }) => {
      const lives = new Map<number, number>()
      const senders = new Map<number, string>()
      const latest = new Map<string, number>()
      on(traceEntries(Kind.boot, Kind.send, Kind.deliver), ({ kind, node, n }) => {
        if (kind === Kind.boot) lives.set(node, n)
        else if (kind === Kind.send) senders.set(n, `${node} in life ${lives.get(node)}`)
        else {
          const way = `${senders.get(n)} to ${node}`
          check(n > (latest.get(way) ?? 0), () => `from ${way} a message overtakes another`)
          latest.set(way, n)
        }
      })
    }),
  },
})
