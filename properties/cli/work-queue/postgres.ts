/**
 * A Postgres server for tests: the one in TEST_DATABASE_URL, or a temporary instance of the local installation. Snowglobe's tables are dropped
 * before and after the tests.
 */
import { execFileSync, spawnSync } from "node:child_process"
import { chownSync, globSync, mkdtempSync, rmSync } from "node:fs"
import { createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { PgClient } from "@effect/sql-pg"
import * as Effect from "effect/Effect"
import * as Redacted from "effect/Redacted"
import { SqlClient } from "effect/sql/SqlClient"

const given = process.env.TEST_DATABASE_URL
const folders = [...(process.env.PATH ?? "").split(":"), ...globSync("/usr/lib/postgresql/*/bin")]
const programs = folders.find((folder) => globSync(join(folder, "{initdb,pg_ctl,postgres}")).length === 3)

/** Why the tests must be skipped, or undefined if Postgres is available. */
export const skipReason =
  (given ?? programs) ? undefined : "there is no Postgres: install one, or set TEST_DATABASE_URL"

export interface Server {
  readonly url: string
  /** Crashes the server and starts it again. It does nothing to the server in TEST_DATABASE_URL. */
  readonly restart: () => void
  readonly stop: () => Promise<void>
}

const freePort = (): Promise<number> =>
  new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const address = server.address()
      server.close(() => resolve(typeof address === "object" && address !== null ? address.port : 0))
    })
  })

/** The rows of a statement. */
export const query = (url: string, statement: string): Promise<readonly unknown[]> =>
  Effect.flatMap(SqlClient, (sql) => sql.unsafe(statement)).pipe(
    Effect.provide(PgClient.layer({ url: Redacted.make(url) })),
    Effect.runPromise,
  )

const clear = (url: string): Promise<unknown> =>
  query(
    url,
    "DROP TABLE IF EXISTS snowglobe_task, snowglobe_batch, snowglobe_worker, snowglobe_queue, snowglobe_queue_migrations",
  )

/** The user or group id for the server, because Postgres refuses to run as root. */
const idOf = (flag: string): number => {
  const { status, stdout } = spawnSync("id", [flag, "postgres"], { encoding: "utf8" })
  return status === 0 ? Number(stdout) : 65534
}

export const startPostgres = async (): Promise<Server> => {
  if (given === undefined) return startTemporaryPostgres()
  await clear(given)
  return { url: given, restart: () => {}, stop: async () => void (await clear(given)) }
}

export const startTemporaryPostgres = async (): Promise<Server> => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-postgres-"))
  const user = process.getuid?.() === 0 ? { uid: idOf("-u"), gid: idOf("-g") } : {}
  if (user.uid !== undefined) chownSync(folder, user.uid, user.gid)
  const data = join(folder, "data")
  const run = (program: string, ...args: readonly string[]) =>
    execFileSync(join(programs ?? "", program), ["-D", data, ...args], { ...user, cwd: folder, stdio: "ignore" })
  run("initdb", "--no-sync", "--auth=trust", "--username=snowglobe", "--encoding=UTF8", "--locale=C")
  const port = await freePort()
  const options = `-p ${port} -c listen_addresses=127.0.0.1 -c unix_socket_directories='' -c fsync=off`
  run("pg_ctl", "-w", "-o", options, "start")
  return {
    url: `postgres://snowglobe@127.0.0.1:${port}/postgres`,
    restart: () => void run("pg_ctl", "-w", "-m", "immediate", "-o", options, "restart"),
    stop: async () => {
      run("pg_ctl", "-m", "immediate", "stop")
      rmSync(folder, { recursive: true, force: true })
    },
  }
}
