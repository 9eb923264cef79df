/** `node:sqlite` in a plain Node program behaves like real SQLite, and exactly the durable transactions survive a crash. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { DatabaseSync, DatabaseSyncOptions, SQLInputValue } from "node:sqlite"
import * as fc from "fast-check"
import { afterAll, describe, expect, it } from "vitest"
import { Kind, outsidePromises } from "#simulator/kernel"
import { formatPlainData } from "#simulator/kit"
import { drawValues } from "#simulator/run"
import { collectGarbage } from "../../../src/cli/process/heap.ts"
import { runs } from "../../support/thorough/scale.ts"
import { simulate, sleep } from "../network/simulate.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-sqlite-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** An import would keep the real class, because Node does not update the bindings of this module when the sandbox wraps it. */
const connect = (path: string, options: DatabaseSyncOptions = {}) =>
  new (process.getBuiltinModule("node:sqlite").DatabaseSync)(path, options)

/** Returns the result of a function, or the message of its error. */
const attempt = (work: () => unknown): unknown => {
  try {
    return work()
  } catch (error) {
    return (error as Error).message
  }
}

/** Runs a program on a node at each of its starts. Returns the run, and the results of the starts. */
const onServer = async (program: () => unknown, faults = "") => {
  const results: unknown[] = []
  const server = async () => void results.push(await program())
  return { ...(await simulate({ server }, () => sleep(3000), faults)), results }
}

const schema = `PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; -- The real file needs no sync.
  CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT, n INTEGER UNIQUE, t DEFAULT 'x;');
  CREATE TABLE b (id INTEGER PRIMARY KEY, a INTEGER REFERENCES a ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED);
  CREATE TRIGGER c AFTER UPDATE ON a BEGIN DELETE FROM b WHERE id = new.n; END; /* The end. */`
const readAll = "SELECT * FROM a FULL JOIN b ON b.a = a.id ORDER BY a.id, b.id"
const statements = [
  ...["BEGIN", "BEGIN IMMEDIATE", "COMMIT", "COMMIT", "ROLLBACK", "SAVEPOINT s", "RELEASE s", "ROLLBACK TO s"],
  "INSERT INTO a (n) VALUES (:x)",
  "INSERT OR FAIL INTO a (n) VALUES (:x), (:y)",
  "INSERT OR ROLLBACK INTO a (n) VALUES (:x)",
  "INSERT INTO a (n, t) VALUES (:x, 'y') ON CONFLICT DO UPDATE SET t = 'z' RETURNING *",
  "INSERT INTO b VALUES (:x, :y)",
  "UPDATE a SET n = :x WHERE id = :y",
  "DELETE FROM a WHERE n > :x",
  "SELECT typeof(random()), length(randomblob(:x)), typeof(unixepoch()), date(:x + 2460000, '+1 day') FROM a",
  ...["PRAGMA foreign_keys = OFF", "PRAGMA user_version = 7", "PRAGMA user_version", "SELEC", "reopen", readAll],
]
const small = fc.integer({ min: 0, max: 4 })
const step = fc.record({ connection: fc.nat(1), sql: fc.constantFrom(...statements), x: small, y: small })
type Step = typeof step extends fc.Arbitrary<infer One> ? One : never

/** Runs steps on two connections to one file. Returns the rows or the error of each step, and what a third connection reads then. */
const resultsOf = (path: string, steps: readonly Step[]): string[] => {
  const open = () => connect(path, { allowUnknownNamedParameters: true })
  const connections = [open(), open()] as const
  connections[0].exec(schema)
  const results = steps.map(({ connection, sql, x, y }) => {
    const database = connections[connection] as DatabaseSync
    if (sql !== "reopen") return [sql, attempt(() => database.prepare(sql).all({ x, y })), database.isTransaction]
    database.close()
    return database.open()
  })
  const last = open()
  results.push([last.prepare(readAll).all(), last.prepare("PRAGMA user_version").get()])
  for (const database of [...connections, last]) database.close()
  return results.map((result) => JSON.stringify(result ?? null))
}

describe("node:sqlite", () => {
  it("gives the same results as a real file, for random programs on two connections", { tags: "slow" }, async () => {
    const programs = drawValues(fc.array(step, { maxLength: 40, size: "max" }), { seed: 3, numRuns: runs(40) })
    const { response } = await simulate({ server: () => {} }, () =>
      programs.map((steps, nth) => resultsOf(`${nth}.db`, steps)),
    )
    expect(response).toEqual(programs.map((steps, nth) => resultsOf(join(folder, `${nth}.db`), steps)))
  })

  it.each([
    ["DELETE", "FULL", 2],
    ["DELETE", "NORMAL", 2],
    ["WAL", "FULL", 2],
    ["WAL", "NORMAL", 0],
    ["DELETE", "OFF", 0],
  ])("with journal_mode %s and synchronous %s, keeps %i rows in a crash", async (journal, synchronous, kept) => {
    const { results } = await onServer(() => {
      const database = connect("a.db")
      database.exec(`CREATE TABLE IF NOT EXISTS a (n); PRAGMA synchronous = ${synchronous}`)
      const mode = database.prepare(`PRAGMA journal_mode = ${journal}`).get()
      const rows = database.prepare("SELECT * FROM a").all()
      database.exec(
        "INSERT INTO a VALUES (1); BEGIN; INSERT INTO a VALUES (2); COMMIT; BEGIN; INSERT INTO a VALUES (3)",
      )
      return { ...mode, rows: rows.length }
    }, "crash:server=lost@1s+100")
    expect(results[1]).toEqual({ journal_mode: journal.toLowerCase(), rows: kept })
  })

  it("drops a torn transaction as a whole, and continues after it", async () => {
    const { results } = await onServer(() => {
      const database = connect("a.db")
      database.exec("CREATE TABLE IF NOT EXISTS a (n)")
      const { count } = database.prepare("SELECT count(*) AS count FROM a").get() ?? {}
      database.exec("INSERT INTO a VALUES (1); BEGIN; INSERT INTO a VALUES (2); INSERT INTO a VALUES (3); COMMIT")
      writeFileSync("a.db", readFileSync("a.db").subarray(0, -5), { flush: true })
      return count
    }, "crash:server@1s+100, crash:server@2s+100")
    expect(results).toEqual([0, 1, 2])
  })

  it("recovers the same times, random numbers, results of functions and values after a crash", async () => {
    const values: SQLInputValue[] = [2n ** 62n + 1n, Buffer.from([0, 255]), "a\0é", -Infinity, 0.1, null]
    const { results } = await onServer(() => {
      const database = connect("a.db", { readBigInts: true })
      database.exec("CREATE TABLE IF NOT EXISTS a (value, at DEFAULT current_timestamp)")
      if (Date.now() < Date.UTC(2026, 0, 1, 0, 0, 1)) {
        database.function("uuid", () => crypto.randomUUID())
        database.exec("INSERT INTO a (value) VALUES (random()), (randomblob(4)), (uuid()), (unixepoch('subsec'))")
        for (const value of values) database.prepare("INSERT INTO a (value) VALUES (?)").run(value)
      }
      return [...database.prepare("SELECT * FROM a").iterate()]
    }, "crash:server@2s+100")
    expect(results[0]).toHaveLength(10)
    expect(results[0]).toContainEqual({ value: values[0], at: "2026-01-01 00:00:00" })
    expect(results[1]).toEqual(results[0])
  })

  it("fails the writes on a full disk, rolls them back, and shows all statements in the trace", async () => {
    const { results, trace } = await onServer(async () => {
      const database = connect("a.db")
      const insert = (n: number) => database.prepare("INSERT INTO a\n VALUES (?)").run(n)
      database.exec("CREATE TABLE a (n); BEGIN")
      insert(1)
      await sleep(1500)
      for (const write of [() => database.exec("COMMIT"), () => insert(2)]) attempt(write)
      database.exec("CREATE TABLE IF NOT EXISTS a (n)")
      await sleep(1000)
      insert(3)
      return [database, connect("a.db")].map((each) => each.prepare("SELECT * FROM a").all())
    }, "full:server@1s+1s")
    expect(results).toEqual([[[{ n: 3 }], [{ n: 3 }]]])
    const facts = [...trace].flatMap(({ kind, value }) => (kind === Kind.fact ? formatPlainData(value) : []))
    expect(facts.slice(2, 5)).toEqual([
      "SQLite INSERT INTO a VALUES (1)",
      "SQLite COMMIT → database or disk is full",
      "SQLite INSERT INTO a VALUES (2) → database or disk is full",
    ])
  })

  it("reports a missing, read-only or damaged file as SQLite does", async () => {
    const { results } = await onServer(() => {
      const write = (path: string, readOnly = false) =>
        attempt(() => connect(path, { readOnly }).exec("CREATE TABLE IF NOT EXISTS a (n); INSERT INTO a VALUES (1)"))
      const errors = [write("missing/a.db"), write("a.db", true), write("a.db"), write("a.db", true)]
      writeFileSync("a.db", readFileSync("a.db", "latin1").replace("TABLE", "CABLE"), "latin1")
      return [...errors, write("a.db")]
    })
    expect(results[0]).toEqual([
      "unable to open database file",
      "unable to open database file",
      undefined,
      "attempt to write a readonly database",
      "database disk image is malformed",
    ])
  })

  it.each(["ATTACH 'b.db' AS b", "VACUUM INTO 'b.db'", "CREATE TEMP TABLE a (n)"])("refuses %s", async (sql) => {
    const { defect } = await onServer(() => connect("a.db").exec(`SELECT 1; ${sql}`))
    expect(defect).toMatch(/ of SQLite.*sqlite\.test\.ts:\d+/s)
  })

  it("lets a finished run be garbage collected while its database is open", async () => {
    const program = () => void connect("a.db").exec("CREATE TABLE a (n)")
    const traceOfRun = async () => new WeakRef((await onServer(program)).trace)
    const first = await traceOfRun()
    // The sandbox keeps the most recent simulation.
    await traceOfRun()
    await outsidePromises(collectGarbage)
    expect(first.deref() === undefined).toBe(true)
  })
})
