/** What the checkers have to say about a recording: the verdict, what proves it, and what else holds. */

import {
  casRegister,
  checkLinearizable,
  explainLinearizability,
  type History,
  keyValue,
  listAppend,
  type Model,
  mutex,
  queue,
  type Recorded,
  type RegisterInput,
  register,
  unorderedQueue,
  type Value,
  type Verdict,
} from "#consistency"
import { checkTransactions, type TransactionsResult } from "../isolation/check.ts"
import { explainTransactions } from "../isolation/explain.ts"
import type { IsolationLevel } from "../isolation/level.ts"
import { checkRegisterTransactions, type RegisterTransactionsResult } from "../isolation/registers/check.ts"
import { explainRegisterTransactions } from "../isolation/registers/explain.ts"
import type { RegisterTransactionHistory } from "../isolation/registers/transaction.ts"
import type { TransactionHistory } from "../isolation/transaction.ts"
import { explainLadder } from "../models/explain.ts"
import { ladder, rungNames } from "../models/hierarchy.ts"
import { echoes, uniqueIds } from "../workloads/answers.ts"
import { type BankOptions, banks } from "../workloads/banks.ts"
import { counters } from "../workloads/counters.ts"
import { explainWorkload } from "../workloads/explain.ts"
import { logs } from "../workloads/logs.ts"
import { linearizableSets, sets } from "../workloads/sets.ts"
import { checkWorkload, type Workload } from "../workloads/tally.ts"
import type { ModelName } from "./models.ts"
import { drawDiagram } from "./picture.ts"
import type { Reading, Recording } from "./recording.ts"
import { operationFormatter } from "./say.ts"

/** An invariant weaker than the one that was judged, or stronger. */
export interface GuaranteeVerdict {
  readonly name: string
  readonly verdict: Verdict
}

export interface Judgement {
  readonly verdict: Verdict
  readonly model: ModelName
  /** Which checker gave the verdict. */
  readonly engine: "linearizable" | "transactions" | "promises"
  /** For transactions: how isolated they should have been. */
  readonly level?: IsolationLevel
  readonly operations: number
  /** What is wrong, the gravest of it; undefined unless something is. */
  readonly anomaly: string | undefined
  /** The operations that prove it. */
  readonly evidence: readonly Recorded[]
  /** What else is known to hold or not: what follows from the verdict. `judgeLadder` says more of reads and writes. */
  readonly ladder: readonly GuaranteeVerdict[]
  /** All of this for people. */
  readonly explanation: readonly string[]
}

export interface RecordingCheckOptions {
  /** For transactions: what they should have been; by default strictly serializable. */
  readonly level?: IsolationLevel
  /** What the history's instants are; by default nobody knows. */
  readonly unit?: Reading["unit"] | undefined
  /** Whether weaker guarantees are judged whatever the verdict is, and however long that takes. */
  readonly ladder?: boolean
}

type CheckerResult = Pick<Judgement, "level" | "verdict" | "anomaly" | "evidence" | "ladder" | "explanation">

const millis = (nanos: number): string => `${Math.round(nanos / 1e3) / 1e3} ms`

/** An instant for people. */
const timeFormatter =
  (unit: Reading["unit"]) =>
  (instant: number): string =>
    unit === "ns" ? millis(instant) : unit === "lines" ? `line ${instant}` : String(instant)

/** What lies between two instants, for people. */
const durationFormatter =
  (unit: Reading["unit"]) =>
  (span: number): string =>
    unit === "ns"
      ? millis(span)
      : unit === undefined
        ? String(span)
        : `${span} ${span === 1 ? unit.slice(0, -1) : unit}`

const checkObject = <State, Input>(
  model: Model<State, Input, unknown>,
  history: History<Input>,
  { unit }: RecordingCheckOptions,
): CheckerResult => {
  const result = checkLinearizable(model, history)
  const violated = result.verdict === "violated"
  // What was refused was answered, too: it did not happen, and that may well be right.
  const isAnswered = history.length === 0 || history.some(({ outcome }) => outcome._tag !== "unknown")
  const verdict = isAnswered ? result.verdict : "unknown"
  return {
    verdict,
    anomaly: violated ? result.anomaly : undefined,
    evidence: violated ? [...result.evidence, ...result.written] : [],
    ladder: [{ name: "linearizable", verdict }],
    explanation: explainLinearizability(model, history, result, timeFormatter(unit)),
  }
}

/** So large a history is judged whole without being asked: beyond, that takes longer than people wait. */
const maxAccesses = 50_000
/** What causality has to remember: for each access, of each session. */
const maxClockEntries = 20_000_000

const isSmallEnough = (history: History<RegisterInput>): boolean =>
  history.length <= maxAccesses &&
  history.length * new Set(history.map(({ process }) => process)).size <= maxClockEntries

/** Reads and writes have a whole ladder, and all of it holds where the first rung does. */
const checkRegister = (history: History<RegisterInput>, initial: Value, options: RecordingCheckOptions): CheckerResult => {
  const found = checkObject(register(initial), history, options)
  if (found.verdict !== "holds") return found
  return {
    ...found,
    ladder: rungNames.map((name) => ({ name, verdict: "holds" })),
    explanation: [
      ...found.explanation,
      "",
      "Whatever is weaker follows: sequential, causal, and what a session expects.",
    ],
  }
}

export interface JudgedLadder {
  /** From the strongest down. */
  readonly ladder: readonly GuaranteeVerdict[]
  readonly explanation: readonly string[]
}

/**
 * Which guarantees weaker than linearizability hold of reads and writes; undefined where there are none to speak of, or where
 * that takes long and nobody asked for it.
 */
export const judgeLadder = (
  recording: Recording,
  { verdict, ladder: known }: Judgement,
  { unit, ladder: isAsked = false }: RecordingCheckOptions = {},
): JudgedLadder | undefined => {
  if (recording.model !== "register") return undefined
  const { history, initial } = recording
  if (!isAsked && (verdict !== "violated" || !isSmallEnough(history))) return undefined
  const whole = ladder(history, { initial })
  // What is wrong with the first rung is explained already.
  const below = whole.rungs.filter(({ name }) => name !== "linearizable")
  return {
    ladder: [
      ...known.filter(({ name }) => name === "linearizable"),
      ...below.map(({ name, verdict }) => ({ name, verdict })),
    ],
    explanation: explainLadder({ ...whole, rungs: below }, durationFormatter(unit)),
  }
}

/** What both checks of transactions say, with the operations of the gravest violation as evidence. */
const fromTransactionsResult = (
  history: TransactionHistory | RegisterTransactionHistory,
  { level, verdict, violations, ladder }: TransactionsResult | RegisterTransactionsResult,
  explanation: readonly string[],
): CheckerResult => {
  const [gravest] = violations
  return {
    level,
    verdict,
    anomaly: gravest?.name,
    evidence: history.filter(({ id }) => gravest?.operations.includes(id)),
    ladder: ladder.map((rung) => ({ name: rung.level, verdict: rung.verdict })),
    explanation,
  }
}

const checkListHistory = (history: TransactionHistory, level: IsolationLevel | undefined): CheckerResult => {
  const result = checkTransactions(history, level === undefined ? {} : { level })
  return fromTransactionsResult(history, result, explainTransactions(history, result))
}

const checkRegisterHistory = (
  history: RegisterTransactionHistory,
  { level, ladder = false }: RecordingCheckOptions,
): CheckerResult => {
  const result = checkRegisterTransactions(history, { ladder, ...(level === undefined ? {} : { level }) })
  return fromTransactionsResult(history, result, explainRegisterTransactions(history, result))
}

const checkWorkloadHistory = <Input>(tally: Workload<Input>, history: History<Input>, { unit }: RecordingCheckOptions): CheckerResult => {
  const result = checkWorkload(tally, history)
  const [gravest] = result.violations
  return {
    verdict: result.verdict,
    anomaly: gravest?.name,
    evidence: gravest?.operations ?? [],
    ladder: [],
    explanation: explainWorkload(tally, history, result, timeFormatter(unit)),
  }
}

const runChecker = (recording: Recording, options: RecordingCheckOptions): CheckerResult => {
  switch (recording.model) {
    case "register":
      return checkRegister(recording.history, recording.initial, options)
    case "cas-register":
      return checkObject(casRegister(recording.initial), recording.history, options)
    case "mutex":
      return checkObject(mutex(), recording.history, options)
    case "queue":
      return checkObject(queue(), recording.history, options)
    case "unordered-queue":
      return checkObject(unorderedQueue(), recording.history, options)
    case "list-append":
      return checkObject(listAppend(), recording.history, options)
    case "key-value":
      return checkObject(keyValue(), recording.history, options)
    case "transactions":
      return checkListHistory(recording.history, options.level)
    case "rw-register":
      return checkRegisterHistory(recording.history, options)
    case "set":
      return checkWorkloadHistory(sets, recording.history, options)
    case "linearizable-set":
      return checkWorkloadHistory(linearizableSets, recording.history, options)
    case "counter":
      return checkWorkloadHistory(counters, recording.history, options)
    case "bank":
      return checkWorkloadHistory(banks(bankOptions(recording.initial)), recording.history, options)
    case "unique-ids":
      return checkWorkloadHistory(uniqueIds, recording.history, options)
    case "echo":
      return checkWorkloadHistory(echoes, recording.history, options)
    case "kafka":
      return checkWorkloadHistory(logs, recording.history, options)
  }
}

const bankOptions = (initial: Value): BankOptions =>
  typeof initial === "number" ? { total: initial } : { mayOwe: initial === "negative" }

const engineOf = ({ model }: Recording): Judgement["engine"] => {
  if (model === "transactions" || model === "rw-register") return "transactions"
  const promises: readonly Recording["model"][] = [
    "set",
    "linearizable-set",
    "counter",
    "bank",
    "unique-ids",
    "echo",
    "kafka",
  ]
  return promises.includes(model) ? "promises" : "linearizable"
}

/** Judges a recording by its own model. */
export const judgeRecording = (recording: Recording, options: RecordingCheckOptions = {}): Judgement => ({
  model: recording.model === "transactions" ? "list-append" : recording.model,
  engine: engineOf(recording),
  operations: recording.history.length,
  ...runChecker(recording, options),
})

const conditionalVerdicts: Readonly<Record<Verdict, string>> = {
  holds: "it would hold",
  violated: "it would be violated",
  unknown: "nobody could say",
}

/** What the verdict would be where a recording was meant otherwise, a sentence for each way that is worth one. */
export const otherwise = ({ others, unit }: Reading, { verdict, evidence }: Judgement): readonly string[] =>
  others.flatMap(({ what, isExcuse, recording }) => {
    if (isExcuse && verdict !== "violated") return []
    // What does not even excuse the evidence need not be tried on a million operations.
    if (isExcuse && judgeRecording(recording(new Set(evidence))).verdict === "violated") return []
    const other = judgeRecording(recording(), { unit })
    return isExcuse && other.verdict !== "holds" ? [] : [`If ${what}, ${conditionalVerdicts[other.verdict]}.`]
  })

/** The verdict as a picture, in SVG. */
export const pictureOf = (
  { recording, unit }: Reading,
  { evidence, anomaly, verdict, model, explanation }: Judgement,
  title: string,
): string =>
  drawDiagram({
    history: recording.history,
    evidence,
    format: operationFormatter(recording),
    formatTime: timeFormatter(unit),
    title: `${title}: ${model}, ${verdict}${anomaly === undefined ? "" : `, ${anomaly}`}`,
    // The picture has the timeline: what is left are the reasons.
    text: explanation.slice(
      Math.max(
        0,
        explanation.findIndex((line) => /^\s+why\s/.test(line)),
      ),
    ),
  })
