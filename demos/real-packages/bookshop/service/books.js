/** The catalogue, which is read often and changes rarely. */
import { cached, invalidate } from "./cache.js"
import { primary } from "./database.js"

/** A miss reads the primary, because a value from the replica could be stale even under a lease. */
export const findBook = (id) =>
  cached(`book:${id}`, async () => {
    const { rows } = await primary.query("SELECT price, version FROM books WHERE id = $1", [id])
    return rows[0] ?? null
  })

/** The change is acknowledged only after the invalidation. If that fails, the old price is cached until it expires. */
export const setPrice = async (id, price) => {
  const sql = "UPDATE books SET price = $2, version = version + 1 WHERE id = $1 RETURNING price, version"
  const { rows } = await primary.query(sql, [id, price])
  await invalidate(`book:${id}`)
  return rows[0]
}
