/** Each library behind the same two functions: `query(sql)` and `transaction(async (query) => …)`. They take the options of a `pg` pool. */
import pg from "pg"

const ignore = () => {}

// Without these listeners, a lost connection ends the process.
const poolOf = (options) =>
  new pg.Pool(options).on("error", ignore).on("connect", (client) => client.on("error", ignore))

export const libraries = {
  async drizzle(options) {
    const { drizzle } = await import("drizzle-orm/node-postgres")
    const db = drizzle({ client: poolOf(options) })
    return {
      query: (text) => db.execute(text),
      transaction: (body) => db.transaction((tx) => body((text) => tx.execute(text))),
    }
  },

  async knex({ max, ...connection }) {
    const { default: knex } = await import("knex")
    const db = knex({ client: "pg", connection, pool: { min: 0, max }, acquireConnectionTimeout: 1000 })
    return {
      query: (text) => db.raw(text),
      transaction: (body) => db.transaction((tx) => body((text) => tx.raw(text))),
    }
  },

  async kysely(options) {
    const { Kysely, PostgresDialect, sql } = await import("kysely")
    const db = new Kysely({ dialect: new PostgresDialect({ pool: poolOf(options) }) })
    return {
      query: (text) => sql.raw(text).execute(db),
      transaction: (body) => db.transaction().execute((tx) => body((text) => sql.raw(text).execute(tx))),
    }
  },

  async prisma(options) {
    const { PrismaPg } = await import("@prisma/adapter-pg")
    const { PrismaClient } = await import("./prisma-client.js")
    const db = new PrismaClient({ adapter: new PrismaPg(options) })
    return {
      query: (text) => db.$executeRawUnsafe(text),
      transaction: (body) => db.$transaction((tx) => body((text) => tx.$executeRawUnsafe(text))),
    }
  },

  async typeorm({ connectionString, ...extra }) {
    const { DataSource } = await import("typeorm")
    const db = await new DataSource({ type: "postgres", url: connectionString, extra }).initialize()
    return {
      query: (text) => db.query(text),
      transaction: (body) => db.transaction((tx) => body((text) => tx.query(text))),
    }
  },
}

/** `query_timeout` makes the driver stop waiting for a statement, and `statement_timeout` makes the server cancel it. */
export const connect = (library, timeout, connectionString) =>
  libraries[library]({ connectionString, max: 2, connectionTimeoutMillis: 1000, [`${timeout}_timeout`]: 500 })
