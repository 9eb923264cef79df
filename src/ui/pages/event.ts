/** The detail page of an event: its description, its causes, and the trace of its operation. */

import { operationName } from "#simulator/consistency"
import { type Entry, Kind } from "#simulator/kernel"
import {
  type FormattableRun,
  type OperationTrace,
  type SequenceRow,
  type SequenceView,
  type TracedStep,
  toSeconds,
  traceOperation,
  withNamesOf,
} from "#simulator/run"
import { formatMillis, formatSeconds, maskData, padEnd, widthOf } from "#simulator/text"
import type { DetailPage } from "../controls/menus/overlays.ts"
import { formatActor } from "../controls/trace-list.ts"
import type { StyledLine } from "../scene.ts"
import type { Session } from "../session/session.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { heading } from "./lines.ts"

type Describe = (entry: Entry) => string

/** Returns the width of the node column. */
const actorWidth = (run: FormattableRun, entries: readonly Entry[]): number =>
  entries.reduce((max, entry) => Math.max(max, widthOf(formatActor(run, entry))), 0)

const formatEvent = (run: FormattableRun, entry: Entry, describe: Describe, width: number): string =>
  `${formatSeconds(entry.at).padStart(8)}  ${padEnd(formatActor(run, entry), width)}  ${describe(entry)}`.trimEnd()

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
const operationLines = (
  run: FormattableRun,
  operation: OperationTrace,
  describe: Describe,
  selected: number,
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

export const eventPage = ({ describable: run, index: end }: Session, describe: Describe, index: number): DetailPage => {
  const { trace } = run
  const [event, ...causes] = causesOf(run, index) as [Entry, ...Entry[]]
  const width = actorWidth(run, [event, ...causes])
  const operation = traceOperation(trace, index, end)
  const value = JSON.stringify(event.value)
  const lines: DetailPage["lines"] = [
    { text: formatEvent(run, event, describe, width), look: "strong" },
    "",
    ...(causes.length === 0
      ? ["No earlier event caused this one."]
      : [heading("caused by"), ...causes.map((cause) => formatEvent(run, cause, describe, width))]),
    "",
    ...(operation === undefined ? [] : [...operationLines(run, operation, describe, index), ""]),
    ...(value === undefined
      ? []
      : [heading("recorded data"), ...JSON.stringify(maskData(event.value), undefined, 2).split("\n")]),
  ]
  return { title: `event ${event.index + 1} of ${trace.length}`, lines }
}

/** The messages on the critical path of the request that caused an entry, if one did. */
export const requestPath = (
  { run, index: end }: Session,
  describe: Describe,
  index: number,
): SequenceView | undefined => {
  const { nodeInfos, trace } = run
  const { call, steps = [], response } = traceOperation(trace, index, end) ?? {}
  if (call === undefined) return undefined
  const names: string[] = []
  const actorOf = (node: number): number => {
    const name = nodeInfos[node]?.id ?? ""
    return names.includes(name) ? names.indexOf(name) : names.push(name) - 1
  }
  const rows = steps.flatMap(({ entry, awaited }): readonly SequenceRow[] => {
    if (entry.kind !== Kind.deliver || (!awaited && response !== undefined)) return []
    const sent = trace.entry(entry.cause)
    const [from, to] = [actorOf(entry.peer), actorOf(entry.node)]
    return from === to ? [] : [{ at: toSeconds(sent.at), from, to, label: describe(sent), tone: "plain" }]
  })
  const start = { at: toSeconds(call.at), from: actorOf(call.node), label: describe(call), tone: "plain" } as const
  return { kind: "sequence", actors: names.map((name) => ({ name, role: "" })), rows: [start, ...rows], bands: [] }
}
