/** Lessons and the articles' claims: their data, and the code that runs, grades, formats and proves them. */

export {
  articles,
  type CheckedClaim,
  checkClaim,
  claimsAt,
  formatArticle,
  formatClaim,
  formatClaimEvidence,
  formatClaimSummary,
  formatUnmeasured,
  isMeasured,
} from "./claims/check.ts"
export type { Article, Claim } from "./claims/claim.ts"
export { lessons } from "./course/index.ts"
export {
  colourLessonLine,
  costOf,
  firstFailedTrial,
  formatAlternative,
  formatAttempt,
  formatChallenge,
  formatGrade,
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
  formatTimeSpent,
  formatTrialMarks,
  trialLabels,
  wrapLessonText,
} from "./format.ts"
export {
  type Attempt,
  formatScore,
  type GradedAnswer,
  gradeAnswer,
  gradeAttempt,
  isPuzzle,
  parOf,
  type Score,
  scoreOf,
  scoreOfFaults,
  withStudentFaults,
} from "./grading.ts"
export type { Answer, Challenge, Lesson, Measure, Puzzle, Question, Reading, Repair, RunSpec } from "./lesson.ts"
export { lessonsIn, readMetric, violations } from "./lesson.ts"
export {
  completeStep,
  formatStepName,
  indexOfLetter,
  isValidSubmission,
  type LessonProgress,
  letterOf,
  lettersOf,
  noProgress,
  type Step,
  type Submission,
  startingProgress,
  steps,
  submissionCommand,
} from "./progress.ts"
export {
  type FieldUpdate,
  findPar,
  findStorms,
  type ProofResult,
  proveAnswers,
  proveLesson,
  provePar,
  proveParIsMinimal,
  proveTrials,
  type Storms,
} from "./prove.ts"
export { LessonRunner, type Runnable, type TrialResult } from "./runner.ts"
export { type Display, gap, type Hint, hint, type Line } from "./tutor/step.ts"
export { Tutor, type TutorOptions } from "./tutor/tutor.ts"
