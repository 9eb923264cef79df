/** `snowglobe doctor` finds the source lines that cannot be simulated, without false positives. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { runCli, runCliJson } from "../run-cli.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-doctor-"))
afterAll(() => rmSync(folder, { recursive: true }))

const fileOf = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url))
const found = async (file: string) => {
  const { code, json } = await runCliJson("doctor", file)
  return { code, found: json.found.map(({ line, what }: { line: number; what: string }) => `${line} ${what}`) }
}

describe("doctor", () => {
  it("finds nothing in a service whose I/O layers are provided from outside", async () => {
    expect(await found(fileOf("demos/bank/simulation.ts"))).toEqual({ code: 0, found: [] })
  })

  it("finds production layers in the file and in its imports", async () => {
    const guide = "node_modules/effect/ai-docs/src/51_http-server/10_basics.ts"
    expect(await found(fileOf(guide))).toEqual({
      code: 1,
      found: ["53 NodeHttpServer", "58 NodeRuntime", "106 FetchHttpClient", "10 SqliteClient"],
    })
  })

  it("ignores calls at load time, in comments and in strings", async () => {
    const file = join(folder, "service.ts")
    writeFileSync(
      join(folder, "config.ts"),
      'import * as fs from "fs"\nexport const load = () =>\n  fs.readFileSync("a")\n',
    )
    writeFileSync(
      file,
      [
        'import { readFileSync as read } from "node:fs"',
        'import { load } from "./config.js"',
        'import type { Socket } from "node:net"',
        'const config = read("config.json")',
        "// fetch(config)",
        'const told = () => "fetch(1)" + `fetch(2)`',
        "const cached = (cache) => cache.fetch(config)",
        "async function ask() {",
        "  return await fetch(read(load()))",
        "}",
      ].join("\n"),
    )
    expect(await found(file)).toEqual({
      code: 1,
      found: ["9 fetch", "9 readFileSync of node:fs", "3 fs of node:fs"],
    })
    expect((await runCli("doctor", file)).out).toMatch(/service\.ts:9:16 {2}fetch: call another node with httpClient/)
  })

  const f = "const f = () =>"
  it.each([
    // String contents are not code, but template substitutions are.
    [`${f} [/'/, fetch(1), /'/]`, ["1 fetch"]],
    [`${f} /[/"] fetch(1)/.test(a)`, []],
    [`${f} a / 2 + fetch(1) / 3`, ["1 fetch"]],
    [`// don't\n${f} fetch(1) // isn't`, ["2 fetch"]],
    [`${f} \`fetch(1) \${a ? \`\${fetch(2)} }\` : {}} fetch(3)\``, ["1 fetch"]],
    [`const a = \`\nimport { connect } from "net"\n\`\n${f} connect(1)`, []],
    // A local name or a property may be spelled like a global.
    [`${f} a?.fetch(1)`, []],
    ["const a = { async fetch(b) { return b } }", []],
    ["interface A {\n  fetch(a: string): void\n}", []],
    ["class A { #fetch() {}\n  f() { this.#fetch(1) } }", []],
    ["const f = ({ fetch }) => fetch(1)", []],
    ["const { fetch } = a\nconst f = () => fetch(1)", []],
    ["type F = { f: typeof fetch }", []],
    [`${f} globalThis.fetch(1)`, ["1 fetch"]],
    [`${f} a({ fetch })`, ["1 fetch"]],
    // The different forms of import.
    [`import { // the network's\n  connect as go } from "node:net"\n${f} go(1)`, ["3 connect of node:net"]],
    [`const { connect: go } = require("net")\n${f} go(1)`, ["2 connect of node:net"]],
    ['const f = async () => {\n  const tls = await import("node:tls")\n  tls.connect(1) }', ["3 tls of node:tls"]],
    [`import { constants, type Stats } from "fs"\n${f} constants.R_OK`, []],
    ['import * as Node from "@effect/platform-node"\nNode.NodeHttpServer.layer', ["2 NodeHttpServer"]],
    ['import * as Server from "@effect/platform-node/NodeHttpServer"\nServer.layer', ["2 NodeHttpServer"]],
    ['export * from "./config.js"', ["3 fs of node:fs"]],
    ['const f = () => import("./config.ts")', ["3 fs of node:fs"]],
    ['import type { load } from "./config.js"', []],
  ])("reads %j", async (text, expected) => {
    const file = join(folder, "nasty.ts")
    writeFileSync(file, text)
    expect((await found(file)).found).toEqual(expected)
  })

  it("refuses a file that is not there", async () => {
    expect(await runCli("doctor", "nowhere.ts")).toEqual({
      code: 3,
      out: "",
      err: ["snowglobe: cannot read nowhere.ts: there is no such file"],
    })
  })
})
