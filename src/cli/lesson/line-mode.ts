/**
 * A lesson for somebody who answers at a terminal, but has no use for the screen. What there is to choose from is printed once and
 * answered with a letter, so that it can be read aloud; and whatever is typed wrong is answered with a line that says what would be right.
 */

import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Prompt from "effect/cli/Prompt"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as RcRef from "effect/RcRef"
import * as Result from "effect/Result"
import * as Terminal from "effect/Terminal"
import {
  after,
  attempt,
  beginning,
  type Given,
  isPuzzle,
  type Lesson,
  lettersOf,
  type Notes,
  nameOf,
  type Played,
  placeOf,
  replyTo,
  type Step,
  shared,
  steps,
  tellAttempt,
  tellChallenge,
  tellFates,
  tellMenu,
  tellQuestion,
  tellRepairs,
  tellReply,
  tellStep,
  tellTitle,
  tellWords,
} from "#lessons"
import { quote } from "#run"
import { findLesson } from "./answers.ts"

/** No tick beside an answer: it would look right. */
const themeOf = (ascii: boolean): Partial<Prompt.Theme> => {
  const pointer = ascii ? ">" : "›"
  return { prefix: "", tick: "", ellipsis: pointer, pointerSmall: pointer }
}

/** Asks for a line, without the blanks around it. */
export type Ask = (message: string) => Effect.Effect<string, Terminal.QuitError>

/** One reader for all questions: a reader for each would lose what is typed, or pasted, ahead of the next. */
export const asking = Effect.fnUntraced(function* (ascii: boolean) {
  const context = yield* Effect.context<Prompt.Environment>()
  const terminal = Context.get(context, Terminal.Terminal)
  const keys = yield* RcRef.make({ acquire: terminal.readInput, idleTimeToLive: Duration.infinity })
  const keeping = Context.add(context, Terminal.Terminal, { ...terminal, readInput: RcRef.get(keys) })
  const ask: Ask = (message) =>
    Prompt.String({ message, theme: themeOf(ascii) }).pipe(
      Effect.map((typed) => typed.trim()),
      Effect.provide(keeping),
    )
  return ask
})

export type Say = (lines: readonly string[]) => Effect.Effect<void>

export interface Listener {
  readonly ask: Ask
  readonly say: Say
}

/** A letter, or nothing where the question is skipped. */
const choose = Effect.fnUntraced(function* ({ ask, say }: Listener, options: readonly unknown[]) {
  const letters = lettersOf(options)
  const may = `${letters.slice(0, -1).join(", ")} or ${letters.at(-1)}`
  for (;;) {
    const typed = (yield* ask(`${may} (Enter skips)`)).toLowerCase()
    if (typed === "") return undefined
    if (letters.includes(typed)) return typed
    yield* say([`${quote(typed)} is not an option; type ${may}`])
  }
})

/** Lets somebody try until the goal is reached; answers with the faults that did, or with nothing where they have had enough. */
const takeChallenge = Effect.fnUntraced(function* ({ ask, say }: Listener, played: Played, lesson: Lesson) {
  const { challenge } = lesson
  const { hints } = challenge
  const [what, like] = isPuzzle(challenge) ? ["letters", "abc"] : ["faults", "crash:n1@2s"]
  yield* say([
    ...tellChallenge(played, lesson),
    `Type ${what}, such as ${like}. Type ? for a hint, or press Enter to continue.`,
  ])
  for (let hinted = 0; ; ) {
    const typed = yield* ask(what)
    if (typed === "") return undefined
    if (typed === "?") {
      yield* say(tellWords(hints[Math.min(hinted++, 1)] ?? ""))
      continue
    }
    const judged = attempt(played, lesson, typed)
    yield* say(Result.match(judged, { onFailure: tellWords, onSuccess: tellAttempt }))
    if (Result.isSuccess(judged) && judged.success.isMet) return judged.success.solution
  }
})

/** Whom lessons are told to, and which there are. */
export interface Classroom {
  readonly ascii: boolean
  readonly say: Say
  readonly played: Played
  readonly lessons: readonly Lesson[]
  readonly notesOf: (lesson: Lesson) => Notes
  readonly keep: (lesson: Lesson, notes: Notes) => void
}

/** The lesson that somebody picks, or the first that is not over if they do not mind. */
const pick = Effect.fnUntraced(function* ({ ask, say }: Listener, { played, lessons, notesOf }: Classroom) {
  const next = lessons.findIndex((lesson) => !notesOf(lesson).isOver)
  yield* say(tellMenu(played, lessons, notesOf))
  for (;;) {
    const typed = yield* ask(`Which lesson? (Enter starts ${Math.max(0, next) + 1})`)
    const found = findLesson(lessons, typed === "" ? String(Math.max(0, next) + 1) : typed)
    if (Result.isSuccess(found)) return found.success
    yield* say([found.failure])
  }
})

/** Gives a lesson, from where its notes say it was left. */
const give = Effect.fnUntraced(function* (
  listener: Listener,
  { played, lessons, notesOf, keep }: Classroom,
  lesson: Lesson,
) {
  const { say } = listener
  const goesOn = Effect.asVoid(listener.ask("Press Enter to continue"))
  /** What is done in each step; each answers with what was given there. */
  const acts: Readonly<Record<Step, (notes: Notes) => Effect.Effect<Given, Terminal.QuitError>>> = {
    predict: () =>
      Effect.gen(function* () {
        let answers = ""
        for (const question of lesson.questions) {
          yield* say(tellQuestion(question))
          const letter = yield* choose(listener, question.answers)
          if (letter === undefined) return { answers }
          answers += letter
        }
        return { answers }
      }),
    watch: ({ answers = "" }) =>
      Effect.gen(function* () {
        for (const [nth, question] of lesson.questions.entries())
          yield* say(
            tellReply(
              replyTo(played, lesson, question, nth < answers.length ? placeOf(answers[nth] ?? "") : undefined),
            ),
          )
        yield* goesOn
        return {}
      }),
    "break it": () =>
      Effect.map(takeChallenge(listener, played, lesson), (solution) => (solution === undefined ? {} : { solution })),
    "repair it": () =>
      Effect.gen(function* () {
        yield* say(tellRepairs(lesson))
        const repair = yield* choose(listener, lesson.repairs)
        return repair === undefined ? {} : { repair }
      }),
    verify: () => Effect.as(Effect.andThen(say(tellFates(played, lesson)), goesOn), {}),
    "take away": () => Effect.as(say(tellWords(lesson.takeAway)), {}),
  }
  const clock = yield* Clock.Clock
  let before = clock.currentTimeMillisUnsafe()
  let notes = beginning(notesOf(lesson))
  const number = lessons.indexOf(lesson) + 1
  yield* say(tellTitle(number, lesson))
  for (const step of steps.slice(steps.indexOf(notes.next ?? "predict"))) {
    yield* say(tellStep(step))
    const given = yield* acts[step](notes)
    const now = clock.currentTimeMillisUnsafe()
    notes = after(step, { ...notes, ...given, seconds: notes.seconds + (now - before) / 1000 })
    before = now
    keep(lesson, notes)
  }
  yield* say(["", `To share: ${shared(number, notes)}`])
})

/** Teaches the lesson that was named, or one that somebody picks; whoever leaves can go on there. */
export const teachAloud = Effect.fnUntraced(function* (classroom: Classroom, named: Lesson | undefined) {
  const { ascii, say } = classroom
  const listener = { ask: yield* asking(ascii), say }
  const lesson = named ?? (yield* Effect.catchTag(pick(listener, classroom), "QuitError", () => Effect.undefined))
  if (lesson === undefined) return
  const { lessons, notesOf } = classroom
  yield* Effect.catchTag(give(listener, classroom, lesson), "QuitError", () => {
    const { next = "predict" } = notesOf(lesson)
    const number = lessons.indexOf(lesson) + 1
    return say(["", `You left lesson ${number} at ${nameOf(next)}. Run snowglobe lesson ${number} to continue.`])
  })
})
