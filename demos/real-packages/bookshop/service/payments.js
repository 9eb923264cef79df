/** The client of the payment API. */
import { primary } from "./database.js"

const { RETRIES } = process.env

/** Charges an order. The queue calls it again after a timeout or a crash, when the card may have been charged already. */
export const chargeOrder = async (order) => {
  const { rows } = await primary.query("SELECT price, charge FROM orders WHERE id = $1", [order])
  if (rows[0].charge !== null) return

  const response = await fetch("https://api.payments.example/charges", {
    method: "POST",
    // Flaw 4: without a key, the API cannot tell a retry from a new charge.
    headers: RETRIES === "blind" ? {} : { "idempotency-key": order },
    body: JSON.stringify({ order, amount: rows[0].price }),
    signal: AbortSignal.timeout(1000),
  })
  if (!response.ok) throw new Error(`the payment API responds with ${response.status}`)
  const charge = await response.json()
  await primary.query("UPDATE orders SET charge = $2 WHERE id = $1", [order, charge.id])
}
