/** A student who obeys the last hint of a challenge wins, at any time that the hint allows. After a miss, one sentence gives the reason. */
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { gradeAttempt, type Lesson, LessonRunner, lessons } from "#lessons"
import { scenarios } from "#systems"
import { withStudentFaults } from "../../src/lessons/grading.ts"
import { isThorough, shuffled } from "../support/thorough/scale.ts"
import { withoutStacks } from "../systems/play.ts"
import { hinted, isExpensive } from "./hints.ts"

withoutStacks()

const grade = (lesson: Lesson, faults: string) =>
  Result.getOrThrow(gradeAttempt(new LessonRunner(scenarios), lesson, faults))

type Range = readonly [from: number, to: number]

/** Both ends of a range, and whole milliseconds between them. */
const timesIn = ([from, to]: Range, count: number): readonly number[] =>
  Array.from({ length: count }, (_, nth) => 1000 * Math.round((from + ((to - from) * nth) / (count - 1)) / 1000))

describe.each(hinted)("the last hint of $name", ({ lesson, pauses, actsAt, starts, ends, faults }) => {
  it("can be followed while the run waits", () => {
    for (const at of actsAt) expect(pauses.slice(0, -1)).toContain(at)
    expect((ends ?? starts)[1]).toBeLessThan(pauses.at(-1) ?? 0)
  })

  it("has the faults that the solution plays", () => {
    const [from = 0, to] = actsAt
    const parse = (text: string) =>
      Result.getOrThrow(withStudentFaults(new LessonRunner(scenarios), lesson, text)).faults
    const par = parse(lesson.challenge.par)
    // The solution ends every fault, even after the challenge is won.
    expect(par).toEqual(parse(faults(from, to ?? from + (par[0]?.for ?? 0))))
  })

  if (ends !== undefined && (isThorough || !isExpensive(lesson)))
    it("asks for nothing after the challenge is won", () => {
      const runner = new LessonRunner(scenarios)
      const [from = 0, to = 0] = actsAt
      const unended = Result.getOrThrow(withStudentFaults(runner, lesson, faults(from)))
      expect(runner.check(lesson.rule, unended).failure?.at ?? Infinity).toBeGreaterThan(to)
    })

  if (isThorough || !isExpensive(lesson))
    it("wins at any time in its ranges", () => {
      const [startCount, endCount] = isExpensive(lesson) ? [3, 2] : [7, 3]
      const all = timesIn(starts, startCount).flatMap((from) =>
        ends === undefined ? [faults(from)] : timesIn(ends, endCount).map((to) => faults(from, to)),
      )
      const attempts = (isThorough ? all : shuffled(all).slice(0, 1)).map((each) => grade(lesson, each))
      expect(attempts.flatMap(({ isMet, solution, reading }) => (isMet ? [] : `${solution}: ${reading.text}`))).toEqual(
        [],
      )
    })
})

it.each([
  [
    "quorums",
    "latency:n2->*=200ms@890",
    "the write was not acknowledged before the read at 950 ms, so the old value is allowed",
  ],
  ["quorums", "isolate:n1@940+5", "the read at 950 ms reached a replica that already had the write"],
  ["projections", "crash:store@900+100", "store resent no event that p1 had already applied"],
  ["async-replication", "isolate:n1@2s+20", "no failover followed, and n1 stayed the primary"],
  ["split-brain", "isolate:n3@1s+1s", "the elections gave epoch 1 to n1, epoch 2 to n3"],
  ["idempotency-keys", "isolate:db@2950+1s", "db never processed the attempt that timed out"],
])("in %s, %s misses because %s", (name, faults, why) => {
  const lesson = lessons.find((each) => each.name === name) ?? expect.fail(name)
  expect(grade(lesson, faults)).toMatchObject({
    isMet: false,
    reading: { text: expect.stringContaining(`, because ${why}`) },
  })
})
