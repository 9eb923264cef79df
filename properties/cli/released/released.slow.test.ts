/** What version 0.1.0 has saved opens whole. That version wrote the files in its folder, so never edit or generate them again. */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Result from "effect/Result"
import { assert, describe, expect, it, onTestFinished } from "vitest"
import { type LessonProgress, lessons } from "#lessons"
import { checkOutput, decodeToken, readSaved } from "#simulator/run"
import { scenarios } from "#systems"
import { ProgressStore } from "../../../src/cli/lesson/progress-store.ts"
import { runCliJson } from "../run-cli.ts"

const pathOf = (name: string) => join(import.meta.dirname, "0.1.0", `${name}.json`)
const read = (name: string) => JSON.parse(readFileSync(pathOf(name), "utf8"))

describe.each(Object.entries<string>(read("tokens")))("the run `%s`", (name, token) => {
  const { digest, versions, invariant, checksum: _, ...input } = read(name)

  it("has its whole input in its file and in its token", () => {
    const saved = Result.succeed({ input, digest, versions, invariant })
    expect(readSaved(pathOf(name))).toEqual(saved)
    expect(decodeToken(token, scenarios)).toEqual(saved)
  })

  it("replays from both, with its verdict", async () => {
    for (const what of [token, pathOf(name)])
      expect((await runCliJson("replay", what)).json.verdict).toBe(invariant === undefined ? "holds" : "violated")
  })

  it("counts as a file that Snowglobe wrote", () => {
    expect(checkOutput(pathOf(name))).toEqual(Result.void)
  })
})

it("the progress in every lesson opens, also after a save in the present format", () => {
  const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "snowglobe-released-"))]
  process.chdir(folder)
  onTestFinished(() => {
    process.chdir(before)
    rmSync(folder, { recursive: true })
  })
  mkdirSync(".snowglobe")
  copyFileSync(pathOf("lessons"), ".snowglobe/lessons.json")
  const entries = Object.entries<LessonProgress & { edition: string }>(read("lessons"))
  expect(entries.length).toBeGreaterThan(20)
  for (const [name, { edition: _, ...progress }] of entries) {
    const lesson = lessons.find((each) => each.name === name)
    assert(lesson !== undefined, name)
    const store = new ProgressStore()
    expect([store.notesOf(lesson), store.noticesOf(lesson)], name).toEqual([progress, []])
    store.keep(lesson, progress)
    expect(new ProgressStore().notesOf(lesson), name).toEqual(progress)
  }
})
