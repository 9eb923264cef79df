/**
 * Exports a run to OpenTelemetry: a trace for each operation and fault, and a histogram of request durations. Requests
 * that no client caused have no trace, but count in the histogram.
 */
import type { MetricsData } from "effect/observability/OtlpMetrics"
import { entriesToAttributes, make as resourceOf } from "effect/observability/OtlpResource"
import type { ResourceSpan, TraceData } from "effect/observability/OtlpTracer"
import type { Called, Returned } from "#consistency"
import { describeFault, entryFormatter, type RunResult } from "#run"
import { type Entry, Kind, reasons } from "#sim"
import { type Fault, MessageKind } from "#world"

/** The histogram bounds that OpenTelemetry recommends for requests, in seconds. */
const bounds = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10]
const cumulative = 2
/** The interval between metric data points, in microseconds. */
const second = 1_000_000

const spanKind = { internal: 1, server: 2, client: 3, producer: 4 } as const
type Span = ResourceSpan["scopeSpans"][number]["spans"][number]

/** A span that may not have ended yet. */
interface OpenSpan {
  readonly node: string
  readonly name: string
  readonly kind: keyof typeof spanKind
  /** The indexes of the entries that start the span's trace, the span itself, and its parent. */
  readonly root: number
  readonly entry: number
  readonly parent: number | undefined
  readonly at: number
  readonly attributes: Readonly<Record<string, string>>
  endsAt?: number
  error?: string
}

/** The type name of a message or a call. */
const nameOf = (message: unknown): string => {
  const { _tag, call } = (message ?? {}) as { readonly _tag?: unknown; readonly call?: unknown }
  return _tag === "Forward" ? nameOf(call) : typeof _tag === "string" ? _tag : typeof message
}

/** A cumulative histogram of request durations. */
interface Series {
  readonly node: string
  readonly attributes: Readonly<Record<string, string>>
  readonly buckets: number[]
  count: number
  sum: number
}

export interface Telemetry {
  readonly traces: TraceData
  readonly metrics: MetricsData
}

/**
 * Converts a run to OTLP traces and metrics. `endsAt` is the wall-clock time of the run's end, in Unix milliseconds,
 * because dashboards show recent data.
 */
export const telemetryOf = (result: RunResult, endsAt: number): Telemetry => {
  const { trace, world, scenario, input, digest, virtualMicros } = result
  const format = entryFormatter(result)
  const nodeOf = (index: number): string => world.nodes[index]?.id ?? "faults"
  const nanos = (micros: number): string => `${Math.round(endsAt * 1000 + micros - virtualMicros)}000`
  const hex = (index: number): string => (index + 1).toString(16).padStart(16, "0")

  const spans: OpenSpan[] = []
  /** The enclosing span of each entry, and the span that each entry opened. */
  const within: (OpenSpan | undefined)[] = []
  const opened = new Map<number, OpenSpan>()
  /** The delivered requests, and the request of each response. */
  const received = new Map<number, Entry>()
  const requests = new Map<number, number>()

  const series = new Map<string, Series>()
  const points: {
    readonly series: Series
    readonly at: number
    readonly snapshot: Omit<Series, "node" | "attributes">
  }[] = []
  const changed = new Set<Series>()
  const flush = (at: number) => {
    for (const each of changed) {
      points.push({ series: each, at, snapshot: { buckets: [...each.buckets], count: each.count, sum: each.sum } })
    }
    changed.clear()
  }
  const took = (node: string, attributes: Series["attributes"], micros: number) => {
    const key = JSON.stringify([node, attributes])
    const own = series.get(key) ?? { node, attributes, buckets: [...bounds, 0].map(() => 0), count: 0, sum: 0 }
    series.set(key, own)
    const bucket = bounds.findIndex((bound) => micros / second <= bound)
    const place = bucket < 0 ? bounds.length : bucket
    own.buckets[place] = (own.buckets[place] ?? 0) + 1
    own.count++
    own.sum += micros / second
    changed.add(own)
  }

  const open = (entry: Entry, kind: OpenSpan["kind"], name: string, parent: OpenSpan | undefined): OpenSpan => {
    const { index, node, at } = entry
    const attributes = { "snowglobe.says": format(entry) }
    const root = parent?.root ?? index
    const span = { node: nodeOf(node), name, kind, root, entry: index, parent: parent?.entry, at, attributes }
    spans.push(span)
    opened.set(index, span)
    return span
  }
  const close = (index: number | undefined, at: number, error?: string) => {
    const span = index === undefined ? undefined : opened.get(index)
    if (span === undefined) return
    span.endsAt = at
    if (error !== undefined) span.error = error
  }
  /** The request that a response belongs to. */
  const answeredBy = ({ node, peer, cause }: Entry): Entry | undefined => {
    for (let index = cause; index >= 0; index = trace.entry(index).cause) {
      const request = received.get(index)
      if (request?.node === node && request.peer === peer) return request
    }
    return undefined
  }

  let nextFlush = second
  for (const entry of trace) {
    const { index, at, kind, detail, node, cause, value } = entry
    for (; at >= nextFlush; nextFlush += second) flush(nextFlush)
    const outer = cause < 0 ? undefined : within[cause]
    let inner = outer
    if (kind === Kind.call) {
      inner = open(entry, "client", nameOf((value as Called).call), outer)
    } else if (kind === Kind.return) {
      const { call, outcome } = value as Returned
      close(cause, at, outcome._tag === "ok" ? undefined : `${outcome._tag}: ${outcome.reason}`)
      const method = { "rpc.method": nameOf(call), "snowglobe.outcome": outcome._tag }
      if (cause >= 0) took(nodeOf(node), method, at - trace.entry(cause).at)
    } else if (kind === Kind.send && detail !== MessageKind.answer) {
      if (outer) inner = open(entry, detail === MessageKind.request ? "client" : "producer", nameOf(value), outer)
    } else if (kind === Kind.send) {
      const request = answeredBy(entry)
      if (request !== undefined) {
        requests.set(index, request.cause)
        close(request.index, at)
        took(nodeOf(node), { "rpc.method": nameOf(request.value) }, at - request.at)
      }
    } else if (kind === Kind.deliver && detail === MessageKind.request) {
      received.set(index, { ...entry })
      if (outer) inner = open(entry, "server", nameOf(value), outer)
    } else if (kind === Kind.deliver) {
      close(detail === MessageKind.answer ? requests.get(cause) : cause, at)
    } else if (kind === Kind.drop) {
      close(requests.get(cause) ?? cause, at, reasons[detail])
    } else if (kind === Kind.fault) {
      open(entry, "internal", describeFault(value as Fault), undefined)
    } else if (kind === Kind.heal) {
      close(cause, at)
    }
    within[index] = inner
  }
  flush(virtualMicros)

  const scope = { name: "snowglobe" }
  const resource = (serviceName: string) =>
    resourceOf({ serviceName, attributes: { "snowglobe.scenario": scenario.name, "snowglobe.seed": input.seed } })
  const spanOf = ({ name, kind, root, entry, parent, at, attributes, endsAt: end, error }: OpenSpan): Span => ({
    traceId: `${digest}${hex(root)}`,
    spanId: hex(entry),
    parentSpanId: parent === undefined ? undefined : hex(parent),
    name,
    kind: spanKind[kind],
    startTimeUnixNano: nanos(at),
    endTimeUnixNano: nanos(end ?? virtualMicros),
    attributes: entriesToAttributes(Object.entries(attributes)),
    droppedAttributesCount: 0,
    events: [],
    droppedEventsCount: 0,
    status: error === undefined ? { code: 0 } : { code: 2, message: error },
    links: [],
    droppedLinksCount: 0,
  })
  return {
    traces: {
      resourceSpans: Array.from(
        Map.groupBy(spans, ({ node }) => node),
        ([node, own]) => ({ resource: resource(node), scopeSpans: [{ scope, spans: own.map(spanOf) }] }),
      ),
    },
    metrics: {
      resourceMetrics: Array.from(
        Map.groupBy(points, (point) => point.series.node),
        ([node, own]) => ({
          resource: resource(node),
          scopeMetrics: [
            {
              scope,
              metrics: [
                {
                  name: "rpc.call.duration",
                  description:
                    "How long requests took: of clients' operations until they ended, of others until they were answered.",
                  unit: "s",
                  histogram: {
                    aggregationTemporality: cumulative,
                    dataPoints: own.map(({ series: { attributes }, at, snapshot: { buckets, count, sum } }) => ({
                      attributes: entriesToAttributes(Object.entries(attributes)),
                      startTimeUnixNano: nanos(0),
                      timeUnixNano: nanos(at),
                      count,
                      sum,
                      bucketCounts: buckets,
                      explicitBounds: bounds,
                    })),
                  },
                },
              ],
            },
          ],
        }),
      ),
    },
  }
}
