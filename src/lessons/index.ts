/** The lessons, and the code that runs, grades and verifies them. */

export { byChapter, chapters, lessons } from "./course/index.ts"
export {
  colourLessonLine,
  formatAttempt,
  formatChallenge,
  formatGradedAnswer,
  formatLesson,
  formatLessonMenu,
  formatLessonProgress,
  formatLessonTitle,
  formatQuestion,
  formatRepairResults,
  formatRepairs,
  formatStepHeading,
  formatSummary,
  formatTimeSpent,
  gradeRepair,
  wrapLessonText,
} from "./format.ts"
export {
  formatScore,
  gradeAnswer,
  gradeAttempt,
  isPuzzle,
  parOf,
  pausesOf,
} from "./grading.ts"
export type { Chapter, Lesson, LessonMeasure, Question } from "./lesson.ts"
export { lessonsIn, readMetric, violations } from "./lesson.ts"
export {
  formatStepName,
  indexOfLetter,
  isValidSubmission,
  type LessonProgress,
  type LessonStep,
  lessonSteps,
  letterOf,
  lettersOf,
  noProgress,
  type Submission,
  submissionCommand,
} from "./progress.ts"
export {
  proveAnswers,
  proveLesson,
  provePar,
  proveTrials,
} from "./prove.ts"
export { LessonRunner, type RunnableInput, withRunClock } from "./runner.ts"
export {
  blankLine,
  hint,
  type KeyHint,
  legSeconds,
  type Passage,
  type RunDisplay,
  type TutorLine,
  watchSeconds,
} from "./tutor/step.ts"
export { Tutor, type TutorOptions } from "./tutor/tutor.ts"
