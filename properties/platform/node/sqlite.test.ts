/** `node:sqlite` in a plain Node program behaves like real SQLite, and exactly the durable transactions survive a crash. */
import { readFileSync, writeFileSync } from "node:fs"
import type { SQLInputValue } from "node:sqlite"
import { describe, expect, it } from "vitest"
import { Kind, outsidePromises } from "#simulator/kernel"
import { formatPlainData } from "#simulator/kit"
import { collectGarbage } from "../../../src/cli/process/heap.ts"
import { simulate, sleep } from "../network/simulate.ts"
import { attempt, connect } from "./sqlite.fixtures.ts"

/** Runs a program on a node at each of its starts. Returns the run, and the results of the starts. */
const onServer = async (program: () => unknown, faults = "") => {
  const results: unknown[] = []
  const server = async () => void results.push(await program())
  return { ...(await simulate({ server }, () => sleep(3000), faults)), results }
}

describe("node:sqlite", () => {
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

  it("shows a statement without its comments, and with the spaces of its values", async () => {
    const { trace } = await onServer(async () => {
      const database = connect("a.db")
      database.exec("CREATE TABLE a (note, n)")
      database.prepare("INSERT INTO a -- it's new\n VALUES (?, ?)").run("a  1.0", 2)
    })
    const facts = [...trace].flatMap(({ kind, value }) => (kind === Kind.fact ? formatPlainData(value) : []))
    expect(facts).toContain("SQLite INSERT INTO a VALUES ('a  1.0', 2)")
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

  it("reports a misdirected header as damage, although its length reaches past the end of the file", async () => {
    const { results } = await onServer(() => {
      connect("long.db").exec(`CREATE TABLE a (n); INSERT INTO a VALUES ('${"x".repeat(900)}')`)
      connect("a.db").exec("CREATE TABLE a (n); INSERT INTO a VALUES (1)")
      const [long, bytes] = [readFileSync("long.db"), readFileSync("a.db")]
      const second = long.indexOf(Buffer.of(0x5a, 0xa5)) + 1
      long.copy(bytes, 0, second, second + 13)
      writeFileSync("a.db", bytes)
      return attempt(() => connect("a.db").exec("SELECT * FROM a"))
    })
    expect(results).toEqual(["database disk image is malformed"])
  })

  it("continues a file that an older copy has replaced while it was open", async () => {
    const { results } = await onServer(() => {
      const db = connect("a.db")
      db.exec("CREATE TABLE a (n); INSERT INTO a VALUES (1)")
      const older = readFileSync("a.db")
      db.exec("INSERT INTO a VALUES (2)")
      writeFileSync("a.db", older)
      db.exec("INSERT INTO a VALUES (3)")
      return connect("a.db").prepare("SELECT group_concat(n) AS n FROM a").get()?.n
    })
    expect(results).toEqual(["1,3"])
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
