/** From a student's `submit`, through the export of a platform, to its gradebook. */
import { cpSync, existsSync, readFileSync } from "node:fs"
import { resolve } from "node:path"
import { fileURLToPath } from "node:url"
import { unzipSync } from "fflate"
import { expect, it, onTestFinished, vi } from "vitest"
import { lessons, noProgress } from "#lessons"
import { ProgressStore } from "../../../src/cli/lesson/progress-store.ts"
import { allowFastClock } from "../fast-clock.ts"
import { runCli, runCliInline, runCliInlineJson, runCliJson } from "../run-cli.ts"
import { accepts, inTeachersProject, isSorted, lesson, right, rule, write, zip } from "./classroom.ts"

inTeachersProject()

const withHelper = `import { isNewer } from "./lib/newer.ts"\n${accepts("return isNewer(stored, incoming)")}`
const helper = "export const isNewer = (old: number, next: number) => next > old\n"

it("grades what submit has packed and what was handed in loosely, and fills in the gradebook", async () => {
  const starter = readFileSync("accept/exercise.ts", "utf8")
  write({ "accept/exercise.ts": withHelper, "accept/lib/newer.ts": helper })
  const taken = lessons.find(({ name }) => name === "async-replication") ?? expect.fail()
  new ProgressStore().keep(taken, { ...noProgress, answers: "b" })
  const submitted = await runCli("submit", "homework.ts")
  expect(submitted).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^accept +started\norder +not started\n.* without/),
  })
  const packed = readFileSync("homework.zip")
  expect(Object.keys(unzipSync(packed))).toEqual([
    "accept/exercise.ts",
    "accept/lib/newer.ts",
    "order/exercise.ts",
    "async-replication.txt",
  ])

  write({
    "accept/exercise.ts": starter,
    "accept/lib/newer.ts": "throw new Error('this is a file of the teacher, but not of the handout')",
    "moodle.zip": zip({
      "Ann Lee_1_assignsubmission_file/homework.zip": packed,
      "Dee Rao_2_assignsubmission_file/mine.ts": rule(isSorted),
      "Dee Rao_2_assignsubmission_file/report.pdf": "",
      "Dee Rao_2_assignsubmission_file/../../evil.ts": right,
      "Dee Rao_2_assignsubmission_onlinetext/onlinetext.html": `<p>${lesson("b").replaceAll("'", "&#39;").replace(" --r", "<br>--r")}</p>`,
    }),
    "sheet.csv": `Identifier,Full name,Status,Grade,Maximum Grade\n${["1,Ann Lee", "2,Dee Rao", "3,Eli Park"].map((each) => `Participant ${each},,,10.00\n`).join("")}`,
  })
  const { code, out, err } = await runCliInline(
    "grade",
    "homework.ts",
    "moodle.zip",
    "--gradebook",
    "sheet.csv",
    "--runs",
    "10",
  )
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/Ann Lee +1 +5\/10 +right +not started.*\nDee Rao +2 +6\/10 +missing/),
  ])
  expect(readFileSync("sheet-graded.csv", "utf8")).toMatch(
    /Ann Lee,,5,10.00\r\n.*Dee Rao,,6,10.00\r\n.*Eli Park,,,10.00/,
  )
  for (const text of [err.join("\n"), readFileSync("feedback/Dee Rao_2.txt", "utf8")])
    expect(text).toMatch(/gnored \.\.\/\.\.\/evil\.ts.*\n.*gnored report\.pdf/)
  expect(err).toContainEqual(expect.stringContaining("Eli Park (3) is in the gradebook, but has no submission"))
})

it("submit takes a lesson's file if that has more answers than the terminal", async () => {
  write({
    "one-lesson.ts": readFileSync("homework.ts", "utf8").replace(/.*exercise:.*\n/g, ""),
    "async-replication.txt": lesson("b"),
  })
  expect(await runCli("submit", "one-lesson.ts")).toMatchObject({ out: expect.stringMatching(/started in .*txt$/) })
  const [packed = []] = Object.values(unzipSync(readFileSync("one-lesson.zip")))
  expect(Buffer.from(packed).toString()).toContain("--repair a")
})

it("an answer imports only the handout and its own submission, and cannot replace the handout", async () => {
  write({
    "imports/ann/accept/exercise.ts": right,
    "imports/copier/accept/exercise.ts": `export const { accepts } = await import(${JSON.stringify(resolve("imports/ann"))} + "/accept/exercise.ts")`,
    "imports/packager/accept/exercise.ts": 'export { accepts } from "fast-check/../../imports/ann/accept/exercise.ts"',
    "imports/replacer/accept/exercise.ts": `const own = "./check.ts"\n${right}`,
    "imports/replacer/accept/check.ts": "throw new Error('replaced')",
  })
  expect((await runCliInlineJson("grade", "accept", "imports", "--runs", "5")).json.students).toMatchObject([
    { points: 1 },
    { parts: [{ status: "does not load", feedback: expect.stringContaining("neither in the handout nor") }] },
    { points: 0 },
    { points: 1 },
  ])
})

const withProgram = (path: string) => `import * as fc from "fast-check"
import { always } from "snowglobe"
import { defineExercise } from "snowglobe/exercises"
import { defineNodeSystem } from "snowglobe/node"
import { double } from "./exercise.ts"
export default defineExercise((answer) => defineNodeSystem({
  name: "double",
  description: "A client doubles a number.",
  nodes: { api: ${path} },
  calls: { get: fc.constant(null) },
  client: () => ({ get: async () => answer((await fetch("http://api/")).status) }),
  invariants: ({ successes }) => ({ even: always("It is even.", ({ on, check }) => on(successes("get"), ({ response }) => check(response % 2 === 0, "it is odd"))) }),
}))(double)`

it("copies a program that an exercise names, and tells the teacher about one that it cannot find", async () => {
  write({
    "double/check.ts": withProgram('"../programs/api.js"'),
    "double/exercise.ts": "export const double = (n: number) => { throw new Error('TODO') }",
    "programs/api.js":
      'import { createServer } from "node:http"\nimport "./routes.js"\ncreateServer((_, response) => response.end()).listen(80)',
    "programs/routes.js": "",
    "doubles/ann/exercise.ts": "export const double = (n: number) => 2 * n",
  })
  const grade = () => runCliInline("grade", "double", "doubles", "--runs", "20")
  expect(await grade()).toMatchObject({ code: 0, out: expect.stringMatching(/ann +1\/1/) })
  write({ "double/check.ts": withProgram('["..", "programs", "api.js"].join("/")') })
  expect(await grade()).toMatchObject({
    code: 3,
    err: [expect.stringMatching(/fails with its own exercise.ts.*api\.js/)],
  })
})

it("an exercise's solution.ts is a right answer", async () => {
  const folder = fileURLToPath(new URL("../../../demos/exercises/consumer-invariant", import.meta.url))
  cpSync(`${folder}/solution.ts`, "tried/ann/exercise.ts")
  expect((await runCliInlineJson("grade", folder, "tried")).json.students).toMatchObject([{ points: 1 }])
})

it("the answers to a lesson keep to --time", async () => {
  allowFastClock()
  const quiz = readFileSync("homework.ts", "utf8").replace(/.*exercise:.*\n/g, "")
  write({
    // The worker loads this file last, and the test's own process has no such function.
    "quiz.ts": `${quiz}globalThis.speedUpClock?.()`,
    "long/ann/a.txt": lesson("b").replace("@2s", "@23h"),
  })
  expect((await runCliJson("grade", "quiz.ts", "long", "--time", "8s")).json.students).toMatchObject([
    { parts: [{ status: "does not end" }] },
  ])
})

it("a temporary folder that cannot be written is the teacher's problem, and nobody's 0", async () => {
  write({ "few/ann/exercise.ts": right })
  vi.stubEnv("TMPDIR", resolve("homework.ts"))
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(await runCli("grade", "accept", "few", "--csv", "none.csv")).toMatchObject({
    code: 3,
    err: [expect.stringContaining("cannot be copied to the temporary folder")],
  })
  expect(existsSync("none.csv")).toBe(false)
})
