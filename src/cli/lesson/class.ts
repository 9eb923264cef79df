/**
 * `snowglobe class FILE`: what a class gave in its lessons. Each line is the command with which a lesson ends, with a name behind `#` if
 * somebody likes; it is judged anew, so nobody can invent a score.
 */
import * as Console from "effect/Console"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import {
  type Attempt,
  attempt,
  type Given,
  isLess,
  type Lesson,
  letterOf,
  Played,
  rightOf,
  sayTrouble,
  shared,
} from "#lessons"
import { asciiOnly, plural } from "#run"
import { knownLessons, knownScenarios } from "../catalogue.ts"
import { root } from "../root.ts"
import { note, readText, refuse } from "../usage.ts"
import { findLesson, wrongWith } from "./judged.ts"

interface Entry extends Given {
  readonly lesson: Lesson
  readonly who: string
}

/** Reads a line; nothing where it is no such command. */
const entryOf = (lessons: readonly Lesson[], line: string): Result.Result<Entry, string> | undefined => {
  const [, number, rest = ""] = /snowglobe lesson (\S+)(.*)/.exec(line) ?? []
  if (number === undefined) return undefined
  const [typed = "", who = "somebody"] = rest.split("#").map((part) => part.trim())
  const after = (flag: string) => new RegExp(`--${flag}[ =]'?([^' ]+)`).exec(typed)?.[1]
  const [answers, faults, picks, repair] = ["answers", "faults", "picks", "repair"].map(after)
  const solution = faults ?? picks
  const given: Given = {
    ...(answers !== undefined && { answers }),
    ...(solution !== undefined && { solution }),
    ...(repair !== undefined && { repair }),
  }
  return Result.flatMap(findLesson(lessons, number), (lesson) => {
    const wrong = wrongWith(lesson, given)
    return wrong === undefined ? Result.succeed({ ...given, lesson, who }) : Result.fail(wrong)
  })
}

/** How many chose each of some options. */
const tellVotes = (options: readonly string[], chosen: readonly string[], isRight: (nth: number) => boolean) =>
  options.map((says, nth) => {
    const votes = chosen.filter((letter) => letter === letterOf(nth)).length
    return `  ${isRight(nth) ? "✔" : " "} ${letterOf(nth)}  ${String(votes).padStart(3)}  ${"█".repeat(votes)} ${says}`
  })

/** So many scores are shown. */
const best = 3

const tellLesson = (played: Played, lesson: Lesson, number: number, entries: readonly Entry[]): readonly string[] => {
  const questions = lesson.questions.flatMap((question, nth) => {
    const right = rightOf(question, question.measured(played.run(lesson, {})))
    const given = entries.flatMap(({ answers = "" }) => answers[nth] ?? [])
    return [
      question.asks,
      ...tellVotes(
        question.answers.map(({ says }) => says),
        given,
        (each) => each === right,
      ),
    ]
  })
  const repairs = tellVotes(
    lesson.repairs.map(({ says }) => says),
    entries.flatMap(({ repair }) => repair ?? []),
    (nth) => played.isSound(lesson, lesson.repairs[nth] ?? {}),
  )
  const scores = entries
    .flatMap(({ who, solution }): (Attempt & { readonly who: string })[] => {
      const judged = solution === undefined ? undefined : Result.getOrUndefined(attempt(played, lesson, solution))
      return judged?.isMet === true ? [{ ...judged, who }] : []
    })
    .sort((a, b) => (isLess(a.trouble, b.trouble) ? -1 : isLess(b.trouble, a.trouble) ? 1 : 0))
    .slice(0, best)
    .flatMap(({ who, trouble, solution }, nth) => [
      `  ${nth + 1}. ${who}: ${sayTrouble(trouble)}`,
      `     ${shared(number, { solution })} --tui`,
    ])
  return [
    `LESSON ${number}  ${lesson.title}: ${plural(entries.length, "learner")}`,
    ...questions,
    "Repairs",
    ...repairs,
    ...(scores.length === 0 ? [] : [`Best scores: ${lesson.challenge.goal}`, ...scores]),
    "",
  ]
}

export const classroom = Command.make(
  "class",
  { file: Argument.String("file").pipe(Argument.withDescription("The lines that learners shared")) },
  Effect.fnUntraced(function* ({ file }) {
    const { ascii, load } = yield* root
    const text = yield* readText(file)
    const lessons = yield* knownLessons(load)
    const played = new Played(yield* knownScenarios(load))
    const entries: Entry[] = []
    for (const [nth, line] of text.split("\n").entries()) {
      const entry = entryOf(lessons, line)
      if (entry === undefined) continue
      if (Result.isSuccess(entry)) entries.push(entry.success)
      else yield* note(`${file}, line ${nth + 1} does not count: ${entry.failure}`)
    }
    if (entries.length === 0) return yield* refuse(`${file} has no line like npx snowglobe lesson 2 --answers b  # Ada`)
    for (const [nth, lesson] of lessons.entries()) {
      const theirs = entries.filter((entry) => entry.lesson === lesson)
      if (theirs.length === 0) continue
      const told = tellLesson(played, lesson, nth + 1, theirs)
      yield* Console.log((ascii ? asciiOnly(told) : told).join("\n"))
    }
  }),
).pipe(Command.withDescription("What a class gave in its lessons: answers, repairs and the best scores"))
