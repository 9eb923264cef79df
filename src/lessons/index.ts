/** Lessons and the articles' claims: their data, and the code that runs, grades, formats and proves them. */

export {
  articles,
  claimsAt,
  isMeasured,
  type JudgedClaim,
  judge,
  tellArticle,
  tellClaim,
  tellEvidence,
  tellSummary,
  tellUnmeasured,
} from "./claims/check.ts"
export type { Article, Claim } from "./claims/claim.ts"
export { lessons } from "./course/index.ts"
export {
  costOf,
  firstFailedTrial,
  formatAlternative,
  formatGrade,
  formatTrialMarks,
  painted,
  sayNotes,
  saySpent,
  tellAttempt,
  tellChallenge,
  tellFate,
  tellFates,
  tellLesson,
  tellMenu,
  tellQuestion,
  tellRepairs,
  tellReply,
  tellStep,
  tellTitle,
  tellWords,
  trialLabels,
} from "./format.ts"
export {
  type Attempt,
  attempt,
  type GradedAnswer,
  isPuzzle,
  parOf,
  replyTo,
  type Score,
  sayTrouble,
  scoreOf,
  scoreOfFaults,
  withStudentFaults,
} from "./grading.ts"
export type { Answer, Challenge, Lesson, Measure, Puzzle, Question, Reading, Repair, RunSpec } from "./lesson.ts"
export { figure, lessonsIn, violations } from "./lesson.ts"
export {
  after,
  beginning,
  type Given,
  isGiven,
  letterOf,
  lettersOf,
  type Notes,
  nameOf,
  noNotes,
  placeOf,
  type Step,
  shared,
  steps,
} from "./progress.ts"
export {
  type FieldUpdate,
  findPar,
  findStorms,
  mend,
  type ProofResult,
  proveAnswers,
  provePar,
  proveParIsMinimal,
  proveTrials,
  type Storms,
} from "./prove.ts"
export { type Fate, type Playable, Played } from "./runner.ts"
export { type Display, gap, type Hint, hint, type Line } from "./tutor/step.ts"
export { Tutor, type TutorOptions } from "./tutor/tutor.ts"
