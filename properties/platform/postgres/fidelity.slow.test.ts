/** What a service sees of the clock, of prepared transactions and of a crash is what it would see on a plain server. */
import pg from "pg"
import { describe, expect, it } from "vitest"
import { Kind } from "#simulator/kernel"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { probing } from "../../support/fixtures/postgres/system.ts"
import { expectResults, responsesOf, simulate } from "./runs.ts"

describe.skipIf(findPostgres() === undefined)("a Postgres node", () => {
  it("runs a watch query at the current time, and not at the start of the transaction that has ended", async () => {
    const setup = "CREATE TABLE holds (ends timestamptz)"
    const watch = { holds: "SELECT ends > now() AS live FROM holds" }
    const hold = "sql: BEGIN; INSERT INTO holds VALUES (now() + '1 s'); SELECT pg_sleep(2); COMMIT"
    const { trace } = await simulate(probing([hold], "", { setup, watch }))
    const rows = [...trace].flatMap(({ kind, value }) =>
      kind === Kind.fact && Object(value).name === "holds" ? Object(value).value : [],
    )
    expect(rows).toEqual([{ live: false }])
  })

  it("keeps a UUID that the setup function computes from a template", async () => {
    const idOf = (nth: number) => `00000000-0000-4000-8000-${String(nth).padStart(12, "0")}`
    const setup = async (url: string) => {
      const client = new pg.Client(url)
      await client.connect()
      await client.query(`CREATE TABLE accounts AS SELECT '${idOf(7)}'::uuid AS id; GRANT ALL ON accounts TO PUBLIC`)
      await client.end()
    }
    const result = await simulate(probing(["sql: SELECT id FROM accounts"], "", { setup, watch: {} }))
    expect(responsesOf(result)).toEqual([[[idOf(7)]]])
  })

  const age = "SELECT round(extract(epoch FROM now() - prepared))::int FROM pg_prepared_xacts"
  const prepare = "db BEGIN; INSERT INTO posts (body) VALUES ('a'); PREPARE TRANSACTION 'a'"

  it("lists a prepared transaction with its simulated time and the client's database", () =>
    expectResults({
      1000: [prepare, "ok"],
      4000: [`db ${age}`, 3],
      5000: ["db SELECT database = current_database() FROM pg_prepared_xacts", true],
    }))

  it("keeps that time after a crash", () =>
    expectResults(
      { 1000: [prepare, "ok"], 4000: ["db SELECT 1", expect.anything()], 9000: [`db ${age}`, 8] },
      "crash:db@2s+500",
    ))

  it("keeps that time after a promotion", () =>
    expectResults(
      { 1000: [prepare, "ok"], 2000: ["db INSERT INTO posts (body) VALUES ('b')", "ok"], 5000: [`replica ${age}`, 4] },
      "promote:replica@3s",
      true,
    ))

  it("starts an unlogged sequence again after a crash", () => {
    const insert = "db INSERT INTO cache DEFAULT VALUES RETURNING id"
    return expectResults(
      {
        500: ["db CREATE UNLOGGED TABLE cache (id serial)", "ok"],
        1000: [insert, 1],
        4000: ["db SELECT 1", expect.anything()],
        9000: [insert, 1],
      },
      "crash:db@2s+500",
    )
  })

  it("keeps the keys of an unlogged table unique if a prepared transaction has read it", () => {
    const insert = "db INSERT INTO cache DEFAULT VALUES"
    return expectResults(
      {
        500: ["db CREATE UNLOGGED TABLE cache (id serial PRIMARY KEY)", "ok"],
        1000: [insert, "ok"],
        1500: ["db BEGIN; SELECT FROM cache; PREPARE TRANSACTION 'reader'", expect.anything()],
        4000: ["db SELECT 1", expect.anything()],
        9000: [insert, "ok"],
      },
      "crash:db@2s+500",
    )
  })
})
