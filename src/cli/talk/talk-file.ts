/**
 * The parser of talk files. Each line is one slide, and its first word says which kind. Only a bullet belongs to the
 * slide before it. The text after a space and `#` is a speaker note.
 */

import * as Result from "effect/Result"
import { type Lesson, type LessonStep, lessonSteps } from "#lessons"
import type { Scenario } from "#simulator/run"
import { plural, quote } from "#simulator/text"
import type { Slide, SlideContent } from "#ui"
import { findLesson } from "../lesson/answers.ts"
import { parseCode, parseExplain } from "./code-slides.ts"
import { parseReplay, parseRun, parseShake } from "./command-slides.ts"

/** What the lines of a talk can name. */
interface TalkContext {
  readonly lessons: readonly Lesson[]
  readonly scenarios: readonly Scenario[]
  /** The folder of the talk file, from which its paths count. */
  readonly folder: string
}

type Parsed = Result.Result<SlideContent, string>

/** Parses `TEXT` or `TEXT | SUBTITLE`. */
const parseHeading = (_tag: "title" | "section", text: string): Parsed => {
  const [title = "", ...rest] = text.replaceAll(/\s+/g, " ").split("|")
  return title.trim() === ""
    ? Result.fail(`the ${_tag} has no text; write, for example, \`${_tag} Queues | Does each job run once?\``)
    : Result.succeed({ _tag, title: title.trim(), subtitle: rest.join("|").trim() })
}

const parseList = (title: string): Parsed =>
  title === ""
    ? Result.fail("the slide has no title; write, for example, `slide Why quorums?`")
    : Result.succeed({ _tag: "list", title, bullets: [] })

/** The parser for the rest of a line, by its first word. */
const parsers = new Map<string, (text: string, context: TalkContext) => Parsed>([
  ["title", (text) => parseHeading("title", text)],
  ["section", (text) => parseHeading("section", text)],
  ["slide", parseList],
  ["code", (text, { folder }) => parseCode(text, folder)],
  ["explain", (text, { scenarios }) => parseExplain(text, scenarios)],
  ["run", (text, { scenarios }) => parseRun(text, scenarios)],
  ["shake", (text, { scenarios }) => parseShake(text, scenarios)],
  ["replay", (text, { scenarios, folder }) => parseReplay(text, scenarios, folder)],
])

const stepOf = (word: string): LessonStep | undefined =>
  lessonSteps.find((step) => step === word || step.split(" ")[0] === word)

/** The step and the index of the question in a text such as `predict 2`. */
const stepAndQuestionOf = (text: string): readonly [step: LessonStep | undefined, question: number] => {
  const [, named = text, nth = "1"] = /^(predict|watch) (\d+)$/i.exec(text) ?? []
  return [stepOf(named.toLowerCase()), Number(nth) - 1]
}

const parseStep = (name: string, text: string, lessons: readonly Lesson[]): Parsed =>
  Result.gen(function* () {
    const lesson = yield* findLesson(lessons, name)
    const [step, question] = stepAndQuestionOf(text)
    if (step === undefined)
      return yield* Result.fail(`${quote(text)} is not a lesson step; choose from ${lessonSteps.join(", ")}`)
    if (lesson.questions[question] === undefined)
      return yield* Result.fail(
        `${lesson.name} has ${plural(lesson.questions.length, "question")}, and no question ${question + 1}`,
      )
    return { _tag: "step", lesson, number: lessons.indexOf(lesson) + 1, step, question } as const
  })

const parseContent = (line: string, context: TalkContext): Parsed => {
  const [first = "", ...words] = line.split(/\s+/)
  const text = words.join(" ")
  // A teacher's lesson may have a name such as `replay`.
  const isStep = context.lessons.some(({ name }) => name === first) && stepAndQuestionOf(text)[0] !== undefined
  const parse = isStep ? undefined : parsers.get(first.toLowerCase())
  return parse?.(line.slice(first.length).trim(), context) ?? parseStep(first, text, context.lessons)
}

/** A step of a lesson has that lesson's note, unless the talk has its own. */
const parseSlide = (line: string, note: string, context: TalkContext): Result.Result<Slide, string> =>
  Result.map(parseContent(line, context), (content) => {
    const ofLesson = content._tag === "step" ? content.lesson.notes?.[lessonSteps.indexOf(content.step)] : undefined
    return { ...content, line, note: note || (ofLesson ?? "") }
  })

const withBullet = (slide: Slide | undefined, bullet: string, note: string): Result.Result<Slide, string> =>
  slide?._tag === "list"
    ? Result.succeed({ ...slide, bullets: [...slide.bullets, bullet], note: `${slide.note} ${note}`.trim() })
    : Result.fail("a bullet belongs below a line such as `slide Why quorums?`")

/** A `#` inside a word is not a note: it occurs in the target of a fault, such as `n1->n2#w1`, and in titles. */
const noteMark = /\s#/
/** A bullet is prose, which may name operation `#1`. */
const noteMarkOfBullet = /\s#(?!\d)/
const bulletMark = /^[-*•]\s+/

export const maxTalkBytes = 1024 * 1024
/** The limit on slides and bullets together. A slide such as `run` builds its input at once. */
const maxTalkLines = 2000
const maxLineLength = 10_000

/** Parses a talk. An error message starts with the line number. */
export const parseTalk = (
  text: string,
  lessons: readonly Lesson[],
  scenarios: readonly Scenario[],
  folder = ".",
): Result.Result<readonly Slide[], string> =>
  Result.gen(function* () {
    const slides: Slide[] = []
    const lines = [...text.split("\n").entries()].filter(([, written]) => !/^\s*(#|$)/.test(written))
    if (lines.length > maxTalkLines)
      return yield* Result.fail(`${lines.length} slides and bullets exceed the limit of ${maxTalkLines}`)
    for (const [nth, written] of lines) {
      if (written.length > maxLineLength)
        return yield* Result.fail(`line ${nth + 1}: ${written.length} characters exceed the limit of ${maxLineLength}`)
      const [line = "", ...notes] = written
        .split(bulletMark.test(written.trim()) ? noteMarkOfBullet : noteMark)
        .map((part) => part.trim())
      const note = notes.join(" #")
      const slide = bulletMark.test(line)
        ? withBullet(slides.pop(), line.replace(bulletMark, ""), note)
        : parseSlide(line, note, { lessons, scenarios, folder })
      slides.push(yield* Result.mapError(slide, (why) => `line ${nth + 1}: ${why}`))
    }
    return slides.length === 0
      ? yield* Result.fail("the talk is empty; add a line such as `split-brain predict`")
      : slides
  })

/** Resolves once every slide has its code. */
export const whenLoaded = (slides: readonly Slide[]): Promise<unknown> =>
  Promise.all(slides.map((slide) => slide._tag === "code" && slide.loaded))
