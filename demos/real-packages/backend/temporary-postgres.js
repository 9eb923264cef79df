/** A real Postgres server for the scripts that run without Snowglobe. It is removed when the process exits. */
import { spawnSync } from "node:child_process"
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs"
import { connect, createServer } from "node:net"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"

const debian = "/usr/lib/postgresql"
const bin = [
  process.env.SNOWGLOBE_POSTGRES,
  ...process.env.PATH.split(delimiter),
  ...(existsSync(debian) ? readdirSync(debian).map((version) => join(debian, version, "bin")) : []),
].find((folder) => folder && existsSync(join(folder, "initdb")))

const fail = (message) => {
  console.error(message)
  process.exit(2)
}

/**
 * Starts the server behind a TCP proxy, and returns the proxy's URL. `delayOf` receives the text of each request, and returns the
 * milliseconds for which the proxy holds back the responses on that connection.
 */
export const startPostgres = async (delayOf = () => 0) => {
  if (!bin) fail("This script needs Postgres. Install it, and put the folder with initdb on the PATH.")
  const folder = mkdtempSync(join(tmpdir(), "postgres-"))
  // Postgres refuses to run as root, so it then runs as the user nobody.
  const user = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : undefined
  if (user) chmodSync(folder, 0o777)
  const run = (program, ...args) => spawnSync(join(bin, program), ["-D", "data", ...args], { cwd: folder, ...user })
  process.on("exit", () => {
    run("pg_ctl", "stop", "-m", "immediate")
    rmSync(folder, { recursive: true })
  })
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(2))
  for (const command of [
    ["initdb", "-U", "app", "-A", "trust", "--no-sync"],
    ["pg_ctl", "start", "-l", "log", "-o", `-h '' -p 5432 -k '${folder}'`],
  ]) {
    const { status, stderr } = run(...command)
    if (status !== 0) fail(`${command[0]} failed: ${stderr}`)
  }

  const proxy = createServer({ noDelay: true }, (app) => {
    const db = connect(join(folder, ".s.PGSQL.5432"))
    let held = Promise.resolve()
    app.on("data", (data) => {
      const delay = delayOf(String(data))
      if (delay > 0) held = held.then(() => new Promise((resolve) => setTimeout(resolve, delay)))
      db.write(data)
    })
    db.on("data", (data) => {
      held = held.then(() => app.write(data))
    })
    app.on("error", () => {}).on("close", () => db.destroy())
    db.on("error", () => {}).on("close", () => app.destroy())
  })
  await new Promise((resolve) => proxy.listen(0, "127.0.0.1", resolve))
  return `postgres://app@127.0.0.1:${proxy.address().port}/postgres`
}
