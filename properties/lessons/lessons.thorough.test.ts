/** A check of lessons that their proofs do not cover. */
import { expect, it } from "vitest"
import { LessonRunner, lessons } from "#lessons"
import { scenarios } from "#systems"
import { proveParIsMinimal } from "./minimal-par.ts"

/** How many start times are tried in the search for a fault that beats the lesson's best known solution (par). */
const starts = 12

/** The longest run that still counts as cheap, in virtual microseconds. */
const maxCheapMicros = 15_000_000

const failures = (all: Iterable<{ readonly holds: boolean; readonly text: string }>) =>
  [...all].flatMap(({ holds, text }) => (holds ? [] : [text]))

const short = lessons.filter((each) => new LessonRunner(scenarios).input(each, {}).input.until <= maxCheapMicros)

// This takes hundreds of runs.
it.for(short)("$name has a par that no shorter fault beats", (lesson) => {
  expect(failures(proveParIsMinimal(new LessonRunner(scenarios), lesson, starts))).toEqual([])
})
