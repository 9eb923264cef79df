/** The compiler of plain Node programs keeps working after Ctrl-C, which a terminal also sends to esbuild's process. */
import { execFileSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"

const source = new URL("../../../src/platform/node/compiler.ts", import.meta.url)

it("compiles a file after esbuild's process has been interrupted", () => {
  // It runs in its own process, because other tests use esbuild too. pkill fails if no process matches.
  const script = `
    const { compiler } = require(${JSON.stringify(fileURLToPath(source))})
    const compile = (name) => compiler()("compile", "/missing/" + name + ".js", "export const " + name + " = 1")
    compile("earlier")
    require("node:child_process").execFileSync("pkill", ["-INT", "-P", String(process.pid), "esbuild"])
    console.log(JSON.stringify(compile("later")))`
  const response = JSON.parse(execFileSync(process.execPath, ["-e", script], { encoding: "utf8" }))
  expect(response).toMatchObject({ value: { code: expect.stringContaining("later") } })
})
