/** Builders for the 6 views of a card. They know no system. All times are in seconds. */

import { sumAll } from "effect/Number"
import { Kind } from "#simulator/kernel"
import { type Events, sliceResults } from "#simulator/kit"
import { MessageKind } from "#simulator/world"
import type {
  AxisClock,
  ChartLayer,
  ChartView,
  LanesView,
  LogRow,
  LogsView,
  RingView,
  SequenceRow,
  SequenceView,
  TimeBand,
  Tone,
} from "./model.ts"
import { type Recording, type Sample, toSeconds } from "./recording.ts"

/** The text of a row or a span. Create one that has a tone or a step with `mark`. */
export type Label = string | { readonly label: string; readonly tone: Tone; readonly step?: number | undefined }

/** A label with a tone, and optionally with the number of the step that it shows. */
export const mark = (label: string, tone: Tone, step?: number): Label => ({ label, tone, step })

const expand = (label: Label) => (typeof label === "string" ? { label, tone: "plain" as const } : label)

/** The title and the time axis of a view. It starts at 0 s by default. */
interface Frame extends AxisClock {
  readonly title: string
  readonly from?: number
  /** It should not be after the end of the run, when rates drop to 0. */
  readonly to: number
  /** Usually `run.bands("db is slow")`. */
  readonly bands?: readonly TimeBand[]
}

/** The parts of intervals that are between two times. */
const clip = <A extends TimeBand>(intervals: readonly A[], from: number, to: number): readonly A[] =>
  intervals
    .filter((each) => each.from <= to && each.to >= from)
    .map((each) => ({ ...each, from: Math.max(from, each.from), to: Math.min(to, each.to) }))

// Chart

/**
 * A layer of a chart, and how its samples become one value for each interval. A chart never draws an event before it happens, so the
 * sample of an outcome or a latency has the time when its request ended.
 */
export type LayerSpec = Pick<ChartLayer, "label" | "tone"> &
  (
    | /** The sum of the samples in the interval, per second. */ { readonly rate: readonly Sample[] }
    | /** The largest sample in the interval, or 0. */ { readonly peak: readonly Sample[] }
    | /** The latest sample by the middle of the interval, or a function of that time. */ {
        readonly level: readonly Sample[] | ((at: number) => number)
      }
  )

export interface ChartOptions extends Frame {
  /** The length of an interval. The default gives 60 intervals. */
  readonly every?: number
  /** The top of the value axis. By default, it is a little above the highest stack and the limit. */
  readonly max?: number
  /** The time of each step, by its number: `{ 1: 9.5, 2: 14 }`. */
  readonly pins?: Readonly<Record<number, number>>
  readonly limit?: ChartView["limit"]
}

const defaultIntervals = 60
const headroom = 1.08

const valuesOf = (layer: LayerSpec, from: number, every: number, length: number): readonly number[] => {
  if ("level" in layer) {
    const { level } = layer
    const levelAt =
      typeof level === "function" ? level : (time: number) => level.findLast(({ at }) => at <= time)?.value
    return Array.from({ length }, (_, nth) => levelAt(from + (nth + 0.5) * every) ?? 0)
  }
  const intervals = Map.groupBy("rate" in layer ? layer.rate : layer.peak, ({ at }) => Math.floor((at - from) / every))
  return Array.from({ length }, (_, nth) => {
    const values = intervals.get(nth)?.map(({ value }) => value) ?? []
    return "rate" in layer ? sumAll(values) / every : Math.max(0, ...values)
  })
}

/**
 * Stacked areas over time, with the lowest layer first.
 *
 * @example
 * const view = chart({ title: "writes per second", to: 10 }, { label: "writes", tone: "ok", rate: [{ at: 1, value: 5 }] })
 */
export const chart = (options: ChartOptions, ...specs: readonly LayerSpec[]): ChartView => {
  const {
    title,
    from = 0,
    to,
    every = (to - from) / defaultIntervals,
    bands = [],
    pins = {},
    limit,
    origin,
    scale,
  } = options
  const length = Math.round((to - from) / every)
  const layers = specs.map((spec) => ({
    label: spec.label,
    tone: spec.tone,
    values: valuesOf(spec, from, every, length),
  }))
  const stacks = Array.from({ length }, (_, nth) => sumAll(layers.map(({ values }) => values[nth] ?? 0)))
  return {
    kind: "chart",
    title,
    from,
    to,
    every,
    max: options.max ?? headroom * Math.max(limit?.value ?? 0, ...stacks),
    layers,
    bands: clip(bands, from, to),
    pins: Object.entries(pins).map(([step, at]) => ({ at, step: Number(step) })),
    limit,
    origin,
    scale,
  }
}

/**
 * The 2 layers of the load from the kit's `users`: the requests per second that succeed in time, and those that fail. A cohort
 * counts when its result is recorded, which is after its timeout.
 */
export const requestLayers = (run: Recording, failed = "fail"): readonly LayerSpec[] => {
  const cohorts = run.events(sliceResults).map(({ at, value }) => ({ at, ...value }))
  return [
    { label: "succeed", tone: "ok", rate: cohorts.map(({ at, inTime }) => ({ at, value: inTime })) },
    {
      label: failed,
      tone: "bad",
      rate: cohorts.map(({ at, first, again, inTime }) => ({ at, value: first + again - inTime })),
    },
  ]
}

// Lanes

/** An interval of a lane. Without `to`, it is a point in time. */
export interface SpanSpec {
  readonly from: number
  readonly to?: number
  readonly label: Label
}

/** Whether the label of a span states a duration, which is true only once the span is complete. */
export const statesDuration = ({ label }: TimeBand): boolean => /\d (ms|s|min|h)\b/.test(label)

/** Turns changes of a state into spans. Each lasts until the label changes, and null ends one without starting another. */
export const spansOf = (changes: readonly Sample<Label | null>[]): readonly SpanSpec[] => {
  const textOf = (change?: Sample<Label | null>) => change?.value && expand(change.value).label
  return changes
    .filter((change, nth) => textOf(change) !== textOf(changes[nth - 1]))
    .flatMap(({ at, value }, nth, all) =>
      value === null ? [] : { from: at, to: all[nth + 1]?.at ?? Number.POSITIVE_INFINITY, label: value },
    )
}

/**
 * States over time, with one lane for each name.
 *
 * @example
 * const view = lanes({ title: "who holds the lock", to: 5 }, { n1: [{ from: 1, to: 3, label: "holds it" }] })
 */
export const lanes = (
  { title, from = 0, to, bands = [], origin, scale }: Frame,
  spans: Readonly<Record<string, readonly SpanSpec[]>>,
): LanesView => ({
  kind: "lanes",
  origin,
  scale,
  title,
  from,
  to,
  lanes: Object.entries(spans).map(([name, own]) => ({
    name,
    spans: clip(
      own.map((span) => ({ from: span.from, to: span.to ?? span.from, ...expand(span.label) })),
      from,
      to,
    ),
  })),
  bands: clip(bands, from, to),
})

// Logs

/** A row of `logs`. `entries` is the whole log from index 1, in which a string is a plain, committed entry. */
export interface LogSpec extends Pick<LogRow, "name" | "isCutBelow"> {
  /** The node's role. Its tone and its step are those of the row. */
  readonly role: Label
  readonly entries: readonly (LogRow["entries"][number] | string)[]
}

/**
 * Logs, offsets or inboxes at one point in time. It shows `columns` entries (default: 5) from the index `first` (default: 1).
 *
 * @example
 * const view = logs({ title: "logs at 2 s" }, [{ name: "n1", role: "primary", entries: ["x = 1", "x = 2"] }])
 */
export const logs = (
  { title, first = 1, columns = 5, legend }: Pick<LogsView, "title" | "legend"> & { first?: number; columns?: number },
  rows: readonly LogSpec[],
): LogsView => ({
  kind: "logs",
  title,
  first,
  legend,
  rows: rows.map(({ role, entries, ...row }) => {
    const { label, ...style } = expand(role)
    return {
      ...row,
      ...style,
      role: label,
      entries: entries
        .slice(first - 1, first - 1 + columns)
        .map((entry) => (typeof entry === "string" ? { label: entry, tone: "plain", isCommitted: true } : entry)),
    }
  }),
})

// Ring

export interface RingOptions {
  readonly title: string
  /** All owners, in the order of their colours on the board. */
  readonly owners: readonly string[]
  /** The owner of each of some equal ranges of the hash space, if it has one. */
  readonly ranges: readonly (string | undefined)[]
  /** The step to pin at an owner: `{ s5: 1 }`. */
  readonly steps?: Readonly<Record<string, number>>
}

/** A key on a ring. `at` is its hash as a share of the turn. It has moved if its owner `before` a change was another one. */
interface RingKey {
  readonly at: number
  readonly owner: string
  readonly before: string
}

/** A hash ring with its keys. It throws if the owner of a key is not in `owners`. */
export const ring = ({ title, owners, ranges, steps = {} }: RingOptions, keys: readonly RingKey[]): RingView => ({
  kind: "ring",
  title,
  owners: owners.map((name) => ({ name, count: keys.filter(({ owner }) => owner === name).length, step: steps[name] })),
  ranges: ranges.map((owner) => owners.indexOf(owner ?? "")),
  keys: keys.map(({ at, owner, before }) => {
    if (!owners.includes(owner)) throw new Error(`A key belongs to "${owner}", which is not an owner on the ring.`)
    return { at, owner: owners.indexOf(owner), hasMoved: owner !== before }
  }),
})

// Sequence

export interface SequenceOptions {
  /** The role of each node or client, from left to right. Events of other nodes are left out. */
  readonly actors: Readonly<Record<string, string>>
  /** Keeps only the events that these operations caused, or that mention their ids. It is usually the context's `subjects`. */
  readonly about?: readonly string[]
  /** Nodes that only act for clients, such as web servers. Their messages are drawn in the lane of the client. */
  readonly through?: readonly string[]
  /** Keeps only the events in this interval. */
  readonly from?: number
  readonly to?: number
  /** Usually `run.bands("the link is down")`. Each also gets a row. */
  readonly bands?: readonly TimeBand[]
}

/**
 * A sequence diagram with one row for each label of the streams. An event that sends or delivers a message (`sentRequests`,
 * `responses`, `sends`) is an arrow at the time of the send. Any other event is a note at its node. If a step occurs several times,
 * only its first row keeps the number. The plain messages of different operations get different tones.
 */
export const sequence = (
  run: Recording,
  options: SequenceOptions,
  ...streams: readonly Events<Label>[]
): SequenceView => {
  const { actors, about, through = [], from = 0, to = run.end, bands = [] } = options
  const { trace, world, input } = run.result
  const names = Object.keys(actors)
  const laneOf = (node: number, operation: string) => {
    const name = world.nodes[node]?.id ?? ""
    const client = through.includes(name) ? input.operations.find(({ id }) => id === operation)?.client : undefined
    return names.indexOf(client ?? name)
  }
  const isAbout = (index: number): boolean => {
    if (about === undefined) return true
    const { kind, detail, cause, value } = trace.entry(index)
    const request =
      kind === Kind.send && detail === MessageKind.answer && cause >= 0 ? trace.entry(cause).value : undefined
    return [run.operationAt(index), ...JSON.stringify([value, request]).split(/[^\w-]+/)].some((word) =>
      about.includes(word),
    )
  }
  const arrivalOf = (send: number): number | undefined => {
    for (let index = send + 1; index < trace.length; index++) {
      const { kind, cause, at } = trace.entry(index)
      if (kind === Kind.deliver && cause === send) return toSeconds(at)
    }
    return undefined
  }
  const pinned = new Set<number | undefined>()
  const rows = streams
    .flatMap((stream) => run.events(stream))
    .map(({ entry, value }) => {
      const event = trace.entry(entry)
      return { entry: event.kind === Kind.deliver ? trace.entry(event.cause) : event, value }
    })
    .sort((a, b) => a.entry.index - b.entry.index)
    .flatMap(({ entry: { index, kind, node, peer, at: micros }, value }): readonly SequenceRow[] => {
      const [at, operation] = [toSeconds(micros), run.operationAt(index)]
      if (at < from || at > to || !isAbout(index)) return []
      const [sender, receiver] = [laneOf(node, operation), kind === Kind.send ? laneOf(peer, operation) : undefined]
      if (sender < 0 || receiver === -1 || receiver === sender) return []
      const { label, tone, step }: Exclude<Label, string> = expand(value)
      const row = { at, from: sender, label, tone, step: pinned.has(step) ? undefined : step }
      pinned.add(step)
      if (receiver === undefined) return [row]
      const nth = about !== undefined && about.length > 1 && tone === "plain" ? about.indexOf(operation) : -1
      const arrivesAt = row.step === undefined ? undefined : arrivalOf(index)
      return [{ ...row, to: receiver, tone: nth < 0 ? tone : nth, isLost: run.isLost(index), arrivesAt }]
    })
  const shown = bands.filter((band) => band.from <= (rows.at(-1)?.at ?? to) && band.to >= from)
  const faults = shown.map(({ from: at, label }): SequenceRow => ({ at, label, tone: "warn" }))
  return {
    kind: "sequence",
    actors: run.actors(actors),
    rows: [...faults, ...rows].sort((a, b) => a.at - b.at),
    bands: shown,
  }
}
