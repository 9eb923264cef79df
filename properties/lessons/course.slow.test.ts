/** Tests the text of the built-in course, without running it. proofs.slow.test.ts runs every lesson. */
import { existsSync, globSync, readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { formatSummary, isPuzzle, type Lesson, lessons, type Question } from "#lessons"

/** The text that a student reads, apart from the definitions and the references. */
const textOf = ({
  title,
  intro,
  questions,
  challenge,
  rule,
  requirements = [],
  repairs,
  trials,
  takeaway,
}: Lesson): string =>
  [
    ...[title, intro, takeaway, ...challenge.hints],
    ...questions.flatMap(({ prompt, answers }) => [prompt, ...answers.flatMap(({ text, because }) => [text, because])]),
    ...(isPuzzle(challenge) ? [challenge.goal, ...challenge.pieces] : [challenge.setting]),
    ...[rule, ...requirements, ...repairs, ...trials].map(({ text }) => text),
  ]
    .join("\n")
    .toLowerCase()

describe.each(lessons)("$name", (lesson) => {
  it("has a title that names its concept, and uses each concept that it defines", () => {
    expect(lesson.name).toMatch(/^[a-z][a-z\d-]{2,18}$/)
    expect(lesson.title).toMatch(/^(?=.{1,56}$)[A-Z][^:]+: [^:]+$/)
    const terms = Object.keys(lesson.concepts)
    expect(terms).not.toEqual([])
    expect(terms.filter((term) => !textOf(lesson).includes(term.toLowerCase()))).toEqual([])
  })

  it("ends with a takeaway in one sentence, an example, a reference and a file that exists", () => {
    expect(lesson.takeaway).toMatch(/^(?!.*\. [A-Z]).{20,149}\.$/)
    expect(lesson.example).toMatch(/\.$/)
    expect(lesson.read).toMatch(/\d{4}/)
    expect(existsSync(new URL(`../../${lesson.file}`, import.meta.url))).toBe(true)
  })

  const { property, exercises = [] } = lesson

  if (property !== undefined)
    it("ends with its exercises, and with a property that its file has", () => {
      const source = readFileSync(new URL(`../../${property.file}`, import.meta.url), "utf8")
      expect(source).toContain(`test("${property.name}",`)
      const summary = formatSummary(lesson).join(" ").replace(/ +/g, " ")
      for (const text of [property.name, property.file, ...exercises]) expect(summary).toContain(text)
    })

  it("has a different value for each answer to a question", () => {
    for (const { answers } of lesson.questions)
      expect(new Set(answers.map(({ value }) => value)).size).toBe(answers.length)
  })
})

describe("the course", () => {
  it("has a different name for each lesson", () => {
    expect(new Set(lessons.map(({ name }) => name)).size).toBe(lessons.length)
  })

  // In every question, a higher value is a worse outcome. The proofs check that the answer without `rightIf` is the right one.
  it.each<[string, (answers: Question["answers"]) => Question["answers"]]>([
    ["the worse outcome", (answers) => answers.toSorted((a, b) => b.value - a.value)],
    ["the better outcome", (answers) => answers.toSorted((a, b) => a.value - b.value)],
    ["the first letter", (answers) => answers],
    ["the last letter", (answers) => answers.toReversed()],
  ])("gives at most 2 of 3 points to a student who always chooses %s", (_, rank) => {
    const all = lessons.flatMap(({ questions }) => questions)
    for (const questions of [all, all.filter(({ answers }) => answers.length === 2)]) {
      const right = questions.filter(({ answers }) => rank(answers)[0]?.rightIf === undefined)
      expect(3 * right.length).toBeLessThanOrEqual(2 * questions.length)
    }
  })

  it("leads to every exercise, and to no other file", () => {
    const files = globSync("demos/exercises/*/exercise.ts", { cwd: fileURLToPath(new URL("../..", import.meta.url)) })
    expect(new Set(lessons.flatMap(({ exercises = [] }) => exercises))).toEqual(new Set(files))
  })

  it("defines the standard terms", () => {
    const defined = lessons.flatMap(({ concepts }) => Object.keys(concepts)).join("\n")
    const terms = [
      ...["invariant", "counterexample", "shrinking", "quorum", "replication lag", "fencing", "write-ahead log"],
      ...["consistent hashing", "virtual node", "idempotent", "CQRS", "TTL", "invalidation", "retry", "backoff"],
      "load shedding",
    ]
    expect(terms.filter((term) => !defined.includes(term))).toEqual([])
  })
})
