/** Recorded histories: read from Jepsen's EDN, Porcupine's logs and our own JSON Lines, written in the last, and judged. */
export {
  type JudgedLadder,
  type Judgement,
  type JudgeOptions,
  judgeLadder,
  judgeRecording,
  otherwise,
  pictureOf,
} from "./judge.ts"
export { type ModelChoice, type ModelName, modelNames, parseModel } from "./models.ts"
export { parseRecording, type Reading, type Recording, RecordingReader } from "./recording.ts"
export { writeRecording } from "./writer.ts"
