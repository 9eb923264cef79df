/** Issues invoice numbers: one transaction reads a counter, adds 1 and writes the counter back. */
import type { ProgramContext } from "snowglobe/node"
import { withRetries } from "../database.ts"

export default ({ design }: ProgramContext) => {
  const level = design.counter === "repeatable-read" ? "repeatable-read" : "read-committed"
  const lock = design.counter === "for-update" ? " FOR UPDATE" : ""
  return {
    next: () =>
      withRetries(level, async (db) => {
        const { rows } = await db.query(`SELECT n FROM counter${lock}`)
        const number = rows[0].n + 1
        await db.query("UPDATE counter SET n = $1", [number])
        return number
      }),
  }
}
