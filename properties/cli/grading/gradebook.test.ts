/** Which file answers which exercise, and how the grades are written. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { defineAssignment } from "#exercises"
import { formatCsv, gradeOfStudent } from "../../../src/cli/grading/gradebook.ts"
import { answersTo } from "../../../src/cli/grading/submissions.ts"

const handout = (name: string, answer: string) => ({
  name,
  folder: fileURLToPath(new URL(`../../../demos/exercises/${name}`, import.meta.url)),
  files: [],
  starter: `export function ${answer}() {}`,
})
const [failover, log] = [handout("failover", "startMonitor"), handout("log-invariant", "invariant")]

const folderWith = (path: string, text: string): string => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-submission-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), text)
  return folder
}

it.each([
  ["exercise.ts", "", [failover], true],
  ["exercise.ts", "export const invariant = 1", [failover, log], false],
  ["exercise.ts", "export const startMonitor = 1", [failover, log], true],
  ["Übung 1/Failover/exercise.ts", "", [failover], true],
  ["week 1/exercise.ts", "export function startMonitor() {}", [failover], true],
  ["chain/exercise.ts", "export function accepts() {}", [failover], false],
  ["view-invariant/exercise.ts", "export function invariant() {}", [log], false],
  ["__MACOSX/failover/exercise.ts", "", [failover], false],
] as const)("%s with `%s` answers the first exercise, or does not", (path, text, all, isAnswer) => {
  expect(answersTo(all[0], all, folderWith(path, text))).toEqual(isAnswer ? [{ path, text }] : [])
})

it("a symbolic link is no answer", () => {
  const folder = folderWith("notes.txt", "")
  symlinkSync(join(failover.folder, "solution.ts"), join(folder, "exercise.ts"))
  expect(answersTo(failover, [failover], folder)).toEqual([])
})

it("a name stays text in a spreadsheet", () => {
  const part = { name: "lesson", points: 1 }
  const students = ["=1+1", '@a,"b"', "Zoë"].map((name) =>
    gradeOfStudent(name, [[part, { status: "wrong", share: 2 / 3, feedback: [] }]]),
  )
  expect(formatCsv({ seed: 1, parts: [part], students })).toBe(
    `\uFEFFstudent,points,lesson\r\n'=1+1,0.67,0.67\r\n"'@a,""b""",0.67,0.67\r\nZoë,0.67,0.67\r\n`,
  )
})

it.each([
  [{ points: 1 }],
  [{ exercise: "a", lesson: "b", points: 1 }],
  [{ exercise: "a", points: -1 }],
  [{ lesson: "a" }],
])("an assignment refuses the part %j", (part) =>
  expect(() => defineAssignment([part as never])).toThrow(/^defineAssignment: .*points/),
)
