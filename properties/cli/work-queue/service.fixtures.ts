/** A project with a Node service whose response is the product of 6 factors. Each factor reaches it in another way, and must be 1. */
import { spawnSync } from "node:child_process"
import { rmSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { onTestFinished, vi } from "vitest"
import { awkwardFolder, writeFiles } from "../../support/folders.ts"

export const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))

/** The files that provide a factor. */
export const factorFiles = (factor: number) => ({
  "static.ts": `export default ${factor}`,
  "dynamic.ts": `export default ${factor}`,
  "required.cjs": `module.exports = ${factor}`,
  "config.json": `${factor}`,
  "node_modules/factor/package.json": `{ "name": "factor", "version": "${factor}.0.0", "main": "${factor}.js" }`,
})

const server = `
import { readFileSync } from "node:fs"
import { createServer } from "node:http"
import imported from "./static.ts"
const { default: dynamic } = await import("./dynamic.ts")
const read = Number(readFileSync("config.json", "utf8"))
const product = imported * dynamic * require("./required.cjs") * read * require("factor") * Number(process.env.FACTOR)
createServer((_, response) => response.end(String(product))).listen(80)`

const system = `
import * as fc from "fast-check"
import { always } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
export const product = defineNodeSystem({
  name: "product",
  description: "A server multiplies its factors.",
  nodes: { server: { program: "./server.ts", env: { FACTOR: process.env.FACTOR ?? "1" } } },
  calls: { get: fc.constant(null) },
  client: () => ({ get: async () => (await fetch("http://server")).text() }),
  invariants: ({ successes }) => ({
    one: always("The product is 1.", ({ on, check }) => on(successes("get"), ({ response }) => check(response === "1", "it is not"))),
  }),
})`

/** Writes the project to a new folder, and returns that. */
export const createProject = (): string => {
  const folder = awkwardFolder("service")
  writeFiles(folder, {
    ...factorFiles(1),
    "package.json": '{ "type": "module" }',
    "server.ts": server,
    "system.ts": system,
    "node_modules/factor/1.js": "module.exports = 1",
    "node_modules/factor/2.js": "module.exports = 2",
  })
  const fastCheck = fileURLToPath(new URL("../../../node_modules/fast-check", import.meta.url))
  symlinkSync(fastCheck, join(folder, "node_modules/fast-check"))
  return folder
}

/** Continues the test in a copy of the project. Its files have new paths, so this process loads them again. */
export const enterCopy = (
  files: Readonly<Record<string, string>> = {},
  env: Readonly<Record<string, string>> = {},
): void => {
  const [home, copy] = [process.cwd(), createProject()]
  writeFiles(copy, files)
  process.chdir(copy)
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    process.chdir(home)
    rmSync(copy, { recursive: true })
  })
}

export const search = ["shake", "product", "--load", "system.ts"]

/** Runs a command in a project. */
export const runIn = (cwd: string, args: readonly string[], env: Readonly<Record<string, string>> = {}) => {
  const options = { cwd, env: { ...process.env, ...env }, encoding: "utf8" } as const
  const { status, stdout, stderr } = spawnSync(process.execPath, [bin, ...args], options)
  return { code: status, out: stdout, err: stderr.trimEnd() }
}
