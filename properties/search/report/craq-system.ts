/** Chain replication with reads at any node (CRAQ; Terrace and Freedman, 2009), with a bug. It names no routine, and has no labels. */
import { Effect, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Invariant, Model, Storage, serve } from "snowglobe"
import { makeSteps } from "snowglobe/protocol"

const Register = RpcGroup.make(
  Rpc.make("read", { success: Schema.NullOr(Schema.Int) }),
  Rpc.make("write", { payload: { value: Schema.Int } }),
)
const Version = Schema.Struct({ id: Schema.String, value: Schema.Int })
const Link = RpcGroup.make(
  Rpc.make("forward", { payload: { seq: Schema.Int, version: Version } }),
  Rpc.make("ack", { payload: { seq: Schema.Int } }),
)
const Tail = RpcGroup.make(Rpc.make("committed", { success: Schema.Int }))
const Versions = Storage.durable("/versions", Schema.Array(Version), [])

const link = (chain: readonly string[], index: number) =>
  serve(
    Register.merge(Link).merge(Tail),
    Effect.gen(function* () {
      const steps = yield* makeSteps
      const versions = yield* steps.value(Versions)
      const send = steps.sender(Link)
      const tail = client(Tail, "n3")
      const [before, after] = [chain[index - 1], chain[index + 1]]
      let acked = 0
      let dirty = after !== undefined && versions.value.length > 0
      const valueAt = (seq: number) => versions.value[seq - 1]?.value ?? null
      const append = (version: typeof Version.Type) => {
        versions.set([...versions.value, version])
        if (after === undefined) return
        dirty = true
        send(after).forward({ seq: versions.value.length, version })
      }
      yield* steps.every(100, () => {
        if (after === undefined) return
        for (const [nth, version] of versions.value.entries())
          if (nth >= acked) send(after).forward({ seq: nth + 1, version })
      })
      return {
        write: Effect.fn(function* ({ value }, { id }) {
          const seq = yield* steps.run(() => {
            if (!versions.value.some((version) => version.id === id)) append({ id, value })
            return versions.value.findIndex((version) => version.id === id) + 1
          })
          yield* steps.until(() => acked >= seq)
        }),
        forward: ({ seq, version }) =>
          steps.run(() => {
            if (seq === versions.value.length + 1) append(version)
            const known = after === undefined ? versions.value.length : acked
            if (seq <= known && before !== undefined) send(before).ack({ seq: known })
          }),
        ack: ({ seq }) =>
          steps.run(() => {
            if (seq <= acked) return
            acked = seq
            // The bug: an ack for an older version marks the object clean, although a newer version is in flight.
            dirty = false
            if (before !== undefined) send(before).ack({ seq })
          }),
        committed: () => steps.run(() => versions.value.length),
        read: Effect.fn(function* () {
          const local = yield* steps.run(() => (dirty ? undefined : valueAt(versions.value.length)))
          return local !== undefined ? local : valueAt(yield* tail.committed())
        }),
      }
    }),
  )

export const craq = defineSystem({
  name: "craq",
  description: "Three nodes form a chain. The head takes writes, and every node serves reads.",
  nodes: { n: { count: 3, program: ({ index, nodes }) => link(nodes.n, index) } },
  calls: Register,
  client: () => ({
    write: client(Register, "n1").write,
    read: () => Effect.flatMap(Random.nextIntBetween(0, 2), (nth) => client(Register, `n${nth + 1}`).read()),
  }),
  invariants: { linearizable: Invariant.linearizable(Model.register(), Register) },
})
