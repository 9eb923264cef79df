/** What the measures of all systems have in common: how calls ended, and how long things took. */
import type { Called, JudgeContext, Outcome, Returned } from "#consistency"
import { Kind } from "#world"
import { type Events, TraceCursor } from "../invariants/events.ts"
import { isCheck, type Watch } from "../invariants/invariant.ts"
import type { Figure, Meter, ParameterValues } from "../define/system.ts"

/** A number with two places. */
export const hundredths = (value: number): number => Math.round(value * 100) / 100

/** Microseconds as milliseconds, with two places. */
export const millis = (micros: number): number => Math.round(micros / 10) / 100

const percentile = (sorted: readonly number[], percent: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percent) / 100))] ?? 0

/** How long something took, in microseconds each time: the middle, and what only one in a hundred exceeds. */
export const spread = (name: string, micros: readonly number[]): readonly Figure[] => {
  if (micros.length === 0) return []
  const sorted = [...micros].sort((a, b) => a - b)
  return [50, 99].map((percent) => ({
    name: `${name} p${percent}`,
    value: millis(percentile(sorted, percent)),
    unit: "ms",
  }))
}

/** How calls ended. */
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

/** A figure that is read off what was told last. */
export interface Latest {
  readonly latest: Events<unknown>
  readonly read: (value: unknown) => number
  readonly unit: string
}
export const latest = <A>(events: Events<A>, read: (value: A) => number, unit: string): Latest => ({
  latest: events,
  read: read as Latest["read"],
  unit,
})

type Share = readonly [part: number, whole: number]

/** A figure: the share that all parts have in all wholes, in per cent. */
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

/** Figures by name: sums of events, or the latest one. */
export type Figures = Readonly<Record<string, Events<number> | Latest>>

/** Follows one figure. What was never told has none. */
const gauge = (name: string, figure: Events<number> | Latest) => {
  if ("latest" in figure) {
    const { latest: events, read, unit } = figure
    const told: unknown[] = []
    const see = events.to((value) => {
      told[0] = value
    })
    return { kinds: events.kinds, see, figures: () => told.map((value) => ({ name, value: read(value), unit })) }
  }
  let sum = 0
  const see = figure.to((value) => {
    sum += value
  })
  return { kinds: figure.kinds, see, figures: () => [{ name, value: sum, unit: "" }] }
}

/** Follows what happens in a run of these parameters, and says in the end what it measured. */
export type Measure = (on: Watch["on"], parameters: ParameterValues) => () => readonly Figure[]

/** How calls ended, how long each kind took, and the system's own figures. */
export const meterOf =
  (figures: Figures, measure: Measure = () => () => []) =>
  (context: Omit<JudgeContext, "core" | "now" | "operation">): Meter => {
    const outcomes = new Outcomes()
    const called = new Map<string, number>()
    const took = new Map<string, number[]>()
    const reading = new TraceCursor({ ...context, core: [], now: () => reading.at.time * 1000, operation: () => "" })
    const gauges = Object.entries(figures).map(([name, figure]) => gauge(name, figure))
    const readers: Pick<ReturnType<typeof gauge>, "kinds" | "see">[] = [...gauges]
    const own = measure(({ kinds, to }, handle) => {
      readers.push({ kinds, see: to((value, { at }) => handle(value, at)) })
    }, context.parameters)
    return {
      see: (entry) => {
        reading.turnTo(entry)
        for (const { kinds, see } of readers) if (kinds.includes(entry.kind)) see(entry, reading)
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
        ...[...took].flatMap(([tag, all]) => spread(tag, all)),
        ...gauges.flatMap((each) => each.figures()),
        ...own(),
      ],
    }
  }
