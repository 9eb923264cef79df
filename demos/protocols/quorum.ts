/** A leaderless register on three nodes (Attiya, Bar-Noy and Dolev, 1995). Each operation reads from a majority, then writes to one. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Invariant, Model, majority, Storage, serve } from "snowglobe"

const Value = Schema.NullOr(Schema.Int)
export const Row = Schema.Struct({ version: Schema.Int, writer: Schema.String, value: Value })
export type Row = typeof Row.Type
export const isNewer = (a: Row, b: Row) => a.version > b.version || (a.version === b.version && a.writer > b.writer)

export const Register = RpcGroup.make(
  Rpc.make("read", { success: Value }),
  Rpc.make("write", { payload: { value: Schema.Int } }),
)
const Replica = RpcGroup.make(Rpc.make("get", { success: Row }), Rpc.make("put", { payload: Row.fields }))

const replica = serve(
  Replica,
  Effect.map(Storage.durable("/row", Row, { version: 0, writer: "", value: null }), (row) => ({
    get: () => Effect.sync(() => row.value),
    put: (given) => Effect.asVoid(row.update((held) => (isNewer(given, held) ? given : held))),
  })),
)

export const quorum = defineSystem({
  name: "quorum",
  description: "Three replicas store a register, and clients use quorum reads and writes.",
  designs: {
    read: {
      description: "What does a reader do with the newest value that it finds?",
      values: {
        "write-back": "The reader writes the newest value back to a quorum before it returns.",
        trust: {
          description: "The reader returns the newest value without writing it back.",
          breaks: ["linearizable"],
        },
      },
    },
  },
  nodes: { replica: { count: 3, program: replica } },
  quorum: "replica",
  clients: 4,
  calls: Register,
  client: ({ nodes, design }) => {
    const replicas = nodes.replica.map((node) => client(Replica, node, { deadline: "2 seconds" }))
    const newest = Effect.map(
      Effect.suspend(() => majority(replicas.map(({ get }) => get()))),
      (rows) => rows.reduce((a, b) => (isNewer(b, a) ? b : a)),
    )
    const put = (row: Row) => majority(replicas.map(({ put }) => put(row)))
    return {
      read: Effect.fn(function* () {
        const row = yield* newest
        if (design.read === "write-back") yield* put(row)
        return row.value
      }),
      // The writer is the operation, and not the client: a write that has timed out may have left the same version on a minority.
      write: Effect.fn(function* ({ value }, id) {
        const { version } = yield* newest
        yield* put({ version: version + 1, writer: id, value })
      }),
    }
  },
  invariants: { linearizable: Invariant.linearizable(Model.register(), Register) },
})
