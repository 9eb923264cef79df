/** What a release has saved opens whole. Each release wrote the files in its folder, so never edit or generate them again. */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Result from "effect/Result"
import { assert, describe, expect, it, onTestFinished } from "vitest"
import { lessons, type SavedProgress } from "#lessons"
import { checkOutput, decodeToken, openToken, readSaved, run } from "#simulator/run"
import { scenarios } from "#systems"
import { ProgressStore } from "../../../src/cli/lesson/progress-store.ts"
import { runCli, runCliInlineJson, runCliJson } from "../run-cli.ts"

const pathOf = (release: string, name: string) => join(import.meta.dirname, release, `${name}.json`)
const read = (release: string, name: string) => JSON.parse(readFileSync(pathOf(release, name), "utf8"))

const runs = ["0.1.0", "6ae0b4c6"].flatMap((release) =>
  Object.entries<string>(read(release, "tokens")).map(([name, token]) => ({ release, name, token })),
)

describe.each(runs)("the run $name of $release", ({ release, name, token }) => {
  const path = pathOf(release, name)
  const { digest, versions, invariant, checksum: _, ...input } = read(release, name)

  it("has its whole input in its file and in its token", () => {
    const [file, decoded] = [readSaved(path), decodeToken(token, scenarios)].map((each) => Result.getOrThrow(each))
    expect(file).toEqual({ input, digest, versions, invariant })
    expect(decoded).toEqual(file)
  })

  // This input ends at the violation of a planted bug. The correct queue was then accused of missing that deadline.
  if (name === "partly-shrunk")
    it("gets a whole recovery phase, and holds", () => {
      const opened = Result.getOrThrow(openToken(token, scenarios))
      expect(run(opened.scenario, opened.input).verdict).toBe("holds")
    })
  else
    it("replays from both, with its verdict", async () => {
      for (const what of [token, path])
        expect((await runCliJson("replay", what)).json.verdict).toBe(invariant === undefined ? "holds" : "violated")
    })

  it("counts as a file that Snowglobe wrote", () => {
    expect(checkOutput(path)).toEqual(Result.void)
  })
})

/** Continues the test in a new folder, with the lesson progress of a release. Returns its entries. */
const useProgressOf = (release: string) => {
  const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "snowglobe-released-"))]
  process.chdir(folder)
  onTestFinished(() => {
    process.chdir(before)
    rmSync(folder, { recursive: true })
  })
  mkdirSync(".snowglobe")
  copyFileSync(join(import.meta.dirname, release, "lessons.json"), ".snowglobe/lessons.json")
  return Object.entries<SavedProgress>(JSON.parse(readFileSync(".snowglobe/lessons.json", "utf8")))
}

it.each(["0.1.0", "6ae0b4c6"])(
  "the progress of %s in every lesson opens, also after a save in the present format",
  (release) => {
    const entries = useProgressOf(release)
    expect(entries.length).toBeGreaterThan(20)
    for (const [name, { edition: _, asked: __, ...progress }] of entries) {
      const lesson = lessons.find((each) => each.name === name)
      assert(lesson !== undefined, name)
      const store = new ProgressStore()
      expect([store.notesOf(lesson), store.noticesOf(lesson)], name).toEqual([progress, []])
      store.keep(lesson, progress)
      expect(new ProgressStore().notesOf(lesson), name).toEqual(progress)
    }
  },
)

it("the hand-in of 6ae0b4c6 gets its grade, and its progress gives the same command", async () => {
  useProgressOf("6ae0b4c6")
  mkdirSync("class/ann", { recursive: true })
  copyFileSync(join(import.meta.dirname, "6ae0b4c6/hand-in.txt"), "class/ann/hand-in.txt")
  const assignment = 'defineAssignment([{ lesson: "read-your-writes", points: 4 }])'
  writeFileSync("homework.ts", `import { defineAssignment } from "snowglobe/exercises"\nexport default ${assignment}`)
  const commandIn = (file: string) => /^npx .*/m.exec(readFileSync(file, "utf8"))?.[0] ?? expect.fail(file)
  const command = commandIn("class/ann/hand-in.txt")
  expect((await runCliInlineJson("grade", "homework.ts", "class")).json.students).toMatchObject([
    { points: 1, parts: [{ reason: "1 of 4 right", feedback: expect.stringContaining(command) }] },
  ])
  await runCli("lesson", "read-your-writes", "--save", "new.txt")
  expect(commandIn("new.txt")).toBe(command)
})
