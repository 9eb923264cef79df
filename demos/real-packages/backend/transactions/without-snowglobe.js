/** Delays one response of a real Postgres server, and then makes a deposit. Exits with 1 unless only `query_timeout` leaves it uncommitted. */
import { setTimeout as sleep } from "node:timers/promises"
import pg from "pg"
import { startPostgres } from "../temporary-postgres.js"
import { ledgerOn, schema } from "./ledger.js"
import { connect } from "./libraries.js"

/** A late response to an INSERT must outlast two timeouts: its own, and that of the ROLLBACK that is queued behind it. */
const lateStatements = { drizzle: "INSERT", knex: "BEGIN", kysely: "BEGIN", prisma: "INSERT", typeorm: "INSERT" }
const delay = 1500

let late
const url = await startPostgres((request) => {
  if (!late || !request.toUpperCase().includes(late)) return 0
  late = undefined
  return delay
})
const observer = new pg.Client(url)
await observer.connect()
await observer.query(schema)

const isCommitted = async (library, timeout) => {
  const ledger = ledgerOn(await connect(library, timeout, url))
  const id = `${library} ${timeout}`
  await ledger.transfer("first")
  late = lateStatements[library]
  await Promise.allSettled([ledger.transfer("late"), sleep(delay + 500)])
  await ledger.deposit(id)
  return (await observer.query("SELECT FROM entries WHERE id = $1", [id])).rowCount === 1
}

let isShown = true
for (const [library, statement] of Object.entries(lateStatements)) {
  const [flawed, fixed] = [await isCommitted(library, "query"), await isCommitted(library, "statement")]
  console.log(
    `${library}, late ${statement}: the deposit succeeds. Committed with query_timeout: ${flawed}. With statement_timeout: ${fixed}.`,
  )
  isShown &&= !flawed && fixed
}
process.exit(isShown ? 0 : 1)
