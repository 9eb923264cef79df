/** Two instances migrate an empty database on a real server, and then a third tries alone. Exits with 1 unless only the workaround succeeds. */
import knex from "knex"
import { startPostgres } from "../temporary-postgres.js"
import { migrateWith } from "./migrate.js"

// Slow responses about the lock table widen the time between its check and its INSERT, so that one attempt is enough.
let onSlowRequest
const connection = await startPostgres((request) => {
  if (!/(select \* from|insert into) "knex_migrations_lock"/.test(request)) return 0
  onSlowRequest()
  return 500
})
const instance = () => knex({ client: "pg", connection, log: { warn() {} } })

const migrates = async (lock) => {
  const admin = instance()
  await admin.raw("DROP TABLE IF EXISTS orders, knex_migrations, knex_migrations_lock")
  const attempt = () =>
    migrateWith[lock](instance()).then(
      () => "ok",
      (error) => error.message,
    )
  const tablesExist = new Promise((resolve) => {
    onSlowRequest = resolve
  })
  await Promise.all([attempt(), tablesExist.then(attempt)])
  const third = await attempt()
  console.log(`lock=${lock}: lock rows ${(await admin("knex_migrations_lock")).length}, a later instance: ${third}`)
  return third
}

const [flawed, fixed] = [await migrates("table"), await migrates("advisory")]
process.exit(flawed.includes("already locked") && fixed === "ok" ? 0 : 1)
