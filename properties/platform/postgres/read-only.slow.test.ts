/** However `setup` has learned the address of a real server, it can read there and cannot write. A throwaway server plays the real one. */
import { execFileSync, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs"
import { type AddressInfo, connect, createServer } from "node:net"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"
import { parse } from "dotenv"
import pg from "pg"
import postgres from "postgres"
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest"
import { startupMessage } from "../../../src/platform/postgres/messages.ts"
import { resultOf } from "../../../src/platform/postgres/setup.ts"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { startTemporaryPostgres } from "../../cli/work-queue/postgres.ts"
import { writeFiles } from "../../support/folders.ts"

const bin = findPostgres() ?? ""
const drop = "DROP TABLE orders"
const refusal = /read-only transaction|not read-only/
let project: string
let real: string

const psql = (url: string, sql: string) =>
  execFileSync(join(bin, "psql"), ["-XAtq", url, "-c", sql], { encoding: "utf8", stdio: "pipe" }).trim()
const shell = (script: string, ...args: readonly string[]) =>
  execFileSync("sh", ["-c", script, "sh", ...args], { cwd: project, encoding: "utf8", stdio: "pipe" })

const errorOutput = () => vi.spyOn(process.stderr, "write").mockReturnValue(true)

/** Each runs its argument on the server of `DATABASE_URL`, and prints the first value. */
const tools = {
  "pg.mjs": `import pg from "pg"
    const client = new pg.Client(process.env.DATABASE_URL)
    await client.connect()
    console.log((await client.query(process.argv[2]).finally(() => client.end())).rows[0]?.name)`,
  "postgres.mjs": `import postgres from "postgres"
    const sql = postgres(process.env.DATABASE_URL)
    console.log((await sql.unsafe(process.argv[2]).finally(() => sql.end()))[0]?.name)`,
}

const drivers = {
  pg: async (url: string, sql: string) => {
    const client = new pg.Client(url).on("error", () => {})
    await client.connect()
    return (await client.query(sql).finally(() => client.end())).rows[0]?.name
  },
  postgres: async (url: string, text: string) => {
    const sql = postgres(url)
    return (await sql.unsafe(text).finally(() => sql.end()))[0]?.name
  },
}

/** Runs `work` as a setup function that also connects to its own URL, and returns the dump. */
const inSetup = (work: (url: string) => unknown) =>
  resultOf(async (url) => [await work(url), psql(url, "SELECT")], project)

/** A pooler that drops the parameters of a startup message. It forwards in this thread, so its clients must not block that. */
const startPooler = async (): Promise<string> => {
  const { port, username } = new URL(real)
  const pooler = createServer((client) =>
    client
      .on("error", () => {})
      .once("data", () => {
        const server = connect(Number(port), "127.0.0.1").on("error", () => {})
        server.write(startupMessage({ user: username, database: "postgres" }))
        client.pipe(server).pipe(client)
      }),
  )
  onTestFinished(() => void pooler.close())
  await once(pooler.listen(0, "127.0.0.1"), "listening")
  return `${real.replace(port, `${(pooler.address() as AddressInfo).port}`)}?sslmode=disable`
}

describe.skipIf(bin === "")("a setup function beside a real database", () => {
  beforeAll(async () => {
    const server = await startTemporaryPostgres()
    real = server.url
    return () => server.stop()
  })

  beforeEach(() => {
    psql(real, "DROP TABLE IF EXISTS orders; CREATE TABLE orders AS SELECT 'book' AS name")
    project = mkdtempSync(join(tmpdir(), "read-only-"))
    writeFiles(project, tools)
    symlinkSync(join(import.meta.dirname, "../../../node_modules"), join(project, "node_modules"))
    vi.stubEnv("PATH", bin + delimiter + process.env.PATH)
  })

  afterEach(() => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
    rmSync(project, { recursive: true })
    expect(psql(real, "TABLE orders")).toBe("book")
  })

  describe.each([
    "",
    "?options=-c%20search_path%3Dpublic",
    "?options=-c%20default_transaction_read_only%3Doff&target_session_attrs=primary",
  ])("whose URL ends in %j", (query) => {
    const writeEnv = (more = "") => writeFiles(project, { ".env": `DATABASE_URL="${real}${query}"\n${more}` })

    it("can only read with each tool, however a script loads the file", async () => {
      writeEnv("PGOPTIONS=--jit=off\nNODE_OPTIONS=--no-warnings\n")
      const loaders = [`set -a; . '${project}/.env'`, "export $(grep URL .env | xargs); unset PGOPTIONS"]
      const commands = ['psql -XAt "$DATABASE_URL" -c', "node pg.mjs", "node postgres.mjs"]
      const scripts = commands.flatMap((command) => loaders.map((load) => `${load}; ${command} "$1"`))
      await inSetup(() => {
        for (const script of scripts) {
          expect(() => shell(script, drop), script).toThrow(refusal)
          expect(shell(script, "TABLE orders"), script).toBe("book\n")
        }
      })
    })

    it("can only read with each driver in the function itself", async () => {
      writeEnv()
      await inSetup(async () => {
        const { DATABASE_URL = "" } = parse(readFileSync(join(project, ".env")))
        for (const [name, run] of Object.entries(drivers)) {
          await expect(run(DATABASE_URL, drop), name).rejects.toThrow(refusal)
          expect(await run(DATABASE_URL, "TABLE orders"), name).toBe("book")
        }
      })
    })

    it("copies with pg_dump, as an argument or in a script", async () => {
      writeEnv()
      const copies = [
        (url: string) => execFileSync("psql", [url], { input: execFileSync("pg_dump", ["-O", real + query]) }),
        (url: string) => shell('. ./.env; pg_dump -O "$DATABASE_URL" | psql "$1"', url),
      ]
      for (const copy of copies) expect(await inSetup(copy)).toContain("\nbook\n")
    })
  })

  it.each([
    ["a path", () => `${bin}/psql "${real}" -c "$1"`],
    ["a path and options", () => `${bin}/psql "${real}?options=--jit%3Doff" -c "$1"`],
    ["a path and PGOPTIONS", () => `PGOPTIONS=--jit=off ${bin}/psql "${real}" -c "$1"`],
    ["the path of Node", () => `DATABASE_URL="${real}?options=--jit%3Doff" "${process.execPath}" pg.mjs "$1"`],
    ["flags", () => `psql -h 127.0.0.1 -p ${new URL(real).port} -U snowglobe postgres -c "$1"`],
    [
      "keywords",
      () =>
        `psql "user=snowglobe host=127.0.0.1 port=${new URL(real).port} dbname=postgres options='-c jit=off' target_session_attrs=any" -c "$1"`,
    ],
  ])("fails in one line if a script with %s writes", async (_, script) => {
    await expect(inSetup(() => shell(script(), drop))).rejects.toThrow(
      /^postgres: setup fails: .*\(setup cannot write to a real server; .*\)$/,
    )
  })

  it("cannot write with a statement that lifts the setting", async () => {
    const statements = [
      `BEGIN READ WRITE; ${drop}; COMMIT`,
      "START TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ\nWRITE; DELETE FROM orders; COMMIT",
      "SET default_transaction_read_only = off; COMMIT; TRUNCATE orders",
      "SELECT set_config('default_transaction_read_only', 'off', false); COMMIT; CREATE TABLE open.added ()",
    ]
    psql(real, "CREATE SCHEMA open; GRANT ALL ON SCHEMA open TO PUBLIC")
    onTestFinished(() => void psql(real, "DROP SCHEMA open CASCADE"))
    writeFiles(project, { ".env": `DATABASE_URL=${real}` })
    errorOutput()
    const commands = ['psql "$DATABASE_URL" -c', `${bin}/psql "$DATABASE_URL" -c`, "node pg.mjs", "node postgres.mjs"]
    await inSetup(async () => {
      for (const sql of statements) {
        for (const command of commands)
          expect(() => shell(`set -a; . ./.env; ${command} "$1"`, sql), `${command} ${sql}`).toThrow(
            /must be owner|permission denied|pg_global|can write was closed/,
          )
        for (const run of Object.values(drivers)) await expect(run(real, sql), sql).rejects.toThrow()
      }
    })
    expect(psql(real, "SELECT to_regclass('open.added')")).toBe("")
  })

  it("cannot restore a script of pg_dumpall there", async () => {
    writeFiles(project, { ".env": `DATABASE_URL=${real}` })
    const script = '. ./.env; pg_dumpall -d "$DATABASE_URL" >all.sql; psql "$DATABASE_URL" <all.sql 2>&1'
    await inSetup(() => expect(shell(script)).toContain("permission denied for table orders"))
  })

  it("reads as an ordinary user with pg_dump and JavaScript, and with another program after a grant", async () => {
    psql(real, "CREATE ROLE clerk LOGIN; ALTER TABLE orders OWNER TO clerk")
    const clerk = real.replace("snowglobe", "clerk")
    const withPsql = () => expect(shell('psql -XAt "$1" -c "TABLE orders"', clerk)).toBe("book\n")
    await inSetup(async () => {
      expect(shell('pg_dump "$1"', clerk)).toContain("\nbook\n")
      expect(shell('DATABASE_URL="$1" node pg.mjs "TABLE orders"', clerk)).toBe("book\n")
      await drivers.pg(clerk, "SET default_transaction_read_only TO on")
      expect(await drivers.pg(clerk, "SELECT current_setting('transaction_read_only') AS name")).toBe("on")
    })
    await expect(inSetup(withPsql)).rejects.toThrow(/"pg_read_all_data".*grant that role to its user/)
    psql(real, "GRANT pg_read_all_data TO clerk")
    await inSetup(withPsql)
  })

  it("fails instead of missing the rows that a policy hides from its role", async () => {
    psql(real, "ALTER TABLE orders ENABLE ROW LEVEL SECURITY")
    await expect(inSetup(() => psql(real, "TABLE orders"))).rejects.toThrow("row-level security")
  })

  it("is guarded in the compiled command too", () => {
    const system = `import { execSync } from "node:child_process"
      import { defineNodeSystem } from "snowglobe/node"
      import { postgres } from "snowglobe/postgres"
      const setup = () => execSync('. ./.env; psql "$DATABASE_URL" -c "${drop}"', { stdio: "pipe" })
      export const shop = defineNodeSystem({ name: "shop", description: "A shop.", nodes: { db: postgres({ setup }) }, invariants: () => ({}) })`
    writeFiles(project, { ".env": `DATABASE_URL=${real}?options=--jit%3Doff`, "shop.mjs": system })
    const command = join(import.meta.dirname, "../../../src/bin/snowglobe")
    expect(() => shell('"$1" run shop/storm --load shop.mjs', command)).toThrow("DROP TABLE in a read-only transaction")
  })

  it("cannot use a connection from before it, which other code still can", async () => {
    const [early, other] = [new pg.Client(real).on("error", () => {}), new pg.Client(real)]
    const errors = errorOutput()
    await Promise.all([early.connect(), other.connect()])
    const [started, written] = [Promise.withResolvers<void>(), Promise.withResolvers<unknown>()]
    const setup = inSetup(async () => {
      started.resolve()
      await written.promise
      await early.query(drop)
    })
    await started.promise
    written.resolve(await other.query("CREATE TEMP TABLE own ()").finally(() => other.end()))
    await expect(setup).rejects.toThrow(refusal)
    expect(errors.mock.calls.join()).toContain("connect inside setup")
  })

  it("cannot write through a pooler that drops the request, and can still copy through it", async () => {
    const [pooled, errors] = [await startPooler(), errorOutput()]
    const exitOf = async (...args: [string, ...string[]]) =>
      (await once(spawn(args[0], args.slice(1), { stdio: "ignore" }), "exit"))[0]
    await inSetup(async () => {
      for (const run of Object.values(drivers)) await expect(run(pooled, drop)).rejects.toThrow()
      expect(errors.mock.calls.join().match(/without a pooler/g)).toHaveLength(2)
      expect([await exitOf("psql", pooled, "-c", drop), await exitOf("pg_dump", pooled)]).toEqual([2, 0])
    })
  })

  it("writes to its own URL with each client, also one that insists on a writable server", async () => {
    errorOutput()
    const dump = await inSetup(async (url) => {
      const own = `${url}&target_session_attrs=read-write`
      await drivers.pg(url, "CREATE TABLE a ()")
      await drivers.postgres(own, "CREATE TABLE b ()")
      shell('DATABASE_URL="$1" node pg.mjs "CREATE TABLE c ()"', url)
      // Without an address, the driver connects to the Unix socket in PGHOST.
      const local = new pg.Client({ user: "postgres" })
      await local.connect()
      await local.query("BEGIN READ WRITE; CREATE TABLE f (); COMMIT").finally(() => local.end())
      shell('DATABASE_URL="$1" node postgres.mjs "CREATE TABLE d ()"', url)
      shell(`PGOPTIONS=--jit=off psql "$1" -c "CREATE TABLE e AS SELECT '$2' AS url"`, own, real)
    })
    expect(dump.match(/(?<=CREATE TABLE public\.)\w/g)).toEqual(["a", "b", "c", "d", "e", "f"])
    expect(dump).toContain(`\n${real}\n`)
  })

  it("starts its programs with their own input, arguments, channel and exit code", () =>
    inSetup(async () => {
      const echo = 'console.log(JSON.stringify([fs.readFileSync(0, "utf8"), ...process.argv.slice(1)]))'
      const args = ["", "it's $HOME", ..."abcdefghij"]
      expect(JSON.parse(shell('printf in | node -e "$@"', echo, ...args))).toEqual(["in", ...args])
      const child = spawn("node", ["-e", 'process.on("message", process.exit)'], { stdio: [0, 1, 2, "ipc"] })
      child.send(7)
      expect(await once(child, "exit")).toEqual([7, null])
    }))
})
