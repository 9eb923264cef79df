// @module-tag slow
/**
 * A batch that other processes play, by way of a real Postgres. Whoever is killed meanwhile, and however often, the result is that of one process, byte
 * for byte.
 */
import { type ChildProcess, spawn } from "node:child_process"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { holds } from "#testing"
import { oneNode } from "../../../demos/register.ts"
import { isThorough } from "../../thorough.ts"
import { ask, untimed } from "../run-cli.ts"
import { lacks, type Server, startPostgres } from "./postgres.ts"

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))
const shake = ["shake", "replication/storm", "--json"]

if (lacks !== undefined) console.warn(`cli/queue/queue.test.ts is skipped: ${lacks}`)

describe.skipIf(lacks !== undefined)("a queue", () => {
  let server: Server
  const children = new Set<ChildProcess>()
  beforeAll(async () => {
    server = await startPostgres()
  })
  afterAll(async () => {
    for (const child of children) child.kill("SIGKILL")
    await server?.stop()
  })

  /** A command with a process of its own. */
  const start = (...args: readonly string[]) => {
    const env = { ...process.env, SNOWGLOBE_QUEUE: server.url }
    const child = spawn(process.execPath, [bin, ...args], { env, stdio: ["ignore", "pipe", "pipe"] })
    children.add(child)
    const said = { out: "", err: "" }
    child.stdout.on("data", (text) => (said.out += text))
    child.stderr.on("data", (text) => (said.err += text))
    const ended = new Promise<{ readonly code: number | null }>((resolve) => {
      child.on("close", (code) => {
        children.delete(child)
        resolve({ code })
      })
    })
    /** Once it has said something. */
    const says = async (what: RegExp) => {
      while (!what.test(said.err)) {
        if (child.exitCode !== null) throw new Error(`it ended before it said ${what}: ${said.err}`)
        await new Promise((resolve) => setTimeout(resolve, 20))
      }
    }
    const kill = () => {
      child.kill("SIGKILL")
      return ended
    }
    return { said, ended, says, kill, end: () => child.kill("SIGTERM") }
  }
  const work = () => start("work", "--jobs", "1", "--lease", "2s")

  const batches: readonly { readonly which: string; readonly options: readonly string[] }[] = [
    { which: "holds", options: ["--runs", isThorough ? "2000" : "60"] },
    ...(isThorough
      ? [{ which: "breaks", options: ["--design", "recover=trust-length", "--keep-going", "--runs", "200"] }]
      : []),
  ]

  it.each(batches)("says of a batch that $which what one process says, whoever is killed", async ({ options }) => {
    const asking = start(...shake, ...options)
    const lost = work()
    await lost.says(/running replication\/storm/)
    await Promise.all([lost.kill(), asking.kill()])
    const again = start(...shake, ...options)
    const worker = work()
    await worker.says(/running replication\/storm/)
    server.restart()
    const { code } = await again.ended
    worker.end()
    const one = start(...shake, ...options, "--jobs", "1")
    expect(await one.ended, again.said.err).toEqual({ code })
    expect(untimed(again.said.out)).toBe(untimed(one.said.out))
    expect(JSON.parse(one.said.out)).toMatchObject({ scenario: "replication/storm" })
    expect(await worker.ended).toEqual({ code: 0 })
  })

  it.runIf(isThorough)("judges a matrix, and what a test asserts, as one process does", async () => {
    const load = ["--load", fileURLToPath(new URL("../../../demos/register.ts", import.meta.url))]
    const worker = start("work", "--jobs", "2", ...load)
    const judge = ["matrix", "register", "--json", ...load]
    const [asked, one] = [start(...judge), start(...judge, "--jobs", "1")]
    expect(await asked.ended).toEqual(await one.ended)
    expect(asked.said.out).toBe(one.said.out)
    await holds(oneNode, { queue: server.url, numRuns: 200 })
    const lost = holds(oneNode, { queue: server.url, numRuns: 200, design: { write: "in-memory" } })
    await expect(lost).rejects.toThrow(/RULE[\s\S]*replay/)
    worker.end()
    const stranger = start("work", "--jobs", "1")
    const asking = start("shake", "register/storm", ...load)
    await stranger.says(/skipping register\/storm: it needs snowglobe work --load \S+register\.ts/)
    await asking.says(/no worker yet, and 1 with different code or --load files/)
  })

  it("says in one line what is wrong with it", async () => {
    const url = server.url.replace("snowglobe", "nobody")
    for (const [queue, line] of [
      [
        "mysql://root:secret@db/x",
        "snowglobe: --queue 'mysql:…' must be a URL such as postgres://user:password@host/database",
      ],
      [url, 'snowglobe: the queue\'s database returned an error: role "nobody" does not exist'],
    ] as const) {
      expect(await ask("work", "--queue", queue)).toEqual({ code: 3, out: "", err: [line] })
    }
  })
})
