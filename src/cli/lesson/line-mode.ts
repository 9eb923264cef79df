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
  attempt,
  type Display,
  isPuzzle,
  type Lesson,
  lettersOf,
  type Notes,
  nameOf,
  type Played,
  placeOf,
  replyTo,
  shared,
  Tutor,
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

/** Line mode shows no runs, so each run counts as over at once. */
const noDisplay: Display = {
  show: () => {},
  showBreak: () => {},
  turn: () => {},
  isBroken: false,
  isOver: true,
  head: 0,
  breaks: 0,
  faults: [],
  strikes: () => ({ says: "", hints: [] }),
}

/** Runs a lesson from its saved progress. `Tutor` orders the steps and saves the progress; this function prints and prompts. */
const give = Effect.fnUntraced(function* (io: Listener, { played, lessons, notesOf, keep }: Classroom, lesson: Lesson) {
  const number = lessons.indexOf(lesson) + 1
  const tutor = new Tutor({
    lesson,
    played,
    display: noDisplay,
    notes: notesOf(lesson),
    keep: (notes) => keep(lesson, notes),
    share: (notes) => shared(number, notes),
  })
  const clock = yield* Clock.Clock
  let frameAt = clock.currentTimeMillisUnsafe()
  const countTime = Effect.sync(() => {
    const now = clock.currentTimeMillisUnsafe()
    tutor.frame(now - frameAt)
    frameAt = now
  })
  const waitForEnter = Effect.andThen(io.ask("Press Enter to continue"), countTime)
  const unanswered = [...lesson.questions]
  yield* io.say(tellTitle(number, lesson))
  while (tutor.step !== "take away") {
    yield* io.say(tellStep(tutor.step))
    const question = tutor.step === "predict" ? unanswered.shift() : undefined
    if (question !== undefined) {
      yield* io.say(tellQuestion(question))
      const letter = yield* choose(io, question.answers)
      if (letter !== undefined) tutor.press(letter)
      yield* io.say(tellStep("watch"))
      // Skipping a question skips the later ones too, and reveals all their answers.
      for (const each of letter === undefined ? [question, ...unanswered] : [question])
        yield* io.say(tellReply(replyTo(played, lesson, each, letter === undefined ? undefined : placeOf(letter))))
      yield* waitForEnter
      if (letter === undefined) tutor.finishStep()
      else tutor.press("enter")
    } else if (tutor.step === "break it") {
      const solution = yield* takeChallenge(io, played, lesson)
      yield* countTime
      tutor.finishStep(solution === undefined ? {} : { solution })
    } else {
      yield* io.say(tellRepairs(lesson))
      const repair = yield* choose(io, lesson.repairs)
      yield* io.say([...tellStep("verify"), ...tellFates(played, lesson)])
      yield* waitForEnter
      tutor.finishStep(repair === undefined ? {} : { repair })
    }
  }
  yield* io.say([...tellStep("take away"), ...tellWords(lesson.takeAway)])
  yield* io.say(["", `To share: ${shared(number, notesOf(lesson))}`])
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
