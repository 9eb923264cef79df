/**
 * Searches on a real Postgres queue. The result equals that of a single process byte for byte, even if the coordinator, a worker or the
 * database is killed.
 */
import { type ChildProcess, spawn } from "node:child_process"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { holds } from "#search/testing"
import { oneNode } from "../../../demos/register.ts"
import { sample } from "../../support/thorough/scale.ts"
import { runCli, withoutTimings } from "../run-cli.ts"
import { type Server, skipReason, startPostgres } from "./postgres.ts"

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))
const shake = ["shake", "replication/storm", "--json"]

if (skipReason !== undefined) console.warn(`cli/work-queue/queue.slow.test.ts is skipped: ${skipReason}`)

describe.skipIf(skipReason !== undefined)("a queue", () => {
  let server: Server
  const children = new Set<ChildProcess>()
  beforeAll(async () => {
    server = await startPostgres()
  })
  afterAll(async () => {
    for (const child of children) child.kill("SIGKILL")
    await server?.stop()
  })

  /** Starts a command in a child process. */
  const start = (...args: readonly string[]) => {
    const env = { ...process.env, SNOWGLOBE_QUEUE: server.url }
    const child = spawn(process.execPath, [bin, ...args], { env, stdio: ["ignore", "pipe", "pipe"] })
    children.add(child)
    const output = { out: "", err: "" }
    child.stdout.on("data", (text) => (output.out += text))
    child.stderr.on("data", (text) => (output.err += text))
    const ended = new Promise<{ readonly code: number | null }>((resolve) => {
      child.on("close", (code) => {
        children.delete(child)
        resolve({ code })
      })
    })
    /** Waits until standard error matches. */
    const waitForLog = async (what: RegExp) => {
      while (!what.test(output.err)) {
        if (child.exitCode !== null) throw new Error(`it ended before it printed ${what}: ${output.err}`)
        await new Promise((resolve) => setTimeout(resolve, 20))
      }
    }
    const kill = () => {
      child.kill("SIGKILL")
      return ended
    }
    return { output, ended, waitForLog, kill, end: () => child.kill("SIGTERM") }
  }
  const work = () => start("work", "--jobs", "1", "--lease", "2s")

  const batches: readonly { readonly which: string; readonly options: readonly string[] }[] = [
    { which: "holds", options: ["--runs", "60"] },
    { which: "breaks", options: ["--design", "recover=trust-length", "--keep-going", "--runs", "60"] },
  ]

  it.each(sample(batches, 2))(
    "gives the result of a single process for a batch that $which, even if processes are killed",
    async ({ options }) => {
      const coordinator = start(...shake, ...options)
      const lost = work()
      await lost.waitForLog(/running replication\/storm/)
      await Promise.all([lost.kill(), coordinator.kill()])
      const again = start(...shake, ...options)
      const worker = work()
      await worker.waitForLog(/running replication\/storm/)
      server.restart()
      const { code } = await again.ended
      worker.end()
      const one = start(...shake, ...options, "--jobs", "1")
      expect(await one.ended, again.output.err).toEqual({ code })
      expect(withoutTimings(again.output.out)).toBe(withoutTimings(one.output.out))
      expect(JSON.parse(one.output.out)).toMatchObject({ scenario: "replication/storm" })
      expect(await worker.ended).toEqual({ code: 0 })
    },
  )

  it("runs a matrix and a test's `holds` with the same results as a single process", async () => {
    const load = ["--load", fileURLToPath(new URL("../../../demos/register.ts", import.meta.url))]
    const worker = start("work", "--jobs", "2", ...load)
    const matrix = ["matrix", "register", "--json", ...load]
    const [requested, one] = [start(...matrix), start(...matrix, "--jobs", "1")]
    expect(await requested.ended).toEqual(await one.ended)
    expect(requested.output.out).toBe(one.output.out)
    await holds(oneNode, { queue: server.url, numRuns: 200 })
    const lost = holds(oneNode, { queue: server.url, numRuns: 200, design: { write: "in-memory" } })
    await expect(lost).rejects.toThrow(/FAULTS[\s\S]*replay/)
    worker.end()
    const incompatible = start("work", "--jobs", "1")
    const coordinator = start("shake", "register/storm", ...load)
    await incompatible.waitForLog(/skipping register\/storm: it needs snowglobe work --load .+register\.ts/)
    await coordinator.waitForLog(/no worker yet, and 1 with different code or --load files/)
  })

  it("reports an invalid URL or role in one line", async () => {
    const url = server.url.replace("snowglobe", "nobody")
    for (const [queue, line] of [
      [
        "mysql://root:secret@db/x",
        "snowglobe: --queue 'mysql:…' must be a URL such as postgres://user:password@host/database",
      ],
      [url, 'snowglobe: the queue\'s database returned an error: role "nobody" does not exist'],
    ] as const) {
      expect(await runCli("work", "--queue", queue)).toEqual({ code: 3, out: "", err: [line] })
    }
  })
})
