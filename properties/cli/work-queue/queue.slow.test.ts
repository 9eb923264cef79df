/**
 * Searches on a real Postgres queue. The result equals that of a single process byte for byte, even if the coordinator, a worker or the
 * database is killed.
 */
import { type ChildProcess, execSync, spawn } from "node:child_process"
import { once } from "node:events"
import { rmSync } from "node:fs"
import { type AddressInfo, connect, createServer } from "node:net"
import { TLSSocket } from "node:tls"
import { fileURLToPath, pathToFileURL } from "node:url"
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { holds } from "#search/testing"
import { oneNode } from "../../../demos/register.ts"
import { eventually } from "../../support/eventually.ts"
import { limited, limitedTo, settings } from "../../support/fixtures/namesakes.ts"
import { writeFiles } from "../../support/folders.ts"
import { sample } from "../../support/thorough/scale.ts"
import { runCli, runCliInline, withoutTimings } from "../run-cli.ts"
import { query, type Server, skipReason, startPostgres } from "./postgres.ts"
import { bin, createProject, enterCopy, factorFiles, search } from "./service.fixtures.ts"

const namesakes = fileURLToPath(new URL("../../support/fixtures/namesakes.ts", import.meta.url))
const scenario = "schema-migration/storm"
const shake = ["shake", scenario, "--json"]

if (skipReason !== undefined) console.warn(`cli/work-queue/queue.slow.test.ts is skipped: ${skipReason}`)

describe.skipIf(skipReason !== undefined)("a queue", () => {
  let server: Server
  const children = new Set<ChildProcess>()
  beforeAll(async () => {
    server = await startPostgres()
  })
  afterEach(() => {
    for (const child of children) child.kill("SIGKILL")
  })
  afterAll(() => server?.stop())

  /** Starts Node in a child process. */
  const startNode = (args: readonly string[], cwd?: string) => {
    const env = { ...process.env, SNOWGLOBE_QUEUE: server.url }
    const child = spawn(process.execPath, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"] })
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
  const start = (...args: readonly string[]) => startNode([bin, ...args])
  const work = (jobs = 1) => start("work", "--jobs", `${jobs}`, "--lease", "2s")

  /** Starts a coordinator in the test's process. Only one can run at a time. */
  const coordinate = (...args: readonly string[]) => {
    const log = vi.spyOn(console, "error").mockClear().mockReturnValue()
    const others = process.listeners("SIGTERM")
    const ended = runCliInline(...args, "--queue", server.url)
    const end = () => {
      for (const stop of process.listeners("SIGTERM")) if (!others.includes(stop)) stop("SIGTERM")
      return ended
    }
    onTestFinished(() => end().then(() => log.mockRestore()))
    return { ended, end, waitForLog: (what: RegExp) => eventually(() => expect(log.mock.calls.join()).toMatch(what)) }
  }

  const batches: readonly { readonly which: string; readonly options: readonly string[] }[] = [
    { which: "holds", options: ["--runs", "60"] },
    { which: "breaks", options: ["--design", "constraint=at-once", "--keep-going", "--runs", "60"] },
  ]

  it.each(sample(batches, 2))(
    "gives the result of a single process for a batch that $which, even if processes are killed",
    async ({ which, options }) => {
      const coordinator = start(...shake, ...options)
      const lost = work()
      await lost.waitForLog(/running schema-migration\/storm/)
      await Promise.all([lost.kill(), coordinator.kill()])
      const again = start(...shake, ...options)
      const worker = work(2)
      await worker.waitForLog(/running schema-migration\/storm/)
      server.restart()
      const { code } = await again.ended
      worker.end()
      const one = await runCliInline(...shake, ...options, "--jobs", "1")
      expect(code, again.output.err).toBe(one.code)
      expect(withoutTimings(again.output.out)).toBe(withoutTimings(one.out))
      expect(JSON.parse(one.out)).toMatchObject({ scenario, verdict: which === "holds" ? "holds" : "violated" })
      expect(await worker.ended).toEqual({ code: 0 })
    },
  )

  it("runs a matrix and a test's `holds` with the same results as a single process", async () => {
    const load = ["--load", fileURLToPath(new URL("../../../demos/register.ts", import.meta.url))]
    const worker = start("work", "--jobs", "1", ...load)
    const matrix = ["matrix", "register", "--runs", "30", "--json", ...load]
    const requested = await coordinate(...matrix).ended
    expect(requested).toMatchObject({ ...(await runCliInline(...matrix, "--jobs", "1")), code: 0 })
    const lost = holds(oneNode, { queue: server.url, numRuns: 30, seed: 5, design: { write: "in-memory" } })
    await expect(lost).rejects.toThrow(/FAULTS[\s\S]*replay/)
    worker.end()
    await worker.ended
    // A worker looks for the batches of other code when it starts, and then only every few seconds.
    const coordinator = coordinate("shake", "register/storm", ...load)
    await coordinator.waitForLog(/register\/storm/)
    const incompatible = start("work", "--jobs", "1")
    await incompatible.waitForLog(/skipping register\/storm: it needs snowglobe work --load .+register\.ts/)
    await coordinator.waitForLog(/no worker yet, and 1 with different code or --load files/)
  })

  /** A new project with a service. Its workers run in it, and each search runs in a copy with the same edits. */
  const project = () => {
    const folder = createProject()
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const edits: Record<string, string> = {}
    return {
      work: () => startNode([bin, "work", "--jobs", "1", "--load", "system.ts"], folder),
      shake: (...args: readonly string[]) => {
        enterCopy(edits)
        return coordinate(...search, "--shrink", "0", ...args)
      },
      breakFile: (file: keyof ReturnType<typeof factorFiles>) => {
        edits[file] = factorFiles(2)[file]
        writeFiles(folder, edits)
      },
    }
  }
  const forgetBatches = () => query(server.url, "DELETE FROM snowglobe_batch")
  const untilSome = (rows: string) =>
    eventually(async () => expect(await query(server.url, `SELECT 1 FROM ${rows}`)).not.toEqual([]))

  it("searches a service again after an edit, and stops a worker whose code has changed", async () => {
    const { work, shake, breakFile } = project()
    const worker = work()
    expect(await shake("--runs", "3").ended).toMatchObject({ code: 0 })
    breakFile("required.cjs")
    expect(await shake("--runs", "3").ended).toMatchObject({ code: 1 })

    breakFile("static.ts")
    const edited = shake("--runs", "3")
    await edited.waitForLog(/no worker yet, and 1 with different code/)
    await edited.end()
    // This search has the code with which the worker started.
    project().shake("--runs", "3")
    expect(await worker.ended).toEqual({ code: 3 })
    expect(worker.output.err).toContain("snowglobe: the code has changed since this worker started; start it again\n")
  })

  it("resumes a search only with the same watchdog and the same files", async () => {
    const { work, shake, breakFile } = project()
    const worker = work()
    await worker.waitForLog(/worker started/)
    await forgetBatches()
    const long = ["--runs", "1000000"]
    const stopped = shake(...long)
    await untilSome("snowglobe_task WHERE answer IS NOT NULL")
    await worker.kill()
    await stopped.end()

    const other = shake(...long, "--watchdog", "600s")
    await other.waitForLog(/no worker|worker on/)
    expect(await query(server.url, "SELECT id FROM snowglobe_batch")).toHaveLength(2)
    await other.end()

    breakFile("config.json")
    expect(await shake(...long).ended).toMatchObject({
      code: 3,
      err: [expect.stringContaining("a worker's result comes from another version of 'config.json'")],
    })
    work()
    expect(await shake(...long).ended).toMatchObject({ code: 1 })
  })

  it("fails a matrix if two workers have different results for a row", async () => {
    const matrix = coordinate("matrix", "limited", "--runs", "20", "--load", namesakes)
    await matrix.waitForLog(/no worker/)
    await untilSome("snowglobe_task WHERE task->>'scenario' = 'limited/storm'")
    await query(server.url, "UPDATE snowglobe_task SET differs = true WHERE task->>'scenario' = 'limited/storm'")
    start("work", "--jobs", "1", "--load", namesakes)
    const { code, err } = await matrix.ended
    expect(code).toBe(4)
    expect(err.join()).toContain("two workers got different results")
  })

  it("says in a test that there is no worker, and passes once there is one", async () => {
    const test = `
      import { holds } from "snowglobe"
      import { limited } from ${JSON.stringify(pathToFileURL(namesakes))}
      await holds(limited, { numRuns: 20, faults: { exclude: ["pause"] }, queue: process.env.SNOWGLOBE_QUEUE })`
    const waiting = startNode(["--input-type=module", "--eval", test])
    await waiting.waitForLog(/no worker yet/)
    start("work", "--jobs", "1", "--load", namesakes)
    expect(await waiting.ended).toEqual({ code: 0 })
  })

  it("refuses a test's system that only has the name of an exported one", async () => {
    const options = { queue: server.url, numRuns: 20 }
    const broken = limitedTo(0)
    for (const namesake of [broken, { ...limited, invariants: broken.invariants }])
      await expect(holds(namesake, options)).rejects.toThrow(/^limited\/storm: .* and pass that export$/)
    settings.value = 2
    onTestFinished(() => void Object.assign(settings, { value: 1 }))
    await expect(holds(limited, options)).rejects.toThrow(/^limited\/storm: its scripted run differs in a new process/)
  })

  it("prepares no statement, which a pooler would send to another session", async () => {
    const { hostname, port } = new URL(server.url)
    const names = new Set<string>()
    const proxy = createServer((client) => {
      const database = connect(Number(port || 5432), hostname).on("error", () => {})
      client.on("error", () => {}).on("close", () => database.destroy())
      client.on("data", (bytes) => {
        // A Parse message has its type, its length and the name of its statement.
        if (bytes[0] === "P".charCodeAt(0)) names.add(bytes.toString("latin1", 5, bytes.indexOf(0, 5)))
      })
      client.pipe(database).pipe(client)
    })
    onTestFinished(() => void proxy.close())
    await once(proxy.listen(0, "127.0.0.1"), "listening")
    const url = new URL(server.url)
    url.host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`
    await start("work", "--jobs", "1", "--queue", url.href).waitForLog(/worker started/)
    expect([...names]).toEqual([""])
  })

  it("says that the database is silent, and still ends after --time or a signal", async () => {
    const url = new URL(server.url)
    const [host, port] = [url.hostname, Number(url.port || 5432)]
    let isFrozen = false
    const proxy = createServer({ allowHalfOpen: true }, (client) => {
      const database = connect(port, host).on("error", () => {})
      client.on("error", () => {}).on("data", (bytes) => isFrozen || database.write(bytes))
      database.pipe(client)
      onEnd.push(() => void [client.destroy(), database.destroy()])
    })
    const onEnd = [() => void proxy.close()]
    onTestFinished(() => {
      for (const end of onEnd) end()
    })
    await once(proxy.listen(0, "127.0.0.1"), "listening")
    url.host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`
    const endless = start(...shake, "--queue", url.href)
    await endless.waitForLog(/no worker yet/)
    isFrozen = true
    const timed = start(...shake, "--queue", url.href, "--time", "1s")
    await endless.waitForLog(/waiting for the queue: its database has not responded for 5 s/)
    endless.end()
    expect([await endless.ended, await timed.ended]).toEqual([{ code: 2 }, { code: 2 }])
    expect(timed.output.err).toContain("the time is up, and the queue's database has not responded")
  })

  it.each(["postgres://u:secret%@db/x", "postgres://u:secret@db/x?sslmode=secret", "postgres://u@db/x?port=secret"])(
    "refuses %s in one line, without the password",
    async (queue) => {
      const { code, err } = await runCli("work", "--queue", queue)
      expect({ code, err }).toEqual({
        code: 3,
        err: [expect.stringMatching(/^snowglobe: the queue's URL is invalid \(/)],
      })
      expect(err[0]).not.toContain("secret")
    },
  )

  it("says at once what to change if the role lacks a privilege", async () => {
    const worker = work()
    await worker.waitForLog(/worker started/)
    await worker.kill()
    const url = new URL(server.url)
    url.username = "guest"
    await query(server.url, "CREATE ROLE guest LOGIN")
    onTestFinished(async () => {
      for (const statement of ["DROP OWNED BY guest", "DROP ROLE guest"]) await query(server.url, statement)
    })
    const grants = ["CREATE ON SCHEMA public", "ALL ON snowglobe_queue_migrations, snowglobe_batch, snowglobe_worker"]
    for (const [nth, table] of ["snowglobe_queue_migrations", "snowglobe_queue;"].entries()) {
      await query(server.url, `GRANT ${grants[nth]} TO guest`)
      const { code, err } = await runCli("work", "--queue", url.href, "--jobs", "1")
      expect([code, err.at(-1)]).toEqual([3, expect.stringMatching(`denied for table ${table}.* the role must`)])
    }
  })

  it("says at once what to change if TLS cannot work", async () => {
    const pem = execSync("openssl req -x509 -newkey ed25519 -nodes -subj /CN=db -keyout - 2>/dev/null")
    for (const [response, advice] of [
      ["S", /self-signed certificate.*NODE_EXTRA_CA_CERTS/],
      ["N", /does not support TLS.*remove sslmode/],
    ] as const) {
      const database = createServer((client) =>
        client
          .on("error", () => {})
          .once("data", () => {
            client.write(response)
            if (response === "S") new TLSSocket(client, { isServer: true, key: pem, cert: pem }).on("error", () => {})
          }),
      )
      onTestFinished(() => void database.close())
      await once(database.listen(0, "127.0.0.1"), "listening")
      const url = `postgres://u@127.0.0.1:${(database.address() as AddressInfo).port}/x?sslmode=require`
      expect(await runCli("work", "--queue", url)).toEqual({ code: 3, out: "", err: [expect.stringMatching(advice)] })
    }
  })

  it("renews the locks of a worker with a long lease often enough for a peer with a short one", async () => {
    const patient = start("work", "--jobs", "1", "--lease", "60m")
    coordinate("matrix", "cluster", "--runs", "100000")
    await patient.waitForLog(/running/)
    const locks = async () =>
      JSON.stringify(await query(server.url, "SELECT max(acquired_at)::text, sum(attempts)::text FROM snowglobe_queue"))
    const taken = await locks()
    await eventually(async () => expect(await locks()).not.toBe(taken))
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
