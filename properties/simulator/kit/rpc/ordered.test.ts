/** Tests that ordered connections deliver in FIFO order under network faults, and that plain messages do not. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { matrix } from "#search/testing"
import { always, client, defineSystem, record, serve, traceEntries } from "#simulator/kit"
import { Kind } from "#simulator/world"
import { runScript, type Script } from "../helpers.ts"

const Ear = RpcGroup.make(Rpc.make("say", { payload: { n: Schema.Int } }))
const Mouth = RpcGroup.make(
  Rpc.make("count", { payload: { to: Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 8 })) } }),
)

const Received = Schema.TaggedStruct("Received", { n: Schema.Int })
const TimedOut = Schema.TaggedStruct("TimedOut", { n: Schema.Int })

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

const talk = defineSystem({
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

/** The deliveries and timeouts, each with its time in milliseconds. */
const deliveryLog = (script: Script): readonly string[] =>
  [...runScript(talk, script).trace].flatMap(({ kind, at, value }) => {
    if (kind !== Kind.fact) return []
    const { _tag, n } = value as typeof Received.Type | typeof TimedOut.Type
    return [`${Math.floor(at / 1000)} ${_tag} ${n}`]
  })

const counts = (to: number) => ({ _tag: "count", to })

describe("an ordered connection", () => {
  it("keeps order under random faults, unlike plain messages", { tags: "slow" }, () => matrix(talk))

  it("retransmits a lost message and delays later ones", () => {
    const received = deliveryLog({ calls: [[100, counts(3)]], faults: "cut:mouth->ear@50+100" })
    expect(received).toEqual([
      "300 TimedOut 1",
      "300 TimedOut 2",
      "300 TimedOut 3",
      "302 Received 1",
      "302 Received 2",
      "302 Received 3",
    ])
  })

  it("breaks on a crash, and reconnects after all pending requests have timed out", () => {
    const calls = [
      [100, counts(2)],
      [150, counts(2), "c2"],
      [400, counts(2)],
    ] as const
    const received = deliveryLog({ calls, faults: "crash:ear@101+20" })
    expect(received).toEqual([
      "300 TimedOut 1",
      "300 TimedOut 2",
      // The node has restarted by now, but these messages fail too. Delivering them would hide the loss of the earlier
      // ones.
      "351 TimedOut 1",
      "351 TimedOut 2",
      "402 Received 1",
      "402 Received 2",
    ])
  })
})
