/** Runs the reads and appends of one transaction, and returns them with the lists that it read. */
import type pg from "pg"
import type { ProgramContext } from "snowglobe/node"
import { isConflict, pool, transaction } from "../database.ts"
import { type Step, type Transaction, transactionOf } from "./steps.ts"

const execute = async (db: pg.Pool | pg.PoolClient, steps: Transaction): Promise<Transaction> => {
  const done = []
  for (const step of steps) {
    if (step._tag === "read") {
      const { rows } = await db.query("SELECT list FROM lists WHERE key = $1", [step.key])
      done.push({ ...step, seen: rows[0].list })
    } else {
      await db.query("UPDATE lists SET list = list || $1::text WHERE key = $2", [step.element, step.key])
      done.push(step)
    }
  }
  return done
}

export default ({ design }: ProgramContext) => ({
  async transact(input: readonly Step[], id: string) {
    const steps = transactionOf(input, id)
    if (design.isolation === "autocommit") return execute(pool, steps)
    try {
      return await transaction(String(design.isolation), (db) => execute(db, steps))
    } catch (error) {
      // An aborted transaction is not retried, so that the checker can verify that no read sees its appends.
      throw isConflict(error) ? Object.assign(new Error(error.message), { name: "Refused" }) : error
    }
  },
})
