/** Polls the outbox and publishes each event at least once. `record` stands for the call to a message broker. */
import { setTimeout as sleep } from "node:timers/promises"
import type { ProgramContext } from "snowglobe/node"
import { pool } from "../database.ts"

const withCursor = {
  unpublished: "SELECT * FROM outbox WHERE id > (SELECT last FROM relay) ORDER BY id",
  markPublished: "UPDATE relay SET last = $1",
}
const withDelete = {
  unpublished: "SELECT * FROM outbox ORDER BY id",
  markPublished: "DELETE FROM outbox WHERE id = $1",
}

export default async ({ design, record }: ProgramContext) => {
  const sql = design.progress === "cursor" ? withCursor : withDelete
  for (;;) {
    try {
      for (const { id, order_id } of (await pool.query(sql.unpublished)).rows) {
        record("published", order_id)
        await pool.query(sql.markPublished, [id])
      }
    } catch (error) {
      console.error(`The next poll retries: ${error}`)
    }
    await sleep(250)
  }
}
