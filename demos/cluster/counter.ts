/** A counter entity for each name. One runner of the cluster hosts it, keeps its value in memory, and persists each change. */
import { Effect, Layer, Schema } from "effect"
import { ClusterSchema, Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { SqlClient } from "effect/sql"

/** The cluster persists each request in the database until it completes. */
export const Counter = Entity.make("Counter", [
  Rpc.make("Add", {
    payload: { id: Schema.String, amount: Schema.Int },
    success: Schema.Int,
    primaryKey: ({ id }) => id,
  }),
]).annotateRpcs(ClusterSchema.Persisted, true)

/** The log of counter changes. `token` is a fencing token: it grows by 1 whenever a runner takes over the counter. */
export const Changes = Layer.effectDiscard(
  SqlClient.SqlClient.use(
    (sql) => sql`CREATE TABLE IF NOT EXISTS changes (
      id INTEGER PRIMARY KEY, counter TEXT NOT NULL, value INTEGER NOT NULL, runner TEXT NOT NULL, token INTEGER NOT NULL
    )`,
  ),
)

const counterWith = (fence: "lease" | "token") =>
  Counter.toLayer(
    Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      const { entityId: counter } = yield* Entity.CurrentAddress
      const { host: runner } = yield* Entity.CurrentRunnerAddress

      const takeOver = Effect.gen(function* () {
        const [last = { value: 0, token: 0 }] = yield* sql<{ value: number; token: number }>`
          SELECT value, token FROM changes WHERE counter = ${counter} ORDER BY id DESC LIMIT 1`
        const now = { value: last.value, token: last.token + 1 }
        yield* sql`INSERT INTO changes ${sql.insert({ counter, runner, ...now })}`
        return now
      })
      let { value, token } = yield* Effect.orDie(sql.withTransaction(takeOver))

      const isStillOurs = sql`${token} = (SELECT MAX(token) FROM changes WHERE counter = ${counter})`
      const save = () => sql`
        INSERT INTO changes (counter, value, runner, token)
        SELECT ${counter}, ${value}, ${runner}, ${token} WHERE ${fence === "token" ? isStillOurs : sql`TRUE`}
        RETURNING id`

      return Counter.of({
        Add: Effect.fnUntraced(function* ({ payload: { amount } }) {
          value += amount
          // This stands for a slow step, such as an approval.
          yield* Effect.sleep("300 millis")
          const saved = yield* save()
          // If nothing was saved, another runner owns the counter and will respond. The cluster soon stops this instance.
          return saved.length === 0 ? yield* Effect.never : value
        }, Effect.orDie),
      })
    }),
  )

/** Relies on its lease alone: the runner assumes that it owns the counter until the cluster stops it. */
export const CounterLive = counterWith("lease")
/** Uses a fencing token: the database rejects writes from a runner that has been replaced. */
export const FencedCounterLive = counterWith("token")
