/** Stores an order and its event in one transaction, so that both exist or neither does. */
import { transaction } from "../database.ts"

export default () => ({
  order: (_: null, id: string) =>
    transaction("read-committed", async (db) => {
      await db.query("INSERT INTO orders VALUES ($1)", [id])
      await db.query("INSERT INTO outbox (order_id) VALUES ($1)", [id])
    }),
})
