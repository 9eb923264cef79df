/** The initial state of a Postgres node: setup functions, dumps, and the names of databases. */
import { execFile } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { promisify } from "node:util"
import pg from "pg"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { holds } from "#search/testing"
import { run, tokenOfRun } from "#simulator/run"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { constantUuid, scenario as migrated } from "../../support/fixtures/postgres/migrated.ts"
import { probing } from "../../support/fixtures/postgres/system.ts"
import { fixture, responsesOf, simulate } from "./runs.ts"

const command = async (env: object, ...args: readonly string[]) => {
  const bin = join(import.meta.dirname, "../../../src/cli/bin.ts")
  const all = ["--conditions=snowglobe-source", bin, ...args, "--load", fixture("migrated.ts"), "--json"]
  const { stdout } = await promisify(execFile)(process.execPath, all, { env: { ...process.env, ...env } })
  return JSON.parse(stdout)
}

describe.skipIf(findPostgres() === undefined)("a setup function", () => {
  it("stores distinct values and keeps constants, and its run has the same digest in a new process", async () => {
    await holds(migrated, { numRuns: 1, unknown: "allow" })
    const result = await simulate(migrated)
    const counts = Object.entries({ child: 5, function: 6, server: 5 })
    expect(responsesOf(result).slice(0, 3)).toEqual([counts, [[constantUuid]], [[4]]])
    const replayed = await command({}, "replay", tokenOfRun(result) ?? "")
    expect(replayed.digest).toBe(result.digest)
  })

  it("runs once for all jobs of a command", async () => {
    const folder = mkdtempSync(join(tmpdir(), "setup-"))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const log = join(folder, "log")
    const { verdict } = await command({ SETUP_LOG: log }, "shake", migrated.name, "--runs=4", "--jobs=2")
    expect([verdict, readFileSync(log, "utf8")]).toEqual(["holds", "ran\n"])
  })

  it("needs the password of its URL, and fails in one line", async () => {
    const setup = (url: string) => new pg.Client(url.replace(/:[\w-]+@/, ":guess@")).connect()
    const scenario = probing(["read"], "", { setup })
    expect(() => run(scenario, scenario.script(1))).toThrow("use holds, breaks or the command")
    await expect(holds(scenario)).rejects.toThrow(/^postgres: setup fails: password authentication failed$/)
  })

  it("fails if it never connects to its URL, because it may have migrated another database", async () => {
    await expect(simulate(probing(["read"], "", { setup: () => {} }))).rejects.toThrow(
      /^postgres: setup never connected to the URL .*pass that URL to your tool$/,
    )
  })

  it("is given up after 60 s, and the real clock is back", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
    onTestFinished(() => void vi.useRealTimers())
    const { now } = Date
    const setup = () => new Promise(() => vi.advanceTimersByTime(60_000))
    await expect(simulate(probing(["read"], "", { setup }))).rejects.toThrow(
      /^postgres: setup has not finished after 60 s/,
    )
    expect(Date.now).toBe(now)
  })
})

describe.skipIf(findPostgres() === undefined)("a dump", () => {
  const dump = readFileSync(fixture("dump.sql"), "utf8")

  it("is restored with its data, owners, grants and settings", async () => {
    const calls = [
      "postgres://postgres@db/shop SELECT body FROM notes ORDER BY id",
      "sql: SELECT id, current_setting('work_mem'), text() FROM notes",
      "sql: DELETE FROM notes",
    ] as const
    const setup = [dump, "INSERT INTO notes VALUES (4, 'later')"]
    expect(responsesOf(await simulate(probing(calls, "", { setup })))).toEqual([
      [["it's CURRENT_DATE; $$ -- /*"], [null], ["é\\."], ["later"]],
      [[1, "5MB", "\n\\connect x\nDROP TABLE y;\n"]],
      "permission denied for table notes",
    ])
  })

  it("has its errors reported with their line", async () => {
    const line = dump.split("\n").findIndex((each) => each.startsWith("CREATE POLICY")) + 1
    const setup = dump.replace("CREATE POLICY", "CREATE POLICE")
    await expect(simulate(probing(["read"], "", { setup }))).rejects.toThrow(
      `setup fails in line ${line}: syntax error`,
    )
  })
})

describe.skipIf(findPostgres() === undefined)("a client", () => {
  it("finds the database that it names, looks up or creates, also with TLS", async () => {
    const answers = {
      "sql: SELECT current_database(), current_catalog, has_database_privilege('shop', 'create')": [
        "shop",
        "shop",
        true,
      ],
      "postgres://reader@db/shop?sslmode=require SELECT table_catalog FROM information_schema.tables LIMIT 1": ["shop"],
      "postgres://shop@db SELECT datname FROM pg_stat_activity WHERE pid = pg_backend_pid()": ["shop"],
      "postgres://db/postgres?user=app SELECT 1 FROM pg_catalog.pg_database WHERE datname = 'sought'": [1],
      [`sql: CREATE DATABASE "New" OWNER app; CREATE DATABASE shop; GRANT ALL ON DATABASE "New" TO reader;
        SELECT string_agg(datname, ' ' ORDER BY datname) FROM pg_database WHERE NOT datistemplate`]: [
        "New postgres shop sought",
      ],
    }
    const result = await simulate(probing(Object.keys(answers) as [string]))
    expect(responsesOf(result)).toEqual(Object.values(answers).map((row) => [row]))
  })

  it.each([
    "postgres://app@db/shop?replication=database IDENTIFY_SYSTEM",
    "sql: SELECT pg_create_logical_replication_slot('slot', 'pgoutput')",
  ])("is refused logical replication, which ends the run if a call fails with that error: %s", async (call) => {
    const { defect, warnings } = await simulate(probing([call]))
    const gap = "logical replication (change data capture)"
    expect(defect).toContain(`c1 used ${gap}`)
    expect(warnings).toEqual([expect.stringContaining(`not simulated: ${gap}. If that matters: let the program poll`)])
  })
})
