/** No output has a secret of the shell or of an env file. All secrets here are made up. */
import { spawnSync } from "node:child_process"
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { awkwardFolder, writeFiles } from "../support/folders.ts"
import { runIn } from "./work-queue/service.fixtures.ts"

const folder = awkwardFolder("secrets")
afterAll(() => rmSync(folder, { recursive: true }))

const env = { SHELL_TOKEN: "qqzz/shell+1 qqzz", PORT: "8080", POSTGRES_PASSWORD: "postgres" }
/** Every secret starts and ends with these letters. */
const leak = /qqzz/

writeFiles(folder, {
  "package.json": '{ "type": "module" }',
  "package-lock.json": "{}",
  ".env": "DATABASE_URL=postgres://app:qqzz-url-2-qqzz@db/shop",
  ".config/app.env": "HIDDEN_SECRET=qqzz-hidden-4-qqzz",
  "settings.txt": `FILE_SECRET=qqzz-file-3-${"long-".repeat(20)}qqzz`,
  "service.js": `
    import { readFileSync, writeFileSync } from "node:fs"
    import { createServer } from "node:http"
    import { connect } from "node:net"
    import { parseEnv } from "node:util"
    export default ({ record }) => {
      process.loadEnvFile("settings.txt")
      const { FILE_SECRET, SHELL_TOKEN } = process.env
      const { DATABASE_URL } = parseEnv(readFileSync(".env", "utf8"))
      createServer(async (_, response) => {
        const query = new URLSearchParams({ t: SHELL_TOKEN, port: 8080, db: "postgres" })
        await fetch("http://auth/?" + query, { method: "POST", body: JSON.stringify({ FILE_SECRET }) })
        connect(6379, "auth").end("*5\\r\\n$5\\r\\nHELLO\\r\\n$1\\r\\n3\\r\\n$4\\r\\nAUTH\\r\\n$3\\r\\nann\\r\\n$4\\r\\nqqzz\\r\\n")
        writeFileSync("/tmp/cache", FILE_SECRET)
        record("used", { DATABASE_URL })
        console.error("cannot use", { SHELL_TOKEN })
        console.error("nor", process.env.HIDDEN_SECRET)
        response.end(FILE_SECRET)
      }).listen(80)
    }`,
  "system.js": `
    import { createServer } from "node:http"
    import { readFileSync } from "node:fs"
    import net from "node:net"
    import { parseEnv } from "node:util"
    import * as fc from "fast-check"
    import { Invariant } from "snowglobe"
    import { defineNodeSystem } from "snowglobe/node"
    const { SHELL_TOKEN } = process.env
    const hidden = parseEnv(readFileSync(".config/app.env", "utf8"))
    const auth = () => {
      createServer((_, response) => response.end()).listen(80)
      net.createServer((socket) => socket.resume()).listen(6379)
    }
    const system = (name, argument) => defineNodeSystem({
      name,
      description: "A service uses its secrets.",
      nodes: { server: { program: "./service.js", env: { SHELL_TOKEN, ...hidden } }, auth },
      calls: { get: fc.constant(argument) },
      client: () => ({ get: async () => (await fetch("http://server/")).text() }),
      invariants: ({ successes }) => ({
        quiet: Invariant.never("No response is the secret.", successes("get"), ({ response }) => response.startsWith("qq") && "it is " + response),
      }),
    })
    export const inside = system("inside", null)
    export const argument = system("argument", SHELL_TOKEN)`,
  "settings.json": '{ "timeout": 200, "unused": "qqzz" }',
  "echo.js": `
    import { Effect, Schema } from "effect"
    import { Rpc, RpcGroup } from "effect/rpc"
    import { client, defineSystem, Events, Invariant, serve } from "snowglobe"
    import settings from "./settings.json" with { type: "json" }
    const Api = RpcGroup.make(Rpc.make("echo", { success: Schema.String }))
    export const echo = defineSystem({
      name: "echo",
      description: "A server responds.",
      nodes: { server: serve(Api, { echo: () => Effect.succeed("a") }) },
      calls: Api,
      client: client(Api, "server", { timeout: settings.timeout }),
      invariants: { silent: Invariant.never("It never responds.", Events.successes(Api, "echo"), () => "it responds") },
    })`,
  "holds.js": `
    import { holds } from "snowglobe"
    const [file, name] = process.argv.slice(2)
    await holds((await import(file))[name], { seed: 1, shrink: "2 seconds", save: name, corpus: name })`,
})
mkdirSync(join(folder, "node_modules"))
for (const [name, path] of [
  ["snowglobe", ""],
  ...["effect", "fast-check"].map((each) => [each, `node_modules/${each}`]),
])
  symlinkSync(fileURLToPath(new URL(`../../${path}`, import.meta.url)), join(folder, `node_modules/${name}`))

const snowglobe = (line: string, variables = env) => {
  const { code, out, err } = runIn(folder, [...line.split(" "), "--load", "system.js"], variables)
  return { code, out, text: `${out}\n${err}` }
}

const failureOfHolds = (file: string, name: string): string =>
  spawnSync(process.execPath, ["holds.js", file, name], {
    cwd: folder,
    env: { ...process.env, ...env },
    encoding: "utf8",
  }).stderr

describe("the secrets of a program", () => {
  it("are named in its trace, where ordinary values stay", () => {
    const { code, text } = snowglobe("run inside/storm --trace --verbose --save run.mmd")
    expect(code).toBe(1)
    expect(text).not.toMatch(leak)
    for (const shown of [
      'POST /?t=$SHELL_TOKEN&port=8080&db=postgres {"FILE_SECRET":"$FILE_SECRET"}',
      "postgres://app:$DATABASE_URL@db/shop",
      "write /tmp/cache: $FILE_SECRET…",
      "cannot use { SHELL_TOKEN: '$SHELL_TOKEN' }",
      "nor $HIDDEN_SECRET",
      "HELLO 3 AUTH ann ***",
      "t is $FILE_SECRET",
    ])
      expect(text).toContain(shown)
    expect(readFileSync(join(folder, "run.mmd"), "utf8")).not.toMatch(leak)
  })

  it("are in no result of a search", () => {
    const { code, out, text } = snowglobe("shake inside/storm --seed 1 --jobs 1 --json --save card.svg")
    expect({ code, because: JSON.parse(out).violation.because }).toEqual({ code: 1, because: "it is $FILE_SECRET" })
    expect(text + readFileSync(join(folder, "card.svg"), "utf8")).not.toMatch(leak)
  })

  it("are part of the digest", () => {
    const digestWith = (SHELL_TOKEN: string) =>
      JSON.parse(snowglobe("run inside/storm --json", { ...env, SHELL_TOKEN }).out).digest
    expect(digestWith("qqzz-1-qqzz")).not.toBe(digestWith("qqzz-2-qqzz"))
  })
})

describe("a secret in the argument of a call", () => {
  it("keeps the verdict, stores no input, and gives a command that repeats the search", () => {
    const { code, text } = snowglobe("shake argument/storm --seed 7 --jobs 1 --save run.json --corpus corpus")
    expect(code).toBe(1)
    expect(text).not.toMatch(/qqzz|sg1\./)
    expect(text).toContain("'run.json' was not written, because a call has the secret $SHELL_TOKEN")
    expect(["run.json", "corpus"].filter((name) => existsSync(join(folder, name)))).toEqual([])
    const [, command = ""] =
      /^replay {2}npx snowglobe (shake .*--seed 7 .*) --load system.js$/m.exec(text) ?? expect.fail(text)
    const diagramOf = (report: string) => /^ +t \(ms\).*?^replay/ms.exec(report)?.[0] ?? expect.fail(report)
    expect(diagramOf(snowglobe(command).text)).toBe(diagramOf(text))
  })

  it("is not in the failure of a test", () => {
    const failure = failureOfHolds("./system.js", "argument")
    expect(failure).not.toMatch(/qqzz|sg1\./)
    expect(failure).toContain("✗ quiet")
    expect(failure).toContain("no page: a call has the secret $SHELL_TOKEN")
  })
})

it("repeats no password of a misplaced URL", () => {
  const { code, text } = snowglobe("list a postgres://ann:qqzz@queue/jobs")
  expect(code).toBe(3)
  expect(text).toContain("unexpected argument 'postgres://ann:***@queue/jobs'")
})

it("saves no page with a data file from a test, and names the file", () => {
  expect(failureOfHolds("./echo.js", "echo")).toContain("no page: it would contain the data in settings.json")
  expect(readdirSync(join(folder, "echo")).filter((name) => name.endsWith(".html"))).toEqual([])
})
