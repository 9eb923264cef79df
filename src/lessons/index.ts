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
  formatRepairResult,
  formatRepairResults,
  formatRepairs,
  formatStepHeading,
  formatSummary,
  formatTimeSpent,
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
export type { Chapter, Lesson, Measure, Question } from "./lesson.ts"
export { lessonsIn, readMetric, violations } from "./lesson.ts"
export {
  formatStepName,
  indexOfLetter,
  isValidSubmission,
  type LessonProgress,
  letterOf,
  lettersOf,
  noProgress,
  type Step,
  type Submission,
  steps,
  submissionCommand,
} from "./progress.ts"
export {
  proveAnswers,
  proveLesson,
  provePar,
  proveTrials,
} from "./prove.ts"
export { LessonRunner, type Runnable, type TrialResult } from "./runner.ts"
export { type Display, gap, type Hint, hint, type Line, legSeconds } from "./tutor/step.ts"
export { Tutor, type TutorOptions } from "./tutor/tutor.ts"
