/**
 * Starts and removes the real servers of this process, through one shell script for each kind of server. The script ends when its
 * input closes, so it also cleans up after `kill -9`. A run is synchronous, so everything here waits by polling.
 */
import { spawn, spawnSync } from "node:child_process"
import { randomUUID } from "node:crypto"
import fs from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, join, resolve } from "node:path"
import type { Pipe } from "./socket.ts"

/** Creates the one-line error of a kind of server. */
type ErrorOf = (problem: string) => Error

const patienceMillis = 60_000
const neverNotified = new Int32Array(new SharedArrayBuffer(4))

/** Returns a function that calls `attempt` until it returns a value, with growing pauses. It receives the milliseconds that have passed. */
export const poller =
  (error: ErrorOf) =>
  <A>(what: string, attempt: (waited: number) => A | undefined): A => {
    for (let waited = 0; waited < patienceMillis; ) {
      const value = attempt(waited)
      if (value !== undefined) return value
      const pause = Math.min(0.05 + waited / 4, 5)
      Atomics.wait(neverNotified, 0, 0, pause)
      waited += pause
    }
    throw error(`${what} took more than ${patienceMillis / 1000} s of real time`)
  }

/** Sends a signal to a process that may have ended. */
export const signal = (pid: number, name: NodeJS.Signals): void => {
  try {
    if (pid > 0) process.kill(pid, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error
  }
}

/** The paths of the programs with these names: in the folder that the user has chosen, or else on the PATH and in `others`. */
export const findPrograms = (names: readonly string[], chosen?: string, others: readonly string[] = []): string[] =>
  (chosen ? [chosen] : [...(process.env.PATH ?? "").split(delimiter), ...others])
    .flatMap((folder) => names.map((name) => resolve(folder, name)))
    .filter((path) => fs.existsSync(path))

/** No server runs as root, which Postgres refuses anyway. It then runs as the user `nobody`. */
const nobody = 65_534
const isRoot = process.getuid?.() === 0
const asServer = { cwd: "/", ...(isRoot && { uid: nobody, gid: nobody }) }
export const asWhom = isRoot ? " as the user nobody" : ""

/** The path of a Unix socket has at most 103 bytes, and the server's socket is 3 levels below this folder. */
const maxFolderBytes = 52

/** The folder for temporary files, or /tmp if the server cannot use that one. */
const temporaryFolder = (): string | undefined =>
  [resolve(tmpdir()), "/tmp"]
    // Postgres reads the folder of its socket as a list with commas.
    .filter((each) => Buffer.byteLength(each) <= maxFolderBytes && !each.includes(","))
    .find((each) => spawnSync("/bin/sh", ["-c", 'cd "$0" && test -w .', each], asServer).status === 0)

const prologue = `
bin=$1 root=$2
mkdir -m 700 "$root" && cd "$root" || exit
clean() {
  trap '' HUP INT TERM
  while set -- server*/; [ "$1" != "server*/" ]; do
    for each; do quit $each; done
    sleep 0.05
  done
  cd / && rm -rf "$root"
}
trap clean EXIT
trap exit HUP INT TERM`

interface ShellOptions {
  /** A short name for the temporary folder. */
  readonly name: string
  /** The value of `$bin` in the script. */
  readonly bin: string
  /**
   * It runs in the temporary folder `$root`, and reads the lines of `start`. It must create a folder for each server, remove that
   * folder when the server has ended, and define `quit FOLDER`, which ends a server.
   */
  readonly script: string
  readonly error: ErrorOf
}

export class Shell {
  readonly #root: string
  readonly #input: number
  #servers = 0

  constructor({ name, bin, script, error }: ShellOptions) {
    if (process.platform === "win32") throw error("this node needs Unix signals; on Windows, use WSL")
    const folder = temporaryFolder()
    if (folder === undefined)
      throw error(`cannot write to ${tmpdir()}${asWhom}; set TMPDIR to a writable folder with a short path`)
    this.#root = join(folder, `snowglobe-${name}-${randomUUID().slice(0, 8)}`)
    // The environment has no settings of the server, and the script has its own session, so that Ctrl-C does not interrupt it.
    const child = spawn("/bin/sh", ["-c", prologue + script, `snowglobe-${name}`, bin, this.#root], {
      env: { PATH: `/usr/bin:/bin:${process.env.PATH}`, LC_ALL: "C", LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH },
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
      ...asServer,
    })
    child.on("error", () => {}).unref()
    // The stream would need the event loop, so commands go to its file descriptor.
    const { _handle: pipe } = child.stdin as unknown as { _handle: Pipe }
    pipe.unref()
    this.#input = pipe.fd
    process.once("exit", () => {
      pipe.close()
      poller(error)("cleaning up", (waited) => (waited > 5000 || !fs.existsSync(this.#root) ? true : undefined))
    })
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

  /** Starts a server in the background, and returns the name of its folder. The script reads `argument` and that name. */
  start(argument: string): string {
    const name = `server${++this.#servers}`
    fs.writeSync(this.#input, `${argument} ${name}\n`)
    return name
  }
}
