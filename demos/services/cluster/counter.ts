/** A counter entity for each name. One runner of the cluster hosts it, keeps its value in memory, and persists each change. */
import { Config, Effect, Schema } from "effect"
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

/** How the database rejects the writes of a runner that has been replaced. Only `locked-row` is correct. */
const Fence = Config.Literals(["locked-row", "max-token", "none"], "FENCE").pipe(Config.withDefault("locked-row"))

export const CounterLive = Counter.toLayer(
  Effect.gen(function* () {
    const sql = yield* SqlClient.SqlClient
    const fence = yield* Effect.orDie(Fence)
    const { entityId: counter } = yield* Entity.CurrentAddress
    const { host: runner } = yield* Entity.CurrentRunnerAddress

    const lockNextToken = sql<{ token: number }>`
      INSERT INTO tokens VALUES (${counter}, 1) ON CONFLICT (counter) DO UPDATE SET token = tokens.token + 1 RETURNING token`
    const takeOver = Effect.gen(function* () {
      // The lock must come before the read, so that no write can commit between the read and the takeover.
      const [locked] = fence === "locked-row" ? yield* lockNextToken : []
      const [last = { value: 0, token: 0 }] = yield* sql<{ value: number; token: number }>`
        SELECT value, token FROM changes WHERE counter = ${counter} ORDER BY id DESC LIMIT 1`
      const now = { value: last.value, token: locked?.token ?? last.token + 1 }
      yield* sql`INSERT INTO changes ${sql.insert({ counter, runner, ...now })}`
      return now
    })
    let { value, token } = yield* Effect.orDie(sql.withTransaction(takeOver))

    const isStillOurs = {
      // This waits for a takeover that has not committed, and then sees its token.
      "locked-row": sql`${token} = (SELECT token FROM tokens WHERE counter = ${counter} FOR SHARE)`,
      // This does not see a takeover that has not committed.
      "max-token": sql`${token} = (SELECT MAX(token) FROM changes WHERE counter = ${counter})`,
      none: sql`TRUE`,
    }[fence]
    const save = () => sql`
      INSERT INTO changes (counter, value, runner, token)
      SELECT ${counter}, ${value}, ${runner}, ${token} WHERE ${isStillOurs}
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
