/**
 * `snowglobe check FILE…`: the verdict on recorded histories, its proof, and what else holds. A file is a stranger's: it is
 * checked event by event, and what is wrong with it is said in one line.
 */

import { writeFileSync } from "node:fs"
import { basename } from "node:path"
import * as Console from "effect/Console"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import {
  type IsolationLevel,
  isolationLevels,
  type JudgedLadder,
  type Judgement,
  judgeLadder,
  judgeRecording,
  type ModelChoice,
  modelNames,
  otherwise,
  parseModel,
  pictureOf,
  type Reading,
} from "#check"
import { asciiOnly, instead, plural, quote, trouble } from "#run"
import { printable } from "#text"
import * as flags from "../flags.ts"
import { filesOf, nameOf, readRecording } from "../load/history-files.ts"
import { exitCodes } from "../output/json.ts"
import { terminalLine } from "../output/progress.ts"
import { exitWith } from "../process/exit-code.ts"
import { accept, complain, refuse, UsageError } from "../usage.ts"
import { root } from "./root.ts"

const levelOf = (typed: string): Result.Result<IsolationLevel, string> => {
  const level = isolationLevels.find((each) => each === typed)
  return level === undefined ? Result.fail(instead(typed, isolationLevels, "level")) : Result.succeed(level)
}

const heading = (file: string, { notation, recording }: Reading, judgement: Judgement): readonly string[] => [
  `${nameOf(file)}, ${notation}`,
  `${plural(judgement.operations, "operation")} of ${judgement.model}${
    recording.model === "register" || recording.model === "cas-register"
      ? `, initial value ${recording.initial ?? "nil"}`
      : ""
  }`,
  "",
]

interface Asked {
  readonly model: ModelChoice | undefined
  readonly level: IsolationLevel | undefined
  readonly ladder: boolean
  readonly svg: string | undefined
}

/** As plain data; the `returnedAt` of an operation that nobody saw return is null. */
const checkJson = (
  file: string | undefined,
  reading: Reading,
  judgement: Judgement,
  ladder: JudgedLadder | undefined,
) => ({
  ...(file === undefined ? {} : { file }),
  notation: reading.notation,
  model: judgement.model,
  ...("initial" in reading.recording ? { initial: reading.recording.initial } : {}),
  operations: judgement.operations,
  engine: judgement.engine,
  ...(judgement.level === undefined ? {} : { level: judgement.level }),
  verdict: judgement.verdict,
  anomaly: judgement.anomaly ?? null,
  evidence: judgement.evidence,
  ladder: ladder?.ladder ?? judgement.ladder,
  explanation: judgement.explanation,
  otherwise: otherwise(reading, judgement),
})

/** More operations take longer than a moment. */
const many = 50_000

/** Judges one file and prints what there is to say; succeeds with the exit code. */
const checkFile = Effect.fnUntraced(function* (file: string, asked: Asked, isJson: boolean, isOneOfMany: boolean) {
  const { ascii } = yield* root
  const terminal = terminalLine()
  const print = (lines: readonly string[]) => {
    const shown = lines.map(printable)
    return Console.log((ascii ? asciiOnly(shown) : shown).join("\n"))
  }
  const startedAt = performance.now()
  const tell = (bytes: number): void => {
    if (performance.now() - startedAt > 1000) terminal?.write(`reading ${nameOf(file)}: ${Math.round(bytes / 1e6)} MB`)
  }
  const read = yield* Effect.promise(() => readRecording(file, asked.model, tell))
  terminal?.wipe()
  const reading = yield* accept(read)
  const { recording, unit } = reading
  if (asked.level !== undefined && recording.model !== "transactions" && recording.model !== "rw-register") {
    return yield* refuse(`--level applies only to transactions, but this is a ${recording.model} history; omit it`)
  }
  const options = { unit, ladder: asked.ladder, ...(asked.level === undefined ? {} : { level: asked.level }) }
  const during = <A>(what: string, act: () => A): A => {
    if (recording.history.length > many) terminalLine()?.write(`checking ${what}`)
    const result = act()
    terminal?.wipe()
    return result
  }
  const judgement = during(plural(recording.history.length, "operation"), () => judgeRecording(recording, options))
  // What was asked for is told before anything else is looked into.
  if (!isJson) yield* print([...heading(file, reading, judgement), ...judgement.explanation])
  if (asked.svg !== undefined) {
    const { svg } = asked
    const written = Result.try({
      try: () => writeFileSync(svg, pictureOf(reading, judgement, basename(file))),
      catch: (error) => `cannot write ${quote(svg)}: ${trouble(error)}`,
    })
    yield* accept(written)
  }
  const ladder = during("weaker guarantees", () => judgeLadder(recording, judgement, options))
  if (isJson) {
    yield* Console.log(JSON.stringify(checkJson(isOneOfMany ? file : undefined, reading, judgement, ladder)))
  } else {
    const notes = otherwise(reading, judgement)
    const after = [
      ...(ladder === undefined ? [] : ["", ...ladder.explanation]),
      ...(notes.length > 0 ? ["", ...notes] : []),
    ]
    if (after.length > 0) yield* print(after)
  }
  return exitCodes[judgement.verdict]
})

/** Of several exit codes the one that says most: something is violated, cannot be read, is unknown, or all is well. */
const gravest = (codes: readonly number[]): number => [1, 3, 2].find((code) => codes.includes(code)) ?? 0

export const check = Command.make(
  "check",
  {
    files: Argument.String("file").pipe(
      Argument.withDescription(
        "History files (Jepsen EDN, history.txt, jepsen.log, JSON or Porcupine, optionally gzipped), a test's directory, or - for standard input",
      ),
      Argument.variadic({ min: 1 }),
    ),
    model: flags.text(
      "model",
      "MODEL[:INITIAL]",
      `The data model: ${modelNames.join(", ")} (default: inferred from the operations). A register takes an initial value (cas-register:0, default nil), and a bank takes a total (bank:100)`,
    ),
    level: flags.text(
      "level",
      "LEVEL",
      "The isolation level to check for list-append and rw-register, such as serializable (default strict-serializable)",
    ),
    ladder: Flag.Boolean("ladder").pipe(
      Flag.withoutNegation,
      Flag.withDefault(false),
      Flag.withDescription("Always check the weaker consistency models too"),
    ),
    svg: flags.text("svg", "FILE", "Save an SVG diagram of the operations that prove a violation"),
    json: flags.json,
  },
  Effect.fnUntraced(function* (typed) {
    const model = Option.isNone(typed.model) ? undefined : yield* accept(parseModel(typed.model.value))
    const level = Option.isNone(typed.level) ? undefined : yield* accept(levelOf(typed.level.value))
    const files = (yield* Effect.forEach(typed.files, (path) => accept(filesOf(path)))).flat()
    const [first] = files
    const svg = Option.getOrUndefined(typed.svg)
    if (svg !== undefined && files.length > 1) return yield* refuse("--svg draws a single history; pass only one file")
    const asked: Asked = { model, level, ladder: typed.ladder, svg }
    if (files.length === 1 && first !== undefined) {
      return yield* exitWith(yield* checkFile(first, asked, typed.json, false))
    }
    const codes: number[] = []
    for (const [nth, file] of files.entries()) {
      if (nth > 0 && !typed.json) yield* Console.log("")
      // One that cannot be read does not keep the others from being judged.
      const code = yield* Effect.catchIf(
        checkFile(file, asked, typed.json, true),
        (error) => error instanceof UsageError,
        ({ line }) => Effect.as(complain(line), 3),
      )
      codes.push(code)
    }
    yield* exitWith(gravest(codes))
  }),
).pipe(
  Command.withDescription("Check recorded histories for linearizability or transaction isolation"),
  Command.withExamples([
    {
      description: "Check a Jepsen history of a register whose initial value is 0",
      command: "npx snowglobe check history.edn --model cas-register:0",
    },
  ]),
)
