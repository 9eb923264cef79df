/** Tests that a command ends with its own verdict and its whole output, whatever a loaded module does to the process. */
import { spawn, spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { saveInput, scenarioOf } from "#simulator/run"
import { oneNode } from "../../../demos/register.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-ownership-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const bin = fileURLToPath(new URL("../../../src/bin/snowglobe", import.meta.url))
const register = readFileSync(new URL("../../../demos/register.ts", import.meta.url), "utf8")

let modules = 0
/** Runs a command that loads the register, followed by `code`. With `closes`, nothing reads its output. */
const runWith = (code: string, args: readonly string[], closes = false) => {
  const file = `${modules++}.ts`
  writeFileSync(join(folder, file), `${register}\n${code}\n`)
  const child = spawn(process.execPath, [bin, ...args, "--load", file], {
    cwd: folder,
    stdio: ["ignore", "pipe", "pipe"],
  })
  const output = { out: "", err: "" }
  child.stdout.on("data", (chunk) => (output.out += chunk))
  child.stderr.on("data", (chunk) => (output.err += chunk))
  if (closes) child.stdout.destroy()
  return new Promise<typeof output & { code: number | null }>((resolve) =>
    child.on("close", (code) => resolve({ code, ...output })),
  )
}

/** Does everything at once that would end the process, keep it alive, or set its exit code to `code`. */
const hostile = (code: number) => `
  setInterval(() => { process.exitCode = ${code} }, 5)
  setInterval(() => { throw new Error("the pool is gone") }, 5)
  setInterval(() => process.send?.("ready"), 5)
  setInterval(() => process.listenerCount("beforeExit") === 0 && process.exit(${code}), 5)
  Promise.reject("no connection")
  process.on("exit", () => { console.error("cleaned up"); process.exitCode = ${code}; process.exit(${code}) })
  process.on("exit", () => { throw new Error("too late") })
  process.on("uncaughtException", () => {})
  process.chdir("..")`

const violating = ["run", "replication/lost-write", "--faults", "crash:n1@3s"]
const brieflyViolating = ["run", "table/storm", "--design", "index=async"]

describe("a loaded module", () => {
  it("changes neither the exit code of a violation nor a long output", async () => {
    const { code, out, err } = await runWith(hostile(0), [...violating, "--trace", "--until", "60s"])
    expect(code).toBe(1)
    expect(out.length).toBeGreaterThan(300_000)
    expect(out).toMatch(/\nreplay {2}.*\n +add --tui .*\n$/)
    expect(err.match(/ignored an error .* the pool is gone at \S+\.ts:\d+/g)).toHaveLength(1)
    expect(err).toContain("cleaned up")
  })

  it("does not disturb the workers of a search", async () => {
    const { code, out } = await runWith(hostile(1), ["shake", "register", "--runs", "20", "--jobs", "1", "--json"])
    expect([code, JSON.parse(out)]).toMatchObject([0, { scenario: "register/storm", verdict: "holds", runs: 20 }])
  })

  it("does not hide the verdict when the output pipe is closed", async () => {
    expect(await runWith("setInterval(() => {}, 1000)", brieflyViolating, true)).toMatchObject({ code: 1, err: "" })
  })

  it.each([
    ["try { process.exit(0) } catch {}", /it calls process\.exit, .* at \S+\.ts:\d+/],
    ["await new Promise(() => setTimeout(() => process.exit(0), 1))", /it calls process\.exit/],
    ["await new Promise(() => {})", /its top-level await never finishes/],
  ] as const)("is invalid with %s", async (source, message) => {
    const { code, out, err } = await runWith(source, violating)
    expect([code, out, err.trimEnd().split("\n")]).toEqual([3, "", [expect.stringMatching(message)]])
  })

  it("makes the files that it imports inputs of the command", async () => {
    saveInput(join(folder, "run.json"), scenarioOf(oneNode).script(1), "0123abcd")
    const source = 'import stored from "./run.json" with { type: "json" }\nexport const seed = stored.seed'
    const { code, err } = await runWith(source, [...violating, "--save", "run.json"])
    expect([code, err]).toEqual([3, expect.stringContaining("it is an input of this command")])
  })
})

it("the process exits while V8 compiles in the background and the heap is over its limit", () => {
  // 12 calls make V8 compile a function. The buffer counts towards the heap's limit, although its pages are never touched.
  const program = `import { exit } from "${new URL("../../../src/cli/process/ownership.ts", import.meta.url)}"
    const terms = Array.from({ length: 100 }, (_, nth) => "point.x * " + nth + ".5").join(" + ")
    const functions = Array.from({ length: 1000 }, (_, nth) => new Function("point", "return " + terms + " + " + nth))
    for (let call = 0; call < 12; call++) for (const each of functions) each({ x: 1 })
    globalThis.buffer = Buffer.allocUnsafeSlow(2 ** 30)
    exit(7)`
  const args = ["--conditions=snowglobe-source", "--input-type=module", "-e", program]
  // The deadlock is a race, so one attempt could miss it.
  for (let attempt = 0; attempt < 3; attempt++) expect(spawnSync(process.execPath, args).status).toBe(7)
})
