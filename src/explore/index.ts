/** Many runs: random and targeted search for a violation, shrinking, and the matrix of designs and invariants. */
export { BatchOptions, inputOfBatch, nextRecording, playOfBatch, runOfBatch, sizeOfBatch, underBatch } from "./batch.ts"
export { keepInCorpus, readCorpus } from "./corpus.ts"
export {
  type Cell,
  type Judged,
  judgeVariant,
  replayCounterexample,
  storiesOf,
  usualMatrixRuns,
  type Variant,
  variantOf,
  variantsOf,
} from "./matrix.ts"
export { filesToLoad, formatOutside, outliving, repeating, unrepeatable } from "./module-state.ts"
export { lostRun, type Piece, Sum } from "./partial-result.ts"
export { inputOfRun } from "./random-input.ts"
export { concluded, type ShakeOptions, type ShakeResult, shake, shrinkFound, type ViolationFound } from "./shake.ts"
export { type Counterexample, type Shrunk, shrink } from "./shrink/shrink.ts"
export {
  addTallies,
  type Break,
  checkOneRun,
  type Discovery,
  distinct,
  emptyTally,
  minExercisedRuns,
  rarelyChecked,
  requiredIn,
  Swept,
  signatureOf,
  sweep,
  Tally,
  toShrink,
  whyInconclusive,
} from "./sweep.ts"
export { claimOf, coveredBy, type EveryKind, everyKinds } from "./targeted/exhaustive.ts"
export { targetedRun } from "./targeted/targeted.ts"
