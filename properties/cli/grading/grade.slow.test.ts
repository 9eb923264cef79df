/** A teacher follows the guide in a folder outside the repository, and grades a class. The bad answers and one lesson get real worker processes. */
import { existsSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { lessons, noProgress, type Submission } from "#lessons"
import { ProgressStore } from "../../../src/cli/lesson/progress-store.ts"
import { allowFastClock } from "../fast-clock.ts"
import { runCli, runCliInline, runCliInlineJson, runCliJson } from "../run-cli.ts"
import { accepts, guide, inTeachersProject, isSorted, lesson, right, rule, write, wrong } from "./classroom.ts"

inTeachersProject()

it("the tutorial gives its table, a gradebook, and feedback whose command replays the mistake", async () => {
  write({
    "submissions/ann/accept/exercise.ts": right,
    "submissions/ann/order/exercise.ts": rule(isSorted),
    "submissions/ann/lesson.txt": lesson("b"),
    "submissions/bob/week 1/accept/exercise.ts": wrong,
    "submissions/bob/week 1/order/exercise.ts": rule("return true"),
    "submissions/bob/week 1/lesson.txt": lesson("a"),
    "submissions/cy/accept/exercise.ts": readFileSync("accept/exercise.ts", "utf8"),
    "submissions/__MACOSX/cy/accept/._exercise.ts": "",
  })
  const args = ["grade", "homework.ts", "submissions", "--csv", "grades.csv", "--seed", "4711", "--runs", "30"]
  const { code, out } = await runCliInline(...args)
  expect({ code, out }).toEqual({ code: 0, out: /```text\n(student .*?)\n```/s.exec(guide)?.[1] })
  const csv = readFileSync("grades.csv", "utf8")
  expect(csv).toBe(
    "\uFEFFstudent,points,accept,order,async-replication\r\nann,10,4,3,3\r\nbob,2,0,0,2\r\ncy,0,0,0,0\r\n",
  )

  const feedback = readFileSync("feedback/bob.txt", "utf8")
  expect(feedback).not.toContain("snowglobe-grade-")
  expect(feedback).toContain("npx snowglobe check order --seed 4711 --runs 30")
  const [, replay = ""] = /npx snowglobe ((?:replay|run) .*--load accept\/check.ts)/.exec(feedback) ?? []
  write({ "accept/exercise.ts": wrong })
  expect(await runCli(...replay.split(" "))).toMatchObject({ code: 1, out: expect.stringContaining("keeps-newest") })

  write({ "grades.csv": csv.replace("bob,2", "bob,5") })
  expect(await runCli(...args)).toMatchObject({ code: 3, err: [expect.stringContaining("or it was edited")] })
})

it("a bad submission earns nothing, and affects no other", async () => {
  const bad: Readonly<Record<string, readonly [code: string, status: string, feedback: string]>> = {
    buffers: [rule("const kept = []; for (;;) kept.push(Buffer.alloc(1e7, 1))"), "does not end", "500 MB"],
    exits: [rule(`console.log("right"); process.exit(0); ${isSorted}`), "does not end", "calls process.exit"],
    "exits at once": [`process.exit(0)\n${rule(isSorted)}`, "does not load", "process.exit"],
    helper: [`const todo = () => { throw new Error('TODO') }\n${rule("return todo()")}`, "not started", "TODO"],
    solution: ['export { invariant } from "./solution.ts"', "does not load", "solution.ts"],
    syntax: [rule("return <"), "does not load", "order/exercise.ts:1"],
    twice: [rule("return true"), "ambiguous", "exercise.ts and old/exercise.ts"],
    "word in an error": [rule('throw new RangeError("no TODO list")'), "wrong", "no TODO list"],
    zoë: [rule(isSorted), "right", "Your rule is right"],
  }
  for (const [name, [code]] of Object.entries(bad)) write({ [`bad/${name}/exercise.ts`]: code })
  write({ "order/solution.ts": rule(isSorted), "bad/twice/old/exercise.ts": rule(isSorted) })
  const { json } = await runCliJson("grade", "order", "bad", "--runs", "10", "--max-memory", "500MB")
  expect(json.students).toMatchObject(
    Object.entries(bad).map(([student, [, status, text]]) => ({
      student,
      points: status === "right" ? 1 : 0,
      parts: [{ status, feedback: expect.stringContaining(text) }],
    })),
  )
})

it("check names process.exit in an algorithm, even if the answer catches its error", async () => {
  const answer = accepts("try { process.exit(0) } catch {} return incoming > stored")
  write({ "quits/check.ts": readFileSync("accept/check.ts", "utf8"), "quits/exercise.ts": answer })
  expect(await runCli("check", "quits", "--runs", "5")).toMatchObject({
    code: 1,
    out: expect.stringContaining("the answer calls process.exit"),
  })
})

it("check ends a rule that loops", async () => {
  allowFastClock()
  const answer = rule("speedUpClock(); for (;;);")
  write({ "loop/check.ts": readFileSync("order/check.ts", "utf8"), "loop/exercise.ts": answer })
  expect(await runCli("check", "loop", "--watchdog", "1s")).toMatchObject({
    code: 1,
    out: expect.stringContaining("timed out after 1 s"),
  })
})

it("writes Gradescope's results for one submission, and replaces its own file", async () => {
  write({
    "quiz.ts": readFileSync("homework.ts", "utf8").replace(/.*exercise:.*\n/g, ""),
    "one/answers.txt": lesson("a"),
  })
  for (const _ of ["writes", "replaces"])
    expect(await runCliInline("grade", "quiz.ts", "one", "--gradescope", "results.json")).toMatchObject({ code: 0 })
  expect(JSON.parse(readFileSync("results.json", "utf8"))).toMatchObject({
    score: 2,
    tests: [{ name: "async-replication", score: 2, max_score: 3, output: expect.stringContaining("✗ Question") }],
  })
})

it("reads capital letters in a lesson's answers, and says what it cannot read", async () => {
  write({
    "typed.ts": readFileSync("homework.ts", "utf8").replace(/.*exercise:.*\n/g, ""),
    "typed/ed/lesson.txt": lesson("B").replace("n1@", "n9@"),
  })
  const { json } = await runCliJson("grade", "typed.ts", "typed")
  expect(json.students).toMatchObject([{ points: 2, parts: [{ reason: "2 of 3 right, partly not understood" }] }])
  expect(readFileSync("feedback/ed.txt", "utf8")).toMatch(/Not understood: .*n9/)
})

it("grades the file that a student saves from the terminal, and gives no points for a corrected fix", async () => {
  write({ "lessons.ts": readFileSync("homework.ts", "utf8").replace(/.*exercise:.*\n/g, "") })
  const fileOf = (student: string) => `class/${student}/async-replication.txt`
  const save = () => runCli("lesson", "async-replication", "--save", "saved.txt")
  const all = { answers: "b", solution: "isolate:n1@2s+1300ms", repair: "a" }
  const students: Readonly<Record<string, Submission>> = {
    begins: { answers: "b" },
    completes: { ...all, firstRepair: "a" },
    corrects: { ...all, firstRepair: "c" },
  }
  expect(await save()).toMatchObject({ code: 3, err: [expect.stringContaining("no answers are saved")] })
  const taken = lessons.find(({ name }) => name === "async-replication") ?? expect.fail()
  for (const [student, given] of Object.entries(students)) {
    new ProgressStore().keep(taken, { ...noProgress, ...given })
    // Each save replaces the command's own file, of which the student hands in a copy.
    expect(await save()).toMatchObject({ code: 0 })
    write({ [fileOf(student)]: readFileSync("saved.txt") })
  }
  expect((await runCliInlineJson("grade", "lessons.ts", "class")).json.students).toMatchObject([
    { points: 1 },
    { points: 3 },
    { points: 2, parts: [{ reason: "2 of 3 right, and 1 on a later try" }] },
  ])
  const [, command = ""] = /^npx snowglobe (.*)/m.exec(readFileSync(fileOf("corrects"), "utf8")) ?? []
  expect(await runCli(...command.split(" "))).toMatchObject({ code: 1 })
})

it("finds a lesson's answers among other mentions of its command", async () => {
  write({
    "mentions.ts": readFileSync("homework.ts", "utf8").replace(/.*exercise:.*\n/g, ""),
    "mentions/instructions/answers.txt": lesson("b"),
    "mentions/instructions/README.txt": "Run npx snowglobe lesson async-replication --save answers.txt\n",
    "mentions/none/README.txt": "npx snowglobe lesson async-replication\n",
    "mentions/requoted/answers.txt": lesson("b") + lesson("b").replaceAll("'", '"'),
    "mentions/two/answers.txt": lesson("a") + lesson("b"),
    "mentions/wrapped/answers.txt": lesson("b").replace("--faults", "\\\r\n  --faults"),
  })
  expect((await runCliInlineJson("grade", "mentions.ts", "mentions")).json.students).toMatchObject([
    { student: "instructions", points: 3 },
    { student: "none", parts: [{ status: "not started" }] },
    { student: "requoted", points: 3 },
    { student: "two", parts: [{ status: "ambiguous" }] },
    { student: "wrapped", points: 3 },
  ])
})

it("counts copies with other line ends as one, and does not quote a passed design as the cause of unknown", async () => {
  const answer = rule(isSorted)
  write({ "ends/al/exercise.ts": answer, "ends/al/copy/exercise.ts": answer.replace("\n", "\r\n") })
  // In this run, the flawed design happens to do no harm.
  const check = readFileSync("order/check.ts", "utf8").replace(/inputs: .*/, "inputs: fc.constant([1]),")
  write({ "harmless/check.ts": check, "harmless/exercise.ts": answer })
  const { out, err } = await runCliInline("grade", "harmless", "ends", "--runs", "1")
  expect(out).toMatch(/al +0\/1 +unknown/)
  expect(err).toContainEqual(expect.stringContaining("al, harmless: the result is unknown"))
})

it("does not accept the whole counterexample as a shrunk one", async () => {
  expect(await runCli("lesson", "shrinking", "--picks", "abcdefgh")).toMatchObject({ code: 1 })
  expect(await runCli("lesson", "shrinking", "--picks", "efg")).toMatchObject({ code: 2 })
})

it("prefers the teacher's lesson to a built-in one of the same name", async () => {
  write({
    "renamed.ts": `import { defineAssignment } from "snowglobe/exercises"
import { lessons } from "snowglobe/lessons"
export const own = { ...lessons.find(({ name }) => name === "async-replication"), name: "quorums" }
export default defineAssignment([{ lesson: "quorums", points: 3 }])`,
    "renamed/ed/answers.txt": lesson("b").replace("async-replication", "quorums"),
  })
  expect((await runCliInlineJson("grade", "renamed.ts", "renamed")).json.students).toMatchObject([{ points: 3 }])
})

it("the tutorial's course has its own numbers", async () => {
  const { out } = await runCli("lesson", "--load", "course.ts")
  expect(out).toMatch(/^Replication\n +1 async-replication .*\n +2 split-brain .*$/)
})

it("refuses a broken exercise, instead of failing the class", async () => {
  write({ "broken/check.ts": 'import { accepts } from "./exercise.ts"\naccepts.a.b', "broken/exercise.ts": right })
  write({ "few/ann/exercise.ts": right })
  expect(await runCliInline("grade", "broken", "few", "--csv", "none.csv")).toMatchObject({
    code: 3,
    err: [expect.stringContaining("the exercise broken fails with its own exercise.ts")],
  })
  expect(existsSync("none.csv")).toBe(false)
})

it("lesson names the missing parts, and does not pass without them", async () => {
  expect(await runCli("lesson", "async-replication", "--repair", "a")).toMatchObject({
    code: 2,
    out: expect.stringContaining("Missing: question 1 (--answers) and the challenge (--faults)."),
  })
})
