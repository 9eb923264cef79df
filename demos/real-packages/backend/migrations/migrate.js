/** The migration of a service, and two ways to run it. */
const migration = { up: (db) => db.raw("CREATE TABLE orders (id text)"), down: (db) => db.raw("DROP TABLE orders") }

const migrationSource = {
  getMigrations: async () => ["create-orders"],
  getMigrationName: (name) => name,
  getMigration: async () => migration,
}

export const migrateWith = {
  table: (db) => db.migrate.latest({ migrationSource }),
  // An advisory lock needs no table, so it also protects the creation of Knex's own tables.
  advisory: (db) =>
    db.transaction(async (tx) => {
      await tx.raw("SELECT pg_advisory_xact_lock(1)")
      await tx.migrate.latest({ migrationSource })
    }),
}
