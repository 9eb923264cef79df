/** The pages of a course: an index with a tile for each lesson, and the lessons, each of which leads to the next. */
import { type Course, type Lesson, type LessonRunner, lessons } from "#lessons"
import { parseTime } from "#simulator/run"
import { boardAt, type LessonExport } from "../page/html.ts"
import type { SiteLinks } from "../page/layout.ts"
import { type HtmlDocument, renderDocument } from "../page/shell.ts"
import { readSheets } from "../styles/sheets.ts"
import { renderBoard, viewBoxOf } from "../svg/board.ts"
import { escapeXml } from "../svg/xml.ts"
import { homePath, hrefOf, lessonPath, linkOf } from "./paths.ts"
import { progressScript } from "./progress.ts"
import { teasers } from "./teasers.ts"

export const tileRules = (): string => readSheets("indexes.css")

/** A link in the form of a box. `more` and `attributes` are HTML. */
export const tile = (href: string, title: string, text: string, more: string, attributes = ""): string =>
  `<a href="${escapeXml(href)}"${attributes}><b>${escapeXml(title)}</b><span>${escapeXml(text)}</span>${more}</a>`

/** The board of a lesson at the time of its first question. */
const thumbnailOf = (runner: LessonRunner, lesson: Lesson): string => {
  const { scenario, input } = runner.input(lesson, {})
  const board = boardAt(scenario, input, Math.max(0, (parseTime(lesson.questions[0]?.at ?? "") ?? 0) - 1), [66, 20])
  return `<svg class="board" aria-hidden="true" viewBox="${viewBoxOf(board)}">${renderBoard(board.marks)}</svg>`
}

/** The tiles of the lessons in `shown`, which have their numbers in `all`. */
export const lessonTiles = (runner: LessonRunner, all: readonly Lesson[], shown = all): string => {
  const tiles = shown.map((lesson) =>
    tile(
      hrefOf(homePath, lessonPath(lesson)),
      `${all.indexOf(lesson) + 1}. ${lesson.title}`,
      (lessons.includes(lesson) && teasers[lesson.name]) || lesson.intro,
      `${thumbnailOf(runner, lesson)}<span class="small">${escapeXml(Object.keys(lesson.concepts).join(" · "))}</span><span class="progress"></span>`,
      ` data-lesson="${escapeXml(lesson.name)}"`,
    ),
  )
  return `<div class="tiles">${tiles.join("")}</div>`
}

export const aboutLessons =
  "Each lesson runs a simulated cluster in your browser. You predict what it does, break it yourself, and choose a fix."

/** Renders the index of a course, which shows the reader's progress. `listing` is HTML with the tiles, and follows the document's `main`. */
export const renderIndex = ({ rules, main, scripts = "", ...head }: HtmlDocument, listing: string): string =>
  renderDocument({
    ...head,
    rules: `${rules}${tileRules()}`,
    scripts: `${scripts}${progressScript()}`,
    main: `${main}<p>${escapeXml(head.description)} You need to install nothing, and the pages also work offline.</p>
<p id="progress"></p>${listing}`,
  })

export const renderCourseIndex = (runner: LessonRunner, { title, description, lessons }: Course): string =>
  renderIndex(
    { title, description: description ?? aboutLessons, rules: "", main: `<h1 id="course">${escapeXml(title)}</h1>` },
    lessonTiles(runner, lessons),
  )

/** Adds the way to the next lesson, if there is one, to the links of a lesson's page. */
export const linksOfLesson = (
  lesson: Lesson,
  next: Lesson | undefined,
  site: SiteLinks,
): Pick<LessonExport, "site" | "next"> => {
  if (next === undefined) return { site }
  const [from, to] = [lessonPath(lesson), lessonPath(next)]
  const related = [linkOf(from, to, `Next lesson: ${next.title}`), ...site.related]
  return { site: { ...site, related }, next: hrefOf(from, to) }
}

/** The number and the links of a lesson in a course whose only other page is its index. */
export const placeInCourse = ({ title, lessons }: Course, lesson: Lesson) => {
  const number = lessons.indexOf(lesson) + 1
  const toIndex = (text: string) => linkOf(lessonPath(lesson), homePath, text)
  const position = `<span aria-current="page">Lesson ${number} of ${lessons.length}</span>`
  const navigation = `<nav id="site" aria-label="Course">${toIndex("All lessons")}${position}</nav>`
  return { number, ...linksOfLesson(lesson, lessons[number], { navigation, related: [toIndex(title)] }) }
}
