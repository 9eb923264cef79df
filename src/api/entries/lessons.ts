/** The built-in lessons, and what you need for lessons and a course of your own. */
import { wrapPlatform } from "#simulator/kernel"

// Wrap Node's functions now, because a module that is loaded later may save a reference to `setTimeout` or to a
// function of `fs`.
wrapPlatform()

export {
  type CourseDefinition,
  defineCourse,
  type Lesson,
  type LessonMeasure,
  lessons,
  type Rule,
  readMetric,
  violations,
} from "#lessons"
