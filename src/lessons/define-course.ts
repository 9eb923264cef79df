/** A course of one's own: which lessons it has, and in what order. */
import { DefinitionError, Is } from "#simulator/kit"
import { quote } from "#simulator/text"
import { type CourseDefinition, isLesson, type Lesson } from "./lesson.ts"

/** A course whose built-in lessons have been looked up. A lesson's number is its position. */
export interface Course extends CourseDefinition {
  readonly lessons: readonly Lesson[]
}

const entryShape = Is.shape(
  "a lesson, or the name of a built-in one",
  (value) => typeof value === "string" || isLesson(value),
)

const courseShape = Is.struct<CourseDefinition>(
  {
    title: Is.string,
    description: Is.string,
    lessons: {
      ...Is.list(entryShape),
      name: "a list of at least 1 lesson",
      test: (value) => Array.isArray(value) && value.length > 0,
    },
  },
  "title",
  "lessons",
)

/** The name of a lesson is also that of its page. A name of digits alone would be read as the lesson's number. */
const isUsableName = (name: unknown): boolean => typeof name === "string" && /^(?!\d+$)[\p{L}\p{N}_-]+$/u.test(name)

/**
 * Defines a course. Export it from a module, together with the scenarios of your own lessons. With `--load` of that module, the home
 * screen, the numbers of the lessons and "next" follow the course, and `snowglobe lesson --save FOLDER` saves it as pages.
 *
 * @example
 * defineCourse({ title: "Replication", lessons: ["async-replication", "split-brain"] })
 */
export const defineCourse = Is.guard("defineCourse", { course: courseShape })((course: CourseDefinition): object => {
  const names = course.lessons.map((each) => (typeof each === "string" ? each : each.name))
  for (const [nth, name] of names.entries()) {
    if (!isUsableName(name))
      throw new DefinitionError(
        `defineCourse: lesson ${nth + 1} needs a name such as split-brain, without spaces or punctuation`,
      )
    // Some file systems ignore the case of a name.
    if (names.slice(0, nth).some((other) => other.toLowerCase() === name.toLowerCase()))
      throw new DefinitionError(`defineCourse: 2 lessons have the name ${quote(name)}; remove or rename one`)
  }
  return { ...course, _tag: "Course" }
})
