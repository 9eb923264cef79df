/** The detail page of an event: its description, its causes, and the trace of its operation. */
import { operationName } from "#consistency"
import { type FormattableRun, type OperationTrace, type TracedStep, traceOperation, withNamesOf } from "#run"
import type { Entry } from "#sim"
import { formatActor } from "../controls/trace-list.ts"
import { formatMillis, formatSeconds } from "../panels/format.ts"
import type { StyledLine } from "../scene.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { heading } from "./lines.ts"

type Describe = (entry: Entry) => string

/** Returns the width of the node column. */
const actorWidth = (run: FormattableRun, entries: readonly Entry[]): number =>
  entries.reduce((max, entry) => Math.max(max, formatActor(run, entry).length), 0)

const formatEvent = (run: FormattableRun, entry: Entry, describe: Describe, width: number): string =>
  `${formatSeconds(entry.at).padStart(8)}  ${formatActor(run, entry).padEnd(width)}  ${describe(entry)}`.trimEnd()

/** Returns an event and its chain of causes, newest first. */
const causesOf = ({ trace }: FormattableRun, index: number): readonly Entry[] => {
  const chain: Entry[] = []
  for (let at = index; at >= 0; at = trace.entry(at).cause) chain.push(trace.entry(at))
  return chain
}

/**
 * Formats an operation's trace, one event per line: time, time since the call, node and description. The critical path of the response
 * comes first, followed by the other events that the call caused.
 */
export const operationLines = (
  run: FormattableRun,
  operation: OperationTrace,
  describe: Describe,
  selected?: number,
): readonly (string | StyledLine)[] => {
  const { id, call, response: answer, steps } = operation
  const client = formatActor(run, call)
  const width = actorWidth(
    run,
    steps.map(({ entry }) => entry),
  )
  const line = ({ entry }: TracedStep, look: StyledLine["look"]): StyledLine => {
    const isSelected = entry.index === selected
    const after = `+${((entry.at - call.at) / 1000).toFixed(1)}`
    const [at, ...rest] = formatEvent(run, entry, describe, width).trimStart().split("  ")
    return {
      text: `${isSelected ? glyphs.cursor : " "} ${at?.padStart(7)} ${after.padStart(8)}  ${rest.join("  ")}`,
      look: isSelected ? "focus" : look,
    }
  }
  const chain = steps.filter(({ awaited }) => awaited)
  const others = steps.filter(({ awaited }) => !awaited)
  const until =
    answer === undefined
      ? `${client} is still waiting for the response`
      : `${client} received the response after ${formatMillis(answer.at - call.at)} ms`
  return [
    heading(`events caused by ${withNamesOf(run.input, operationName(id))}: ${until}`),
    ...(answer === undefined ? others : chain).map((step) => line(step, "plain")),
    ...(answer === undefined || others.length === 0
      ? []
      : ["", heading("other events that it caused"), ...others.map((step) => line(step, "dim"))]),
  ]
}

export const eventPage = (
  run: FormattableRun,
  describe: Describe,
  index: number,
  end: number,
): readonly (string | StyledLine)[] => {
  const { trace } = run
  if (index < 0) return ["Nothing has happened yet."]
  const [event, ...causes] = causesOf(run, index) as [Entry, ...Entry[]]
  const width = actorWidth(run, [event, ...causes])
  const operation = traceOperation(trace, index, end)
  const value = JSON.stringify(event.value)
  return [
    `Event ${event.index + 1} of ${trace.length}`,
    { text: formatEvent(run, event, describe, width), look: "strong" },
    "",
    ...(causes.length === 0
      ? ["No earlier event caused this one."]
      : [heading("caused by"), ...causes.map((cause) => formatEvent(run, cause, describe, width))]),
    "",
    ...(operation === undefined ? [] : [...operationLines(run, operation, describe, index), ""]),
    ...(value === undefined
      ? []
      : [heading("recorded data"), ...JSON.stringify(event.value, undefined, 2).split("\n")]),
  ]
}
