/** An edit of `src` takes effect at once, in a copy of this clone whose build is from before the edit. */

import { spawnSync } from "node:child_process"
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { openPty } from "../tools/pty.ts"

const root = join(import.meta.dirname, "../..")
const clone = realpathSync(mkdtempSync(join(tmpdir(), "snowglobe edit ")))
const bin = join(clone, "src/bin/snowglobe")

beforeAll(() => {
  const filter = (path: string) => basename(path) !== "node_modules"
  for (const name of [
    "src",
    "dist",
    "properties",
    "demos/register.ts",
    "package.json",
    "package-lock.json",
    "tsconfig.json",
  ])
    cpSync(join(root, name), join(clone, name), { recursive: true, filter })
  // The build and Vite write to hidden folders, so those are not shared.
  mkdirSync(join(clone, "node_modules"))
  for (const name of readdirSync(join(root, "node_modules")))
    if (!name.startsWith(".") || name === ".package-lock.json")
      symlinkSync(join(root, "node_modules", name), join(clone, "node_modules", name))
})
afterAll(() => rmSync(clone, { recursive: true }))

/** Edits a file until the end of the test. Returns a function that undoes the edit earlier. */
const edit = (file: string, change: (text: string) => string): (() => void) => {
  const path = join(clone, file)
  const text = readFileSync(path, "utf8")
  const undo = () => writeFileSync(path, text)
  expect(change(text)).not.toBe(text)
  writeFileSync(path, change(text))
  onTestFinished(undo)
  return undo
}

/** The bug of "Break a system on purpose" in properties/README.md. */
const plantBug = () =>
  edit("src/systems/queue/algorithm/consumer.ts", (text) => text.replace("deduplicate: true", "deduplicate: !true"))

const snowglobe = (command: string) =>
  spawnSync(process.execPath, [bin, ...command.split(" ")], { cwd: clone, encoding: "utf8" })

it("the library refuses to load after an edit, and loads again once the edit is undone", () => {
  const load = () => spawnSync(process.execPath, [join(clone, "dist/index.js")], { encoding: "utf8" })
  const undo = plantBug()
  expect(load()).toMatchObject({ status: 3, stderr: expect.stringContaining("run npm run prepare") })
  undo()
  expect(load()).toMatchObject({ status: 0, stderr: "" })
})

describe("an edit takes effect", () => {
  const correct = "queue/duplicate-delivery --design dedupe=with-effect"

  it.each([
    ["a command", `run ${correct}`, "✗ effects-happen-once"],
    ["its workers", `shake ${correct} --runs 1 --shrink 0`, "✗ effects-happen-once"],
    ["explain", "explain queue dedupe=none", "deduplicate: !true"],
  ])("in %s, without a build", (_, command, expected) => {
    plantBug()
    const { stdout, stderr } = snowglobe(command)
    expect(stdout).toContain(expected)
    expect(stderr).not.toContain("compiling")
  })

  it("in the terminal UI", async () => {
    edit("src/ui/screens/search.tsx", (text) => text.replace("quit and report", "edited key"))
    using pty = openPty([process.execPath, bin, "shake", "queue", "--runs", "1", "--tui"])
    await pty.until(() => /quit and report|edited key/.test(pty.text()))
    expect(pty.text()).toContain("edited key")
  })

  it("with --load, which says that it builds", () => {
    plantBug()
    const { stdout, stderr } = snowglobe(`run ${correct} --load demos/register.ts`)
    expect(stdout).toContain("✗ effects-happen-once")
    expect(stderr).toContain("compiling")
  })

  it("in watch mode, and so does undoing it", async () => {
    // Node loads the sources of this test, as it does those of every other, so Vite does not see the import.
    const test = `import { expect, test } from "vitest"
      import * as util from "#simulator/util"
      test("it is unedited", () => expect(util).not.toHaveProperty("isEdited"))`
    writeFileSync(join(clone, "properties/unedited.test.ts"), test)
    const vitest = [
      join(root, "node_modules/vitest/vitest.mjs"),
      "run",
      "--config",
      join(clone, "properties/vitest.config.ts"),
    ]
    using pty = openPty([process.execPath, ...vitest, "unedited", "--watch"])
    await pty.until("PASS  Waiting for file changes")
    const undo = edit("src/simulator/util/index.ts", (text) => `${text}export const isEdited = true\n`)
    await pty.until("FAIL  Tests failed")
    undo()
    await pty.until("PASS  Waiting for file changes")
    expect(pty.output()).not.toContain("compiling")
  })
})

it.each([
  ["src/systems/queue/algorithm/consumer.ts", []],
  ["src/ui/screens/search.tsx", []],
  ["src/cli/pool/worker.ts", ["shake", "queue", "--tui"]],
  ["src/index.ts", ["list", "--load", "demos/register.ts"]],
])("a syntax error in %s gets one line, and leaves the terminal usable", async (file, args) => {
  edit(file, (text) => `// ${"雪".repeat(50)}\n\nconst broken = (1;\n${text}`)
  using pty = openPty([process.execPath, bin, ...args], { columns: 160 })
  expect(await pty.ended).toMatchObject({ code: 3, sane: true, mainScreen: true, cursor: true })
  expect(pty.text().trim().split("\n").at(-1)).toContain(`snowglobe: syntax error at ${file}:3: `)
})
