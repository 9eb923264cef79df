/** `node:fs` for plain Node programs: it matches the real module, never reaches the real disk, and shows its operations in reports. */
import fs from "node:fs"
import { tmpdir } from "node:os"
import { promisify } from "node:util"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { formatReport, reportOf } from "#search/report"
import { outsidePromises } from "#simulator/kernel"
import { always, atMostOnce } from "#simulator/kit"
import { entryFormatter, fileOperationOf } from "#simulator/run"
import { runScript } from "../../simulator/kit/helpers.ts"
import { callOnce, responseOf, type Spec, systemOf } from "./files.fixtures.ts"

/** Runs a function as a client. */
const simulate = (call: () => unknown) => callOnce(systemOf({ client: () => ({ call }) }))

describe("the real disk is out of reach", () => {
  const refused = /^(link|symlink|glob|statfs|lchmod|(un)?watch(File)?|openAsBlob|mkdtempDisposable|mkstemp)(Sync)?$/
  const functions = Object.entries({ fs, "fs/promises": fs.promises }).flatMap(([module, exports]) =>
    Object.entries(exports).flatMap(([name, call]) =>
      typeof call === "function" && /^[a-z]/.test(name) ? [{ module, name }] : [],
    ),
  )
  const invoke = ({ module, name }: (typeof functions)[number]): unknown =>
    Reflect.get(module === "fs" ? fs : fs.promises, name)(undefined)

  it("refuses each function that is not simulated, in one line with the caller's place", async () => {
    for (const each of functions.filter(({ name }) => refused.test(name))) {
      const { defect } = await simulate(async () => Object(await invoke(each)).next?.())
      expect(defect).toMatch(new RegExp(`^c1 used ${each.name} of node:${each.module} at .*files\\.test\\.ts:\\d+.*$`))
    }
  })

  it("simulates all other functions", async () => {
    const others = functions.filter(({ name }) => !refused.test(name))
    const result = await simulate(
      async () => (await Promise.allSettled(others.map(async (each) => invoke(each)))).length,
    )
    expect([result.defect, responseOf(result)]).toEqual([undefined, others.length])
  })

  it("also through the properties of functions", async () => {
    const path = "/dev/null"
    const result = await simulate(async () => {
      const all = [async () => fs.realpathSync.native(path), () => promisify(fs.realpath.native)(path)]
      const codes = await Promise.all(all.map((call) => call().catch(({ code }) => code)))
      return [...codes, await promisify(fs.exists)(path)]
    })
    expect(responseOf(result)).toEqual(["ENOENT", "ENOENT", false])
  })
})

// The folder has symbolic links and POSIX modes.
describe.skipIf(process.platform === "win32")("the files of the project", () => {
  const folder = fs.realpathSync(fs.mkdtempSync(`${tmpdir()}/snowglobe-project-`))
  afterAll(() => fs.rmSync(folder, { recursive: true }))
  fs.mkdirSync(`${folder}/views`)
  const files = { ".env": "TOKEN=secret\nPORT=1", "views/a": "a", "views/b": "b", "old.db": "SQLite format 3\0" }
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(`${folder}/${name}`, text, { mode: 0o600 })
  beforeAll(() => {
    for (const [name, target] of Object.entries({ linked: "views", "views/up": "..", broken: "nothing" }))
      fs.symlinkSync(target, `${folder}/${name}`)
  })
  /** Where programs see that folder. */
  const copy = `/host${folder}`
  const read = (name: string) => fs.existsSync(`${copy}/${name}`) && fs.readFileSync(`${copy}/${name}`, "utf8")

  it("have the same order and metadata whatever was read before, and links do not make them infinite", async () => {
    const describeAll = () => {
      const { mode, mtimeMs, ino } = fs.statSync(`${copy}/views/b`)
      return [fs.readdirSync(copy, { recursive: true }), mode.toString(8), mtimeMs === fs.statSync("/").mtimeMs, ino]
    }
    const first = responseOf(await simulate(describeAll))
    const names = [".env", "linked", "old.db", "views", "linked/a", "linked/b", "views/a", "views/b"]
    expect(first).toEqual([names, "100644", true, expect.any(Number)])
    expect(responseOf(await simulate(() => fs.readdirSync("/app") && read("linked/a") && describeAll()))).toEqual(first)
  })

  it("survive a crash, and their changes reach neither the host nor the next run", async () => {
    const found: unknown[] = []
    const server = ({ bootstrap }: { bootstrap: boolean }) => {
      if (!bootstrap) return void found.push(["views/a", "moved/a", "moved/b", ".env"].map(read))
      found.push(read("views/a"))
      fs.renameSync(`${copy}/views`, `${copy}/moved`)
      fs.writeFileSync(`${copy}/moved/a`, "changed", { flush: true })
      fs.unlinkSync(`${copy}/.env`)
    }
    const system = systemOf({ nodes: { server } })
    const expected = ["a", [false, "changed", "b", files[".env"]]]
    for (const _ of [1, 2]) await outsidePromises(() => runScript(system, { faults: "bounce:server@1s" }))
    expect(found).toEqual([...expected, ...expected])
    for (const [name, text] of Object.entries(files)) expect(fs.readFileSync(`${folder}/${name}`, "utf8")).toBe(text)
  })

  it("are not damaged by bit rot", async () => {
    const found: unknown[] = []
    const server = () => void found.push(read("views/a"))
    const faults = "rot:server@500,bounce:server@1s"
    await outsidePromises(() => runScript(systemOf({ nodes: { server } }), { faults }))
    expect(found).toEqual(["a", "a"])
  })

  it("can set variables, and their contents stay out of the trace", async () => {
    const result = await simulate(() => {
      process.env.PORT = "2"
      process.loadEnvFile(`${copy}/.env`)
      return [process.env.TOKEN?.length, process.env.PORT]
    })
    expect(responseOf(result)).toEqual([6, "2"])
    expect([...result.trace].flatMap((entry) => fileOperationOf(entry) ?? [])).toEqual([
      `read ${copy}/.env → 19 bytes from the project`,
    ])
  })

  it("do not include a usable SQLite database, and the message says so", async () => {
    const { defect } = await simulate(() => {
      const { DatabaseSync } = process.getBuiltinModule("node:sqlite")
      new DatabaseSync(`${copy}/old.db`).exec("CREATE TABLE t (x)")
    })
    expect(defect).toContain(`c1 used the real SQLite file ${copy}/old.db`)
  })
})

it("concurrent operations complete in any order", async () => {
  const race = () => Promise.race(["/a", "/b"].map((path) => fs.promises.writeFile(path, "x").then(() => path)))
  const result = await simulate(async () => {
    const winners = new Set<string>()
    for (let round = 0; round < 20; round++) winners.add(await race())
    return [...winners].sort()
  })
  expect(responseOf(result)).toEqual(["/a", "/b"])
})

it("the trace shows each file operation", async () => {
  const result = await simulate(async () => {
    fs.mkdirSync("/data")
    await fs.promises.mkdir("/data").catch(() => {})
    await fs.promises.writeFile("/data/db.tmp", "x = 1\n", { flush: true })
    fs.renameSync("/data/db.tmp", "/data/db")
    fs.readFileSync("/data/db")
    fs.appendFileSync("/data/db", Buffer.alloc(3), { flag: "as" })
    fs.unlinkSync("/data/db")
  })
  expect([...result.trace].filter(fileOperationOf).map(entryFormatter(result))).toEqual([
    "mkdir /data",
    "mkdir /data → EEXIST",
    "create /data/db.tmp",
    "write /data/db.tmp: x = 1\\n",
    "fsync /data/db.tmp",
    "rename /data/db.tmp → /data/db",
    "read /data/db → x = 1\\n",
    "write /data/db: 3 bytes",
    "fsync /data/db",
    "unlink /data/db",
  ])
})

it("the trace names the process if a node has several", async () => {
  const lock = () => fs.promises.mkdir("/lock").catch(() => {})
  const result = await callOnce(systemOf({ nodes: { server: [lock, () => fs.mkdirSync("/lock")] } }))
  expect([...result.trace].flatMap((entry) => fileOperationOf(entry) ?? [])).toEqual([
    "process 2: mkdir /lock",
    "process 1: mkdir /lock → EEXIST",
  ])
})

it("a report shows the check that a process acted on after another process had changed the file", async () => {
  const claim =
    (delay: number) =>
    async ({ record }: { readonly record: (name: string) => void }) => {
      if (fs.existsSync("/owner")) return
      await new Promise((resolve) => setTimeout(resolve, delay))
      // These reads push the check out of the most recent operations.
      for (let nth = 0; nth < 20; nth++) fs.existsSync(`/other${nth}`)
      fs.writeFileSync("/owner", "mine")
      record("claims")
    }
  const system = systemOf({
    nodes: { server: [claim(10), claim(20)] },
    invariants: ({ facts }) => ({
      once: atMostOnce(
        "One process claims the file.",
        facts("claims").map(() => "the claim"),
      ),
    }),
  })
  const result = await callOnce(system)
  const report = await outsidePromises(() => formatReport(reportOf({ ...result, result, invariant: "once" })))
  expect(report.join("\n")).toMatch(
    /process 2: access \/owner → ENOENT.*process 1: create \/owner.*process 2: \w+ \/owner/s,
  )
})

describe("a file that is saved without syncing its directory", () => {
  const saving = (spec: Partial<Spec>) =>
    systemOf({
      nodes: {
        server: ({ bootstrap, record }) => {
          if (!bootstrap) return record("found", fs.existsSync("/db"))
          fs.writeFileSync("/db.tmp", "saved", { flush: true })
          fs.renameSync("/db.tmp", "/db")
        },
      },
      invariants: ({ facts }) => ({
        kept: always("The file exists.", ({ on, check }) =>
          on(facts("found"), (is) => check(is === true, () => "it is gone")),
        ),
      }),
      ...spec,
    })
  const reportAfter = (spec: Partial<Spec>, faults: string) =>
    outsidePromises(() => {
      const result = runScript(saving(spec), { faults, calmAt: 7000 })
      if (result.verdict !== "violated") return result.verdict
      return formatReport(reportOf({ ...result, result, invariant: "kept" }), { width: 160 }).join("\n")
    })

  it("is lost on ext4 until the journal commits, and the report shows the operations", async () => {
    const report = await reportAfter({}, "bounce:server@1s")
    expect(report).toContain('The disk is ext4 (data=ordered). The same run also fails with disk: "posix".')
    expect(report).toMatch(/fsync \/db.tmp.*rename \/db.tmp → \/db.*1 unsynced write lost.*access \/db → ENOENT/s)
    expect(await reportAfter({}, "bounce:server@6s")).toBe("holds")
  })

  it("is lost at any time in POSIX, and the report says that ext4 would keep it", async () => {
    expect(await reportAfter({ disk: "posix" }, "bounce:server@6s")).toContain(
      'The disk is strict POSIX. The same run passes with disk: "ext4".',
    )
  })
})
