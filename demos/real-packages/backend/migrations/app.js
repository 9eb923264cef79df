/** An instance of a service, which migrates the database when it starts. */
import knex from "knex"
import { migrateWith } from "./migrate.js"

export default async ({ design, record }) => {
  record("starts")
  await migrateWith[design.lock](knex({ client: "pg", connection: "postgres://app@db/shop" }))
  record("migrated")
}
