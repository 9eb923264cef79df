/** Teaching: lessons as data, and what is said and judged in one. Each figure is measured by a run. */
export { type Reply, replyTo } from "./answers.ts"
export { lessonsIn } from "./brought.ts"
export {
  type Attempt,
  attempt,
  isPuzzle,
  parOf,
  sayTrouble,
  scoreOf,
  struckBy,
  type Trouble,
  troubleOf,
} from "./challenge.ts"
export {
  type Article,
  articles,
  type Claim,
  claimsAt,
  isMeasured,
  type JudgedClaim,
  judge,
  tellArticle,
  tellClaim,
  tellEvidence,
  tellSummary,
  tellUnmeasured,
} from "./claims/index.ts"
export { lessons } from "./course/index.ts"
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
} from "./given.ts"
export type { Answer, Challenge, Lesson, Measure, Play, Puzzle, Question, Reading, Repair } from "./lesson.ts"
export { figure, violations } from "./measures.ts"
export { type Found, mend } from "./mend.ts"
export { type Fate, type Playable, Played } from "./played.ts"
export { type Proved, proveAnswers, proveLeast, provePar, proveTrials } from "./proof.ts"
export { findPar, findStorms, type Storms } from "./search.ts"
export {
  painted,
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
} from "./text.ts"
export { type Display, gap, type Hint, hint, type Line } from "./tutor/act.ts"
export { Tutor, type TutorOptions } from "./tutor/tutor.ts"
export { costOf, failureIn, sayFates, sayNotes, sayRefuted, sayReply, saySpent, trialWords } from "./words.ts"
