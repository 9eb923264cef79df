/** Orders. The web server stores them, and the worker charges them later. */
import { logPosition, primary, queryAfter } from "./database.js"

const { JOBS } = process.env

// With the outbox, the web server needs no connection to the queue.
const queue = JOBS === "after-commit" ? await import("./queue.js") : undefined

const insertOrder = "INSERT INTO orders SELECT $1, id, price FROM books WHERE id = $2 ON CONFLICT DO NOTHING"

/** Stores an order, unless one has this id. Returns the position from which `findOrder` sees it. */
export const placeOrder = async (id, book) => {
  if (queue) {
    // Flaw 3: a crash between these two writes leaves an order without a job.
    await primary.query(insertOrder, [id, book])
    await queue.enqueueCharge(id)
  } else {
    // One statement is one transaction, so both rows exist or neither does.
    await primary.query(`WITH new AS (${insertOrder} RETURNING id) INSERT INTO outbox SELECT id FROM new`, [id, book])
  }
  return logPosition()
}

export const findOrder = async (id, position) =>
  (await queryAfter(position, "SELECT id, price FROM orders WHERE id = $1", [id])).rows[0]
