/** Explains the verdicts on a student's rule. */
import { inspect } from "node:util"
import type { ScriptFault } from "#simulator/run"
import type { InvariantExercise, RuleEvidence, RuleVerdict } from "./rule-grader.ts"

const formatFault = ({ kind, target, at, for: length }: ScriptFault): string =>
  `${kind} ${target} at ${at} ms${length === undefined ? "" : ` for ${length} ms`}`

const formatState = (state: unknown): readonly string[] => inspect(state, { depth: null, breakLength: 76 }).split("\n")

const formatFaults = (faults: readonly ScriptFault[]): string =>
  faults.length === 0
    ? "That run needs no crash and no network fault."
    : `That run has these faults: ${faults.map(formatFault).join(", ")}.`

const formatEvidence = ({ state, faults }: RuleEvidence<unknown>, why: string | undefined): readonly string[] => [
  ...formatState(state),
  ...(why === undefined ? [] : [why]),
  ...(faults === undefined ? [] : [formatFaults(faults)]),
]

/** A headline, and its details. */
const formatVerdict = (verdict: RuleVerdict<unknown>, noun: string): readonly string[] => {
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

const conclusions = {
  "too strong": "Your rule is too strong. Once it accepts the correct design, the flawed ones are tried.",
  "too weak": "Your rule is too weak. It must also reject each example that has a ✗.",
  unknown: "The result is unknown. Try more runs with --runs.",
  right: "Your rule is right for these designs and runs. That is evidence, and not proof.",
}

/** The worst of the verdicts. */
export const gradeOfRule = (verdicts: readonly RuleVerdict<unknown>[]): keyof typeof conclusions =>
  (["too strong", "too weak", "unknown"] as const).find((tag) => verdicts.some(({ _tag }) => _tag === tag)) ?? "right"

/** A paragraph for each design, and the conclusion. */
export const formatRuleVerdicts = (
  verdicts: readonly RuleVerdict<unknown>[],
  { noun = "state", summary = [] }: InvariantExercise<unknown, unknown>,
): readonly string[] => {
  const grade = gradeOfRule(verdicts)
  const paragraphs = verdicts.flatMap((verdict) => [
    ...formatVerdict(verdict, noun).map((line, nth) => (nth === 0 ? line : `  ${line}`)),
    "",
  ])
  return [...paragraphs, conclusions[grade], ...(grade === "right" ? summary : [])]
}
