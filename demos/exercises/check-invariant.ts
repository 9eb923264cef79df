/** The command behind the `check.ts` of each exercise on invariants: `check.ts [FILE] [--seed N] [--runs N]`. */
import { existsSync } from "node:fs"
import { relative } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { inspect, parseArgs } from "node:util"
import type { ScriptFault } from "snowglobe"
import {
  BadInput,
  type Evidence,
  type Exercise,
  Grader,
  inOneLine,
  type Rule,
  type RunInput,
  type Verdict,
} from "./grade.ts"
import { whyUnsolved } from "./unsolved.ts"

/** These are the exit codes of `snowglobe shake`. */
const exitCodes = { right: 0, wrong: 1, unknown: 2, badInput: 3 }

const [maxSeed, maxRuns] = [2 ** 31 - 1, 10_000]

const integerOf = (flag: string, given: unknown, max: number): number => {
  const value = typeof given === "string" ? Number(given) : Number.NaN
  if (Number.isInteger(value) && value >= 1 && value <= max) return value
  throw new BadInput(`--${flag} needs an integer from 1 to ${max}`)
}

const parse = (args: readonly string[], defaultRuns: number) => {
  const options = {
    seed: { type: "string", default: "1" },
    runs: { type: "string", default: `${defaultRuns}` },
  } as const
  const { values, positionals } = parseArgs({ args: [...args], options, strict: false })
  const { seed, runs, ...unknown } = values
  const [file, ...others] = positionals
  const [extra] = [...Object.keys(unknown).map((flag) => `--${flag}`), ...others]
  if (extra !== undefined) throw new BadInput(`unexpected ${extra}; the arguments are [FILE] [--seed N] [--runs N]`)
  return { file, seed: integerOf("seed", seed, maxSeed), runs: integerOf("runs", runs, maxRuns) }
}

/** Takes only one function from the student's file, so that file cannot replace the check. */
const loadRule = async <State>(file: string): Promise<Rule<State>> => {
  if (!existsSync(file)) throw new BadInput(`there is no file ${file}; omit it to check exercise.ts`)
  const { invariant } = await import(pathToFileURL(file).href).catch((error: unknown) => {
    throw new BadInput(`${file} does not load: ${inOneLine(error)}`)
  })
  if (typeof invariant !== "function") throw new BadInput(`${file} must export a function named invariant`)
  const unsolved = whyUnsolved(invariant)
  if (unsolved !== undefined) throw new BadInput(unsolved)
  return invariant
}

const formatFault = ({ kind, target, at, for: length }: ScriptFault): string =>
  `${kind} ${target} at ${at} ms for ${length} ms`

const formatState = (state: unknown): readonly string[] => inspect(state, { depth: null, breakLength: 76 }).split("\n")

const formatEvidence = ({ state, faults }: Evidence<unknown>, why: string): readonly string[] => [
  ...formatState(state),
  why,
  faults.length === 0
    ? "That run needs no crash and no network fault."
    : `That run has these faults: ${faults.map(formatFault).join(", ")}.`,
]

/** A headline, and its details. */
const formatVerdict = (verdict: Verdict<unknown>, noun: string): readonly string[] => {
  const { design } = verdict
  switch (verdict._tag) {
    case "accepted":
      return [`✔ Your rule accepts ${design} in ${verdict.runs} runs.`]
    case "rejected":
      return [`✔ Your rule rejects ${design}:`, ...formatState(verdict.evidence.state)]
    case "too strong":
      return [
        `✗ Too strong: your rule rejects ${design}.`,
        `It returns false in ${Math.ceil(100 * verdict.share)} % of its calls. This is the smallest such ${noun}:`,
        ...formatEvidence(verdict.evidence, verdict.why),
      ]
    case "too weak":
      return [
        `✗ Too weak: your rule accepts a bad ${noun} of ${design}.`,
        `Your rule is true for this ${noun}:`,
        ...formatEvidence(verdict.evidence, verdict.why),
      ]
    case "unknown":
      return [`? No run has shown the flaw of ${design}.`]
  }
}

const conclude = (tags: ReadonlySet<Verdict<unknown>["_tag"]>): readonly [line: string, exitCode: number] => {
  if (tags.has("too strong"))
    return ["Your rule is too strong. Once it accepts the correct design, the flawed ones are tried.", exitCodes.wrong]
  if (tags.has("too weak"))
    return ["Your rule is too weak. It must also reject each example that has a ✗.", exitCodes.wrong]
  if (tags.has("unknown")) return ["The result is unknown. Try more runs with --runs.", exitCodes.unknown]
  return ["Your rule is right for these designs and runs. That is evidence, and not proof.", exitCodes.right]
}

/** Grades the function `invariant` of `defaultFile`, or of the file in `args`. It prints the verdicts, and returns the exit code. */
export const checkInvariant = async <Input extends RunInput, State>(
  exercise: Exercise<Input, State>,
  defaultFile: URL,
  args: readonly string[],
): Promise<number> => {
  try {
    const { file = relative(".", fileURLToPath(defaultFile)), seed, runs } = parse(args, exercise.runs)
    const rule = await loadRule<State>(file)
    const grader = await Grader.of(exercise, seed, runs)
    const verdicts = grader.grade(rule)
    const [conclusion, exitCode] = conclude(new Set(verdicts.map(({ _tag }) => _tag)))
    const paragraphs = verdicts.map((verdict) => formatVerdict(verdict, exercise.noun).join("\n  "))
    console.log([...paragraphs, conclusion].join("\n\n"))
    if (exitCode === exitCodes.right) console.log(exercise.summary.join("\n"))
    return exitCode
  } catch (error) {
    if (!(error instanceof BadInput)) throw error
    console.error(`snowglobe: ${error.message}`)
    return exitCodes.badInput
  }
}
