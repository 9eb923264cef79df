/** A file as people save it gives the same result as a clean one, or one line that names the cause. */
import { execFileSync } from "node:child_process"
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { lessons } from "#lessons"
import { ProgressStore } from "../../src/cli/lesson/progress-store.ts"
import { parseCode } from "../../src/cli/talk/code-slides.ts"
import { awkwardFolder, writeFiles } from "../support/folders.ts"
import { resaved } from "../support/resaved.ts"
import { runCli, runCliInline } from "./run-cli.ts"

const folder = awkwardFolder("files")
afterAll(() => rmSync(folder, { recursive: true }))

let count = 0
const fileWith = (content: string | Uint8Array): string => {
  const path = join(folder, `${++count}.json`)
  writeFileSync(path, content)
  return path
}

const talk = "# A comment\ntitle Café – “déjà vu” | Größe\nsection 東京\n"
const [saved, shard] = [join(folder, "saved.json"), join(folder, "shard.json")]
const record = (path: string) => runCli("run", "replication/lost-write", "--until", "200ms", "--save", path)
const search = ["shake", "replication/failover", "--runs", "2"]

beforeAll(async () => {
  await record(saved)
  await runCliInline(...search, "--shard", "1/1", "--out", shard)
})

const bin = fileURLToPath(new URL("../../src/bin/snowglobe", import.meta.url))

/** The lines of a talk's slides. Only the built command can load the UI. */
const slidesOf = (talk: string | Uint8Array): readonly string[] =>
  execFileSync(process.execPath, [bin, "present", fileWith(talk), "--rehearse"], { encoding: "utf8" })
    .split("\n")
    .slice(0, -2)
    .map((line) => line.replace(/ +\d+ s$/, ""))

const resultOf = async (...args: readonly string[]) => {
  const { code, out, err } = await runCliInline(...args)
  return { code, out: out.replace(/"(?:millis|wallMillis)":[\d.]+/g, ""), err }
}

describe.each(Object.entries(resaved))("with %s", (_, resave) => {
  const copyOf = (path: string) => fileWith(resave(readFileSync(path, "utf8")))

  it.each([
    ["replay", saved],
    ["merge", shard],
  ])("%s gives the same result", async (command, path) => {
    const clean = await resultOf(command, path, "--json")
    expect(clean.code).not.toBe(3)
    expect(await resultOf(command, copyOf(path), "--json")).toEqual(clean)
  })

  it("a corpus entry is run", async () => {
    const corpus = join(folder, `corpus-${++count}`)
    writeFiles(corpus, { "entry.json": resave(readFileSync(saved, "utf8")) })
    const { code, out } = await runCliInline("shake", "replication/lost-write", "--runs", "1", "--corpus", corpus)
    expect([code, out]).toEqual([2, expect.stringContaining("in 2 runs")])
  })

  it("a saved run counts as unedited", async () => {
    const copy = copyOf(saved)
    expect((await record(copy)).code).not.toBe(3)
    expect(readFileSync(copy)).toEqual(readFileSync(saved))
  })

  it("a talk has the same slides", () => {
    expect(slidesOf(resave(talk))).toEqual(talk.split("\n").slice(1, -1))
  })

  it("the lesson progress is kept", () => {
    const [before, home] = [process.cwd(), join(folder, `home-${++count}`)]
    mkdirSync(home)
    process.chdir(home)
    onTestFinished(() => process.chdir(before))
    const [lesson] = lessons as [(typeof lessons)[number]]
    const store = new ProgressStore()
    store.keep(lesson, { ...store.notesOf(lesson), answers: "a" })
    writeFileSync(".snowglobe/lessons.json", resave(readFileSync(".snowglobe/lessons.json", "utf8")))
    const reopened = new ProgressStore()
    expect([reopened.problems, reopened.notesOf(lesson).answers]).toEqual([[], "a"])
  })
})

describe("a talk", () => {
  it("may have CR as its line end, and U+FFFD as a character", () => {
    expect(slidesOf("title A\rtitle \uFFFD\r")).toEqual(["title A", "title \uFFFD"])
  })

  it.each([
    ["Windows-1252", Buffer.from("title Café\n", "latin1")],
    ["UTF-16 without a byte order mark", Buffer.from("title Cafe\n", "utf16le")],
    ["UTF-16 that ends inside a character", resaved["UTF-16 LE"](talk).subarray(0, -1)],
  ])("in %s is refused", async (_, bytes) => {
    const { code, err } = await runCli("present", fileWith(bytes), "--rehearse")
    expect([code, err]).toEqual([3, [expect.stringMatching(/\.json: it is not UTF-8 text; save it as UTF-8$/)]])
  })
})

it.each(["main.ts", "other.mjs", "tsconfig.json"])("--load names %s if it is in UTF-16", async (name) => {
  const project = join(folder, `project-${++count}`)
  const files: Record<string, string> = {
    "main.ts": 'import "./other.mjs"',
    "other.mjs": "export {}",
    "tsconfig.json": "{}",
  }
  writeFiles(project, { ...files, [name]: resaved["UTF-16 LE"](files[name] as string) })
  const { code, err } = await runCli("list", "--load", join(project, "main.ts"))
  expect([code, err]).toEqual([3, [expect.stringContaining(`${name}: it is not UTF-8 text; save it as UTF-8`)]])
})

it("--load accepts a package.json with a byte order mark and no type", () => {
  const project = join(folder, `project-${++count}`)
  writeFiles(project, {
    "main.ts": 'import "./module.ts"\nimport "./script.js"\nexport * from "./register.ts"',
    "module.ts": "export const one: number = 1",
    "script.js": "module.exports = 1",
    "register.ts": readFileSync(new URL("../../demos/register.ts", import.meta.url), "utf8"),
    "package.json": resaved["a byte order mark"]("{}"),
  })
  const args = [bin, "list", "--load", join(project, "main.ts")]
  expect(execFileSync(process.execPath, args, { encoding: "utf8" })).toContain("register")
})

it("a slide shows the clean lines of a file that has a stray byte, and refuses the line with it", () => {
  const path = fileWith(Buffer.from("// Café\r\nconst one = 1\r\n", "latin1"))
  expect(Result.isSuccess(parseCode(`${path}:2`, folder))).toBe(true)
  expect(parseCode(`${path}:1-2`, folder)).toEqual(Result.fail(expect.stringContaining("save it as UTF-8")))
})

it("replay names the command that reads a shard", async () => {
  expect((await runCli("replay", shard)).err).toEqual([expect.stringContaining("snowglobe merge")])
})

it("--shard names its limit", async () => {
  const { err } = await runCli(...search, "--shard", "1/99999", "--out", join(folder, "none.json"))
  expect(err).toEqual([expect.stringContaining("M up to 10000")])
})
