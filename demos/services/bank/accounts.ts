/** The bank's accounts, stored in a SQL database. */
import { Context, Effect, Layer, Schema } from "effect"
import { SqlClient, SqlSchema } from "effect/sql"
import { Account, InsufficientFunds, type Transfer } from "./api.ts"

export class AccountRepository extends Context.Service<
  AccountRepository,
  {
    readonly list: Effect.Effect<readonly Account[]>
    transfer(transfer: Transfer): Effect.Effect<Account, InsufficientFunds>
  }
>()("bank/AccountRepository") {
  static readonly layer = Layer.effect(
    AccountRepository,
    Effect.gen(function* () {
      const sql = yield* SqlClient.SqlClient
      yield* sql`CREATE TABLE IF NOT EXISTS accounts (id TEXT PRIMARY KEY, balance INTEGER NOT NULL)`
      yield* sql`CREATE TABLE IF NOT EXISTS transfers (key TEXT PRIMARY KEY)`
      yield* sql`INSERT OR IGNORE INTO accounts VALUES ('ann', 100), ('bob', 100), ('eve', 100)`

      const list = SqlSchema.findAll({
        Request: Schema.Void,
        Result: Account,
        execute: () => sql`SELECT * FROM accounts ORDER BY id`,
      })
      const find = SqlSchema.findOne({
        Request: Schema.String,
        Result: Account,
        execute: (id) => sql`SELECT * FROM accounts WHERE id = ${id}`,
      })

      const transfer = Effect.fn("AccountRepository.transfer")(function* ({ from, to, amount, key }: Transfer) {
        const account = yield* find(from)
        if (key !== undefined) {
          const made = yield* sql`SELECT key FROM transfers WHERE key = ${key}`
          if (made.length > 0) return account
          yield* sql`INSERT INTO transfers ${sql.insert({ key })}`
        }
        if (account.balance < amount) return yield* new InsufficientFunds({ balance: account.balance })
        yield* sql`UPDATE accounts SET balance = balance - ${amount} WHERE id = ${from}`
        yield* sql`UPDATE accounts SET balance = balance + ${amount} WHERE id = ${to}`
        return yield* find(from)
      })

      return {
        list: Effect.orDie(list()),
        transfer: (request) =>
          sql
            .withTransaction(transfer(request))
            .pipe(Effect.catchIf((error) => error._tag !== "InsufficientFunds", Effect.die)),
      }
    }),
  )
}
