/** A page contains only what its note says, and shows the saved run or warns that it does not. */
import { existsSync, readFileSync, rmSync } from "node:fs"
import { join, resolve } from "node:path"
import { gunzipSync } from "node:zlib"
import { beforeEach, describe, expect, it } from "vitest"
import { simulate } from "#search/testing"
import { tokenOfRun } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { runCliInline } from "../cli/run-cli.ts"
import { runIn } from "../cli/work-queue/service.fixtures.ts"
import { awkwardFolder, writeFiles } from "../support/folders.ts"
import { chromium, type Page } from "./browser.ts"
import { byId, press, untilShows } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"

const file = "run.html"
const secret = "MARKER-1234"

// A process loads a file only once, so each test has a project of its own.
beforeEach(() => {
  const [before, folder] = [process.cwd(), awkwardFolder("pages")]
  process.chdir(folder)
  writeFiles(".", {
    "package.json": "{}",
    "index.js": 'module.exports = require("./config.json")',
    "config.json": JSON.stringify({ greeting: secret, keys: ["user-1001"], needs: { jsonwebtoken: "^9.0.2" } }),
  })
  return () => {
    process.chdir(before)
    rmSync(folder, { recursive: true })
  }
})

type Save = (...args: readonly string[]) => Promise<{ readonly code: number | null; readonly err: string }>

const save: Save = async (...args) => {
  const { code, err } = await runCliInline(...args, "--save", file)
  return { code, err: err.join("\n") }
}

/** Like `save`, but with the built command. */
const saveInNewProcess: Save = async (...args) => runIn(".", [...args, "--save", file])

/** Saves the page of a system whose server records `value`, and whose invariant checks `rule`. */
const saveSystem = ({ first = "", value = "1", rule = "true" }, how = save) => {
  const system = `${first}
    import { Effect, Schema } from "effect"
    import { Rpc, RpcGroup } from "effect/rpc"
    import { always, client, defineSystem, facts, record, serve } from "snowglobe"
    const Seen = Schema.TaggedStruct("Seen", { value: Schema.Int })
    const Api = RpcGroup.make(Rpc.make("ping"))
    const isNode = typeof document === "undefined"
    export const own = defineSystem({
      name: "own",
      description: "A server records a number.",
      nodes: { server: serve(Api, { ping: () => record(Seen, { value: ${value} }) }) },
      calls: Api,
      client: client(Api, "server"),
      invariants: { good: always("It is good.", ({ on, check }) => on(facts(Seen), () => check(${rule}, "it is bad"))) },
    })`
  writeFiles(".", { "own.ts": system })
  return how("run", "own/storm", "--load", "own.ts")
}

/** The token of a run that a test has made. No scenario has its name. */
const tokenOfTest = (name: string): string =>
  tokenOfRun(simulate(scenarioNamed(`${name}/storm`).system, { calls: [] })) ?? expect.fail("It has no token.")

const unpackedScript = (): string => {
  const [, size, text = ""] = /id="code" data-size="(\d+)">([^<]*)/.exec(readFileSync(file, "utf8")) ?? []
  const bytes = Buffer.alloc((text.length / 5) * 4)
  const digitOf = (character: string) => (character === "}" ? 20 : character.charCodeAt(0) - 40)
  for (let at = 0; at < text.length; at += 5)
    bytes.writeUInt32BE(
      [...text.slice(at, at + 5)].reduce((sum, each) => sum * 85 + digitOf(each), 0),
      (at / 5) * 4,
    )
  return gunzipSync(bytes.subarray(0, Number(size))).toString()
}

describe("the code in a page", () => {
  it("is only Snowglobe's, for a test's run of a built-in system", async () => {
    expect((await save("replay", tokenOfTest("cluster"))).err).toBe("")
    expect(unpackedScript().includes(secret)).toBe(false)
  })

  it("includes the imports of a user's system, and the note says so", async () => {
    const { err } = await saveSystem(
      { first: 'import config from "./index.js"', rule: "config.greeting !== undefined" },
      saveInNewProcess,
    )
    expect(err).toMatch(/'run.html' contains your files 'config.json', 'index.js', 'own.ts'$/)
    expect(unpackedScript().includes(secret)).toBe(true)
  })

  it("leaves out the exports that the run does not need, and the files that only they import", async () => {
    const first = `import data from "./config.json" with { type: "json" }
      export const unused = () => data.greeting
      export const other = defineSystem({ name: "other", description: String("${secret}"), nodes: { a: Effect.never }, invariants: {} })`
    expect((await saveSystem({ first })).err).toMatch(/'run.html' contains your file 'own.ts'$/)
    expect(unpackedScript().includes(secret)).toBe(false)
  })

  it("never has the value of a secret variable", async () => {
    writeFiles(".", { ".env": `API_KEY=${secret}` })
    // A process keeps the secrets that it has read.
    const { err } = await saveSystem(
      { first: 'import config from "./index.js"', rule: "config.greeting !== undefined" },
      saveInNewProcess,
    )
    expect(err).toContain("cannot write 'run.html': config.json has the secret $API_KEY")
    expect(existsSync(file)).toBe(false)
  })

  it.each([
    ["flat.json", '{ "retry": 5, "apiKey": "made-up-4711" }', "apiKey"],
    ["nested.json", '{ "secrets": { "mail": ["made \\"up\\" é"] } }', "secrets.mail"],
    ["address.json", '{ "db": "postgres://app:made-up-4711@db/shop" }', "db"],
    ["settings.ts", 'export default { token: "fencing-token", apiKey: "made_up_Zq81LmN4vB7xK2pR9" }', "apiKey"],
  ])("never has the secret field of %s", async (name, text, field) => {
    writeFiles(".", { [name]: text })
    const first = `import config from "./${name}"${name.endsWith("json") ? ' with { type: "json" }' : ""}`
    const { err } = await saveSystem({ first, rule: "config !== undefined && Object.keys(config).length > 0" })
    expect(err).toContain(`cannot write 'run.html': ${name} has a secret in '${field}'`)
    expect(existsSync(file)).toBe(false)
  })

  it.each([
    ["node:util", "{ isDeepStrictEqual as used }"],
    ["node:assert", "used"],
    ["node:events", "{ EventEmitter as used }"],
    ["assert", "used"],
  ])("cannot import %s, and the error names it", async (module, names) => {
    const { code, err } = await saveSystem({ first: `import ${names} from "${module}"`, rule: "used !== undefined" })
    expect({ code, isWritten: existsSync(file) }).toEqual({ code: 3, isWritten: false })
    expect(err).toContain(`cannot write 'run.html': own.ts:1 imports ${module}, which a browser lacks`)
  })
})

describe.skipIf(chromium === undefined)("the first run of a page", () => {
  const { browser } = sharedBrowser()

  const digest = `${byId("replay")}?.dataset.digest`
  const warningOf = (page: Page) =>
    page.evaluate(`${byId("warning")}.checkVisibility() && ${byId("warning")}.innerText`)
  const open = (): Promise<Page> => {
    expect(existsSync(file)).toBe(true)
    return browser.open(resolve(file), true)
  }
  const finished = async (): Promise<Page> => {
    const page = await open()
    await page.until(`${digest} !== undefined`)
    return page
  }

  it.each(["cluster", "cache"])("has no warning for a test's run of %s", async (name) => {
    await save("replay", tokenOfTest(name))
    const page = await finished()
    expect([await warningOf(page), page.problems()]).toEqual([false, []])
  })

  it("has no warning after a search for one invariant, or after the reader adds a fault", async () => {
    await save(
      "shake",
      "replication",
      "--design",
      "ack=local",
      "--invariant",
      "acknowledged-writes-survive",
      "--jobs",
      "1",
      "--shrink",
      "0",
    )
    const page = await finished()
    const first = await page.evaluate(digest)
    await press(page, "x")
    await page.until(`${digest} !== "${first}"`)
    expect(await warningOf(page)).toBe(false)
  })

  it.each([
    [
      "trace",
      { value: "isNode ? 1 : 2" },
      /run \(verdict holds, digest (\w{8})\) differs .* \(verdict holds, digest (?!\1)/,
    ],
    ["verdict", { rule: "!isNode" }, /run \(verdict holds, .* differs from the saved run \(violates good, /],
  ])("has a warning if the browser gets another %s", async (_, system, warning) => {
    await saveSystem(system)
    expect(await warningOf(await finished())).toMatch(warning)
  })

  it("has a warning if the system throws only in a browser", async () => {
    await saveSystem({ first: "Buffer.concat([])" })
    const page = await open()
    await untilShows(page, "warning", /cannot simulate the run \(TypeError: .*concat/)
    expect(await warningOf(page)).toContain("Replay it in a terminal.")
  })
})

describe("the script of a page", () => {
  const created = join(import.meta.dirname, "../support/fixtures/created/flawed.ts")

  it("is that of the module that has called a function, and not only that of the function", async () => {
    await save("run", "gauge/storm", "--load", created)
    expect(unpackedScript()).toMatch(/[\w$]\(4711\)/)
  })

  it("leaves out a loaded module that only exports the system again", async () => {
    writeFiles(".", { "all.ts": `import "node:fs"\nexport { flawed } from ${JSON.stringify(created)}` })
    await save("run", "gauge/storm", "--load", "all.ts")
    expect(unpackedScript()).toMatch(/[\w$]\(4711\)/)
  })
})
