/** A doctor may go off call only while another doctor is on call. */
import type { ProgramContext } from "snowglobe/node"
import { pool, withRetries } from "../database.ts"

export default ({ design }: ProgramContext) => ({
  leave: (doctor: string) =>
    withRetries(String(design.isolation), async (db) => {
      const others = await db.query("SELECT name FROM doctors WHERE on_call AND name <> $1", [doctor])
      if (others.rowCount === 0) return "stays"
      await db.query("UPDATE doctors SET on_call = false WHERE name = $1", [doctor])
      return "leaves"
    }),
  async join(doctor: string) {
    await pool.query("UPDATE doctors SET on_call = true WHERE name = $1", [doctor])
  },
})
