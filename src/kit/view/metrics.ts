/** The metrics of a run: outcomes and latencies for every system, and the metrics that a system defines. */
import type { Called, JudgeContext, Outcome, Returned } from "#consistency"
import { Kind } from "#world"
import type { Figure, Meter, ParameterValues } from "../define/system.ts"
import { type Events, TraceCursor } from "../invariants/events.ts"
import { isCheck, type Watch } from "../invariants/invariant.ts"

/** Rounds to 2 decimal places. */
export const hundredths = (value: number): number => Math.round(value * 100) / 100

/** Converts microseconds to milliseconds, with 2 decimal places. */
export const millis = (micros: number): number => Math.round(micros / 10) / 100

const percentile = (sorted: readonly number[], percent: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percent) / 100))] ?? 0

/** The p50 and p99, in milliseconds, of durations given in microseconds. */
export const latencyPercentiles = (name: string, micros: readonly number[]): readonly Figure[] => {
  if (micros.length === 0) return []
  const sorted = [...micros].sort((a, b) => a - b)
  return [50, 99].map((percent) => ({
    name: `${name} p${percent}`,
    value: millis(percentile(sorted, percent)),
    unit: "ms",
  }))
}

/** Counts operations by outcome. */
export class Outcomes {
  readonly #counts: Record<Outcome["_tag"], number> = { ok: 0, refused: 0, unknown: 0 }

  see({ _tag }: Outcome): void {
    this.#counts[_tag]++
  }

  get figures(): readonly Figure[] {
    const { ok, refused, unknown } = this.#counts
    return [
      { name: "answered", value: ok, unit: "operations" },
      { name: "refused", value: refused, unit: "operations" },
      { name: "unknown", value: unknown, unit: "operations" },
    ]
  }
}

/** A gauge: a metric that is computed from the last event. */
export interface Latest {
  readonly latest: Events<unknown>
  readonly read: (value: unknown) => number
  readonly unit: string
}
/** A gauge: a metric whose value is `read` of the last event, in `unit`. It is omitted if there was no event. */
export const latest = <A>(events: Events<A>, read: (value: A) => number, unit: string): Latest => ({
  latest: events,
  read: read as Latest["read"],
  unit,
})

type Share = readonly [part: number, whole: number]

/** A ratio metric: the sum of all parts as a percentage of the sum of all wholes. */
export const share = (events: Events<Share>): Latest =>
  latest(
    events.mapAccum<Share, Share>(
      () => [0, 0],
      (before, [part, whole]) => {
        const now: Share = [before[0] + part, before[1] + whole]
        return [now, [now]]
      },
    ),
    ([part, whole]) => Math.round((100 * part) / whole),
    "%",
  )

/** Metrics by name. A stream of numbers is summed, and a `Latest` is a gauge. */
export type Figures = Readonly<Record<string, Events<number> | Latest>>

/** Tracks one metric. A gauge without events reports nothing. */
const gauge = (name: string, figure: Events<number> | Latest) => {
  if ("latest" in figure) {
    const { latest: events, read, unit } = figure
    const last: unknown[] = []
    const see = events.to((value) => {
      last[0] = value
    })
    return { kinds: events.kinds, see, figures: () => last.map((value) => ({ name, value: read(value), unit })) }
  }
  let sum = 0
  const see = figure.to((value) => {
    sum += value
  })
  return { kinds: figure.kinds, see, figures: () => [{ name, value: sum, unit: "" }] }
}

/**
 * Defines custom metrics: subscribes to events, and returns a function that computes the metrics at the end of the run.
 */
export type Measure = (on: Watch["on"], parameters: ParameterValues) => () => readonly Figure[]

/** Builds the meter for outcome counts, latencies per call, and the system's own metrics. */
export const meterOf =
  (figures: Figures, measure: Measure = () => () => []) =>
  (context: Omit<JudgeContext, "core" | "now" | "operation">): Meter => {
    const outcomes = new Outcomes()
    const called = new Map<string, number>()
    const took = new Map<string, number[]>()
    const cursor = new TraceCursor({ ...context, core: [], now: () => cursor.at.time * 1000, operation: () => "" })
    const gauges = Object.entries(figures).map(([name, figure]) => gauge(name, figure))
    const readers: Pick<ReturnType<typeof gauge>, "kinds" | "see">[] = [...gauges]
    const own = measure(({ kinds, to }, handle) => {
      readers.push({ kinds, see: to((value, { at }) => handle(value, at)) })
    }, context.parameters)
    return {
      see: (entry) => {
        cursor.moveTo(entry)
        for (const { kinds, see } of readers) if (kinds.includes(entry.kind)) see(entry, cursor)
        const { kind, at, value } = entry
        if (kind === Kind.call) called.set((value as Called).id, at)
        if (kind !== Kind.return || isCheck((value as Returned).call)) return
        const { id, call, outcome } = value as Returned
        outcomes.see(outcome)
        if (outcome._tag !== "ok") return
        const { _tag: tag } = call as { readonly _tag: string }
        const known = took.get(tag)
        const micros = at - (called.get(id) ?? at)
        if (known === undefined) took.set(tag, [micros])
        else known.push(micros)
      },
      figures: () => [
        ...outcomes.figures,
        ...[...took].flatMap(([tag, all]) => latencyPercentiles(tag, all)),
        ...gauges.flatMap((each) => each.figures()),
        ...own(),
      ],
    }
  }
