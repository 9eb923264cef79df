/** The relay of the transactional outbox. */
import { primary } from "./database.js"
import { enqueueCharge } from "./queue.js"

/** Moves orders from the outbox to the queue. It deletes a row last, so a crash repeats a job instead of losing it. */
export const relayOutbox = async () => {
  const { rows } = await primary.query("SELECT order_id FROM outbox LIMIT 100")
  const orders = rows.map(({ order_id }) => order_id)
  if (orders.length === 0) return
  await Promise.all(orders.map(enqueueCharge))
  await primary.query("DELETE FROM outbox WHERE order_id = ANY($1)", [orders])
}
