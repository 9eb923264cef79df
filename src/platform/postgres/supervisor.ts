/**
 * Starts and removes the real servers of this process, through one shell script. The script ends when its input closes, so it also
 * cleans up after `kill -9`. A run is synchronous, so everything here waits by polling.
 */
import { spawn, spawnSync } from "node:child_process"
import { randomUUID } from "node:crypto"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, dirname, join, resolve } from "node:path"
import { DefinitionError } from "#kit"
import { timeouts } from "./overrides.ts"

/** An error of the real server or of its installation. The command prints it as one line. */
export const postgresError = (problem: string): Error => new DefinitionError(`postgres: ${problem}`)

const patienceMillis = 60_000
const neverNotified = new Int32Array(new SharedArrayBuffer(4))

/** Calls `attempt` until it returns a value, with growing pauses. It receives the milliseconds that have passed. */
export const poll = <A>(what: string, attempt: (waited: number) => A | undefined): A => {
  for (let waited = 0; waited < patienceMillis; ) {
    const value = attempt(waited)
    if (value !== undefined) return value
    const pause = Math.min(0.05 + waited / 4, 5)
    Atomics.wait(neverNotified, 0, 0, pause)
    waited += pause
  }
  throw postgresError(`${what} took more than ${patienceMillis / 1000} s of real time`)
}

/** Sends a signal to a process that may have ended. */
export const signal = (pid: number, name: NodeJS.Signals): void => {
  try {
    if (pid > 0) process.kill(pid, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error
  }
}

/** The folders in which Debian, Red Hat and Homebrew install each major version, with the newest first. */
const versionedFolders = (): readonly string[] =>
  fs
    .globSync(["/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/{opt/homebrew,usr/local}/opt/postgresql@*/bin"])
    .sort((a, b) => b.localeCompare(a, "en", { numeric: true }))

/** The folder that has Postgres's programs, if they are installed. */
export const findPostgres = ({ SNOWGLOBE_POSTGRES: chosen, PATH = "" } = process.env): string | undefined =>
  (chosen ? [chosen] : [...PATH.split(delimiter), ...versionedFolders()])
    .map((folder) => resolve(folder, "initdb"))
    .flatMap((initdb) => (fs.existsSync(initdb) ? dirname(fs.realpathSync(initdb)) : []))
    // Packages of the client library have `initdb` without a server.
    .find((folder) => fs.existsSync(join(folder, "postgres")))

/**
 * Each line of input starts a server on a copy of a folder. When the server ends, the copy becomes a template if it has a file
 * `keep`, and is removed otherwise. A stopped backend must continue before it can quit. Only the database `postgres` is kept,
 * because copying takes much of the time of a run.
 */
const script = `
bin=$1 root=$2
mkdir -m 700 "$root" && cd "$root" || exit
clean() {
  trap '' HUP INT TERM
  while set -- server*/; [ "$1" != "server*/" ]; do
    for each; do kill -s QUIT $(head -n 1 $each/postmaster.pid); kill -s CONT $(cat $each/backends); done
    sleep 0.05
  done
  cd / && rm -rf "$root"
}
trap clean EXIT
trap exit HUP INT TERM
if "$bin/initdb" -D new -U postgres -A trust -E UTF8 --no-locale --no-sync --wal-segsize=1 >/dev/null 2>log
then rm -rf new/base/1 $(ls -d new/base/* | sort -t / -k 3 -n | sed -n 2p); mv new empty
else mv log failed; fi
while read -r from name; do
  mkdir -m 700 $name
  {
    cp -R $from/. $name && "$bin/postgres" -D $name -k "$root/$name"
    if [ -e $name/keep ]; then rm $name/keep; mv $name template-$name; else mv $name.log $name.ended; rm -rf $name; fi
  } >$name.log 2>&1 &
done`

/** Nothing happens in the background or by the real clock, plans are serial, and nothing needs to survive the run. */
const settings = `listen_addresses='' fsync=off full_page_writes=off wal_level=minimal max_wal_senders=0 restart_after_crash=off
  autovacuum=off bgwriter_lru_maxpages=0 checkpoint_timeout=1d deadlock_timeout=1d max_worker_processes=0 jit=off
  max_parallel_workers_per_gather=0 max_parallel_maintenance_workers=0 synchronize_seqscans=off max_prepared_transactions=20
  shared_buffers=16MB dynamic_shared_memory_type=mmap max_connections=100 max_wal_size=1GB timezone=UTC log_timezone=UTC
  log_min_messages=fatal log_min_error_statement=panic log_checkpoints=off datestyle='iso,mdy' port=5432`

/** Postgres refuses to run as root, so it then runs as the user `nobody`. */
const nobody = 65_534
const isRoot = process.getuid?.() === 0
const asServer = { cwd: "/", ...(isRoot && { uid: nobody, gid: nobody }) }
const asWhom = isRoot ? " as the user nobody" : ""
const oldestVersion = 14

/** The path of a Unix socket has at most 103 bytes, and the server's socket is 3 levels below this folder. */
const maxFolderBytes = 52

/** The folder for temporary files, or /tmp if the server cannot use that one. */
const temporaryFolder = (): string => {
  const folder = [resolve(tmpdir()), "/tmp"]
    // The server reads the folder of its socket as a list with commas.
    .filter((each) => Buffer.byteLength(each) <= maxFolderBytes && !each.includes(","))
    .find((each) => spawnSync("/bin/sh", ["-c", 'cd "$0" && test -w .', each], asServer).status === 0)
  if (folder !== undefined) return folder
  throw postgresError(`cannot write to ${tmpdir()}${asWhom}; set TMPDIR to a writable folder with a short path`)
}

export class Supervisor {
  static #shared: Supervisor | undefined
  readonly #root: string
  readonly #input: number
  #servers = 0

  /** The supervisor of this process. The first use runs `initdb`. */
  static get shared(): Supervisor {
    Supervisor.#shared ??= new Supervisor()
    return Supervisor.#shared
  }

  private constructor() {
    if (process.platform === "win32") throw postgresError("this node needs Unix signals; on Windows, use WSL")
    const bin = findPostgres()
    const { SNOWGLOBE_POSTGRES: chosen } = process.env
    if (bin === undefined)
      throw postgresError(
        `initdb was not found${chosen ? ` in ${chosen}` : ""}; install Postgres (apt install postgresql, or brew install postgresql@17), or set SNOWGLOBE_POSTGRES to its bin folder`,
      )
    this.#root = join(temporaryFolder(), `snowglobe-pg-${randomUUID().slice(0, 8)}`)
    // The environment has no PG variables, and the script has its own session, so that Ctrl-C does not interrupt it.
    const child = spawn("/bin/sh", ["-c", script, "snowglobe-postgres", bin, this.#root], {
      env: { PATH: `/usr/bin:/bin:${process.env.PATH}`, LC_ALL: "C", LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH },
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
      ...asServer,
    })
    child.on("error", () => {}).unref()
    // The stream would need the event loop, so commands go to its file descriptor.
    const { _handle: pipe } = child.stdin as unknown as { _handle: { fd: number; unref(): void; close(): void } }
    pipe.unref()
    this.#input = pipe.fd
    process.once("exit", () => {
      pipe.close()
      poll("cleaning up", (waited) => (waited > 5000 || !fs.existsSync(this.#root) ? true : undefined))
    })
    poll("initdb", () => {
      if (this.has("failed")) throw postgresError(`${bin}/initdb failed${asWhom}: ${this.firstLineOf("failed")}`)
      return this.has("empty") || undefined
    })
    const version = Number(this.firstLineOf("empty/PG_VERSION"))
    if (version < oldestVersion) throw postgresError(`${bin} has version ${version}; install ${oldestVersion} or newer`)
    const simulated = Object.entries(timeouts).map(([name, value]) => `snowglobe.${name}=${value}`)
    fs.writeFileSync(this.path("empty/postgresql.conf"), [...settings.split(/\s+/), ...simulated].join("\n"))
  }

  path(name: string): string {
    return join(this.#root, name)
  }

  has(name: string): boolean {
    return fs.existsSync(this.path(name))
  }

  firstLineOf(name: string): string {
    return fs.readFileSync(this.path(name), "utf8").split("\n")[0] ?? ""
  }

  /** Starts a server in the background on a copy of the folder `template`, and returns the name of its folder. */
  start(template: string): string {
    const name = `server${++this.#servers}`
    fs.writeSync(this.#input, `${template} ${name}\n`)
    return name
  }
}
