/** The numbered steps of a default card. They come from the checker, from the hidden causes and from the clues. */

import { operationName } from "#simulator/consistency"
import { Kind } from "#simulator/kernel"
import { traceEntries } from "#simulator/kit"
import { entryFormatter, type Operation, type RunResult, textSanitizer } from "#simulator/run"
import { missesDeadline, proofOf } from "../analysis/happened-before.ts"
import { nodeIdOf } from "../analysis/nodes.ts"
import { valuesOf } from "../analysis/steps.ts"
import type { Analysis } from "./analysis.ts"
import { formatCall } from "./cause.ts"
import type { Traced } from "./rerunner.ts"

const maxSteps = 3

export interface DefaultStep {
  readonly entry: number
  readonly text: string
  /** Whether the step is a missed deadline, for which the entry gives only the time. */
  readonly isDeadline: boolean
}

/** Gives a text a full stop, and a capital unless it starts with a name: a node, an operation, a value of a call, or a symbol such as `x`. */
export const sentence = ({ world, input }: RunResult, text: string): string => {
  const [word] = /^(a|[a-z]{2,})(?=,? )/.exec(text) ?? []
  const names = valuesOf([world.nodes.map(({ id }) => id), input.operations.map(({ id, call }) => [id, call])])
  const capitalized =
    word === undefined || names.includes(word) ? text : text.replace(/./, (first) => first.toUpperCase())
  return /[.?!]$/.test(text) ? capitalized : `${capitalized}.`
}

/** The entries at which operations are called and return. */
export const entriesOf = (
  run: Traced,
  operations: readonly Operation[],
  ...kinds: readonly Kind[]
): readonly number[] =>
  run
    .events(traceEntries(...kinds))
    .filter(({ operation }) => operations.some(({ id }) => id === operation))
    .map(({ entry }) => entry)

/** What a node does with the label of a trace entry. */
const verbs = new Map<Kind, string>([
  [Kind.send, "sends"],
  [Kind.deliver, "receives"],
  [Kind.call, "calls"],
  [Kind.return, "gets"],
])

/** A possible step: the index of an entry, and a clause about it. */
interface Candidate {
  readonly entry: number
  readonly what: string
}

/** A label can have any grammatical form, and that of a message speaks for its sender. So it is quoted. */
const describeEntry = (run: Traced, index: number): string => {
  const event = run.result.trace.entry(index)
  const subject = event.node < 0 ? "the run" : nodeIdOf(run.result, event.node)
  const label = withoutId(run, index, entryFormatter(run.result)(event))
  return `${subject} ${verbs.get(event.kind) ?? "records"} “${label}”`
}

/** The checker's steps, or else its evidence. */
const fromChecker = ({ problem, violated }: Analysis): readonly Candidate[] => {
  const { steps = [], because, entry: last } = violated.violation
  if (steps.length > 0) return steps
  const entries = new Set([...proofOf(violated), last])
  return [...entries].map((entry) => ({ entry, what: entry === last ? because : describeEntry(problem, entry) }))
}

const fromHiddenCauses = ({ problem, causes }: Analysis): readonly Candidate[] => {
  // If every operation is a hidden cause, none of them stands out.
  if (causes.length === problem.result.input.operations.length) return []
  return causes.flatMap((cause) => {
    const [entry] = entriesOf(problem, [cause], Kind.call)
    if (entry === undefined) return []
    const call = `“${formatCall(problem.result, cause)}” (${operationName(cause.id)})`
    return { entry, what: `${cause.client} calls ${call}, which the violation needs` }
  })
}

/** A liveness violation is reported at the last entry. If that is the delivery that a clue is about, the clue moves to the send. */
const fromClues = ({ slice, violated }: Analysis): readonly Candidate[] =>
  slice.clues.map(({ entry: { index, kind, cause }, what }) => {
    const isTaken = index === violated.violation.entry && kind === Kind.deliver
    return { entry: isTaken ? cause : index, what }
  })

/** The steps in order of time. All of them are in the slice. */
export const defaultSteps = (analysis: Analysis): readonly DefaultStep[] => {
  const { problem, violated } = analysis
  const sanitize = textSanitizer(problem.result.input)
  const sentenceOf = ({ what }: Candidate) => sentence(problem.result, sanitize(what))

  // A checker may say several things about one entry. Of too many entries, the first and the last ones are kept.
  const byEntry = [...Map.groupBy(fromChecker(analysis), ({ entry }) => entry)].sort(([a], [b]) => a - b)
  const kept = byEntry.filter((_, nth) => nth === 0 || nth > byEntry.length - maxSteps)
  const texts = new Map(kept.map(([entry, same]) => [entry, [...new Set(same.map(sentenceOf))].join(" ")]))

  // The other sources fill up a short list, but the first hidden cause is always a step.
  const causes = fromHiddenCauses(analysis)
  for (const candidate of [...causes, ...fromClues(analysis)]) {
    const hasRoom = texts.size < maxSteps || candidate === causes[0]
    if (hasRoom && !texts.has(candidate.entry)) texts.set(candidate.entry, sentenceOf(candidate))
  }

  const { entry: last } = violated.violation
  const endsAtDeadline = missesDeadline(violated) && !proofOf(violated).includes(last)
  return [...texts]
    .map(([entry, text]) => ({ entry, text, isDeadline: endsAtDeadline && entry === last }))
    .sort((a, b) => a.entry - b.entry)
}

/** Removes the operation's id from the label of a call or a return. */
export const withoutId = (run: Traced, entry: number, label: string): string => {
  const prefix = `${operationName(run.operationAt(entry))}: `
  return label.startsWith(prefix) ? label.slice(prefix.length) : label
}
