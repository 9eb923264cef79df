/** No real server, script or temporary folder outlives its command, whichever of their processes gets a signal. */

import { spawn } from "node:child_process"
import { once } from "node:events"
import { chmodSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { describe, expect, it, onTestFinished } from "vitest"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"
import { findRedis } from "../../../src/platform/redis/server.ts"
import { signal } from "../../../src/platform/server/supervisor.ts"
import { eventually } from "../../support/eventually.ts"
import { nodeFlags } from "../../support/node-flags.ts"
import { processes } from "../../support/processes.ts"

const fixture = join(import.meta.dirname, "../../support/fixtures/servers.ts")

/** Starts the fixture, and finds the processes that it has started. */
const start = async (server: string, then: "block" | "idle" | "finished" | "search") => {
  const folder = mkdtempSync(join(tmpdir(), "servers-"))
  chmodSync(folder, 0o777)
  // The servers must ignore these settings.
  const env = { ...process.env, TMPDIR: folder, PGDATA: "/nowhere", PGHOST: "nowhere", PGPORT: "1" }
  const child = spawn(process.execPath, [...nodeFlags, fixture, server, then], {
    env,
    stdio: ["pipe", "pipe", "inherit"],
  })
  // Reading starts now, because Node discards the output of a child that exits without a reader.
  const output = text(child.stdout)
  await once(child.stdout, "data")
  const scripts = processes().filter(({ parent, command }) => parent === child.pid && command.startsWith("/bin/sh"))
  const pidOf = (name: string) => scripts.find(({ command }) => command.includes(name))?.pid ?? Number.NaN
  const pids = { command: child.pid ?? Number.NaN, supervisor: pidOf(folder), guard: pidOf("snowglobe-guard") }
  // Each backend of Postgres has a process group of its own.
  const backends = then === "block" ? globSync(join(folder, "*/server*/backends")) : []
  const groups = [
    ...scripts.map(({ pid }) => pid),
    ...backends.flatMap((file) => readFileSync(file, "utf8").split(" ")),
  ]
  const started = () => processes().filter(({ group }) => groups.map(Number).includes(group) && group > 0)
  onTestFinished(() => {
    child.kill("SIGKILL")
    for (const { pid } of started()) signal(pid, "SIGKILL")
    rmSync(folder, { recursive: true, force: true })
  })
  return { child, output, folder, pids, started }
}

type Victim = "command" | "supervisor" | "supervisor's group" | "guard"

const cases: readonly (readonly [NodeJS.Signals, readonly Victim[], "block" | "idle" | "search"])[] = [
  ["SIGKILL", ["command"], "block"],
  ["SIGTERM", ["supervisor's group"], "block"],
  ["SIGKILL", ["supervisor"], "block"],
  ["SIGKILL", ["supervisor's group", "command"], "block"],
  ["SIGTERM", ["supervisor's group", "guard", "command"], "block"],
  ["SIGKILL", ["guard"], "idle"],
  ["SIGKILL", ["guard", "supervisor"], "search"],
  ["SIGTERM", ["supervisor's group"], "search"],
]

describe.each([
  ["redis", !(findRedis() instanceof Error)],
  ["postgres", findPostgres() !== undefined],
])("the servers of a %s node", (server, isInstalled) => {
  it.runIf(isInstalled).each(cases)("leave nothing behind after %s to %j (%s)", async (name, victims, then) => {
    const { output, folder, pids, started } = await start(server, then)
    await eventually(() =>
      expect(started()).toContainEqual(
        expect.objectContaining({ command: expect.stringMatching(new RegExp(`^\\S*(${server}|valkey)`)) }),
      ),
    )
    if (server === "postgres" && then === "block")
      await eventually(() => expect(started().map(({ state }) => state)).toContain("T"))
    for (const victim of victims) process.kill(victim === "supervisor's group" ? -pids.supervisor : pids[victim], name)
    // The folder goes last, and is much cheaper to poll than the processes.
    await eventually(() => expect(readdirSync(folder)).toEqual([]))
    await eventually(() => expect(started()).toEqual([]))
    if (then === "search")
      expect(await output).toBe(
        `started\n${server}: a signal has ended the supervisor of the servers; run the command again\n`,
      )
  })
})

it.runIf(findPostgres() !== undefined)("the spare servers of Postgres end when no run needs them", async () => {
  const { child, folder } = await start("postgres", "finished")
  await eventually(() =>
    expect(globSync(join(folder, "*/server*/")).every((path) => /\.(log|ended)$/.test(path))).toBe(true),
  )
  expect(child.exitCode).toBeNull()
})
