/** The slow counterpart of sqlite.test.ts. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { DatabaseSync } from "node:sqlite"
import * as fc from "fast-check"
import { afterAll, describe, expect, it } from "vitest"
import { drawValues } from "#simulator/run"
import { runs } from "../../support/thorough/scale.ts"
import { simulate } from "../network/simulate.ts"
import { attempt, connect } from "./sqlite.fixtures.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-sqlite-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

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
  it("gives the same results as a real file, for random programs on two connections", async () => {
    const programs = drawValues(fc.array(step, { maxLength: 40, size: "max" }), { seed: 3, numRuns: runs(40) })
    const { response } = await simulate({ server: () => {} }, () =>
      programs.map((steps, nth) => resultsOf(`${nth}.db`, steps)),
    )
    expect(response).toEqual(programs.map((steps, nth) => resultsOf(join(folder, `${nth}.db`), steps)))
  })
})
