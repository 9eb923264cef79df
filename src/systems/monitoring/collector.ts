/**
 * The collector. It receives the agents' reports, checks each server's health periodically, updates the dashboard and
 * fires alerts.
 */
import * as Effect from "effect/Effect"
import { add, memory, monotonicClock, percentile, record, serve, since, total } from "#kit"
import type { NodeSelf } from "./design.ts"
import { Alerted, Collector, type LogLine, Looked, type Report, type ServerRow } from "./protocol.ts"

/** The CPU usage, in percent, above which a server is unhealthy. */
const limit = 90
/** For how many check intervals a server must be unhealthy before an alert fires. */
const patience = { "for-duration": 10, "each-sample": 0, daily: Number.POSITIVE_INFINITY }
/** The number of check intervals that the dashboard covers. */
const shownLooks = 10

const nothing: Report = { process: "", lines: [], took: [], own: [], failed: 0, processor: 0 }

/** The collector's state for one server. */
class Known {
  readonly id: string
  lines: readonly LogLine[] = []
  last = nothing
  heardAt = Number.NEGATIVE_INFINITY
  /** When the first report of the current process arrived. */
  upSince = 0
  /** The latest report at each recent check, oldest first. */
  looks: Report[] = []
  lookedAt = 0
  illSince: number | undefined = undefined
  isReported = false

  constructor(id: string) {
    this.id = id
  }

  hear(report: Report, time: number): number {
    if (report.process !== this.last.process) {
      this.upSince = time
      this.looks = []
    }
    const known = this.lines.findLast(({ process }) => process === report.process)?.number ?? 0
    this.lines = [...this.lines, ...report.lines.filter(({ number }) => number > known)]
    this.last = { ...report, lines: [] }
    this.heardAt = time
    return report.lines.at(-1)?.number ?? known
  }

  /** The server's health. `pause` is the reporting interval in milliseconds; a report may be half an interval late. */
  state(time: number, pause: number): ServerRow["is"] {
    if (time - this.heardAt > 1.5 * pause) return "silent"
    return this.last.processor > limit ? "busy" : "well"
  }

  row(time: number, is: ServerRow["is"]): ServerRow {
    const { id, last, looks, upSince } = this
    const [before = nothing] = looks
    const took = since(last.took, before.took)
    return {
      server: id,
      is,
      requests: total(took),
      failed: last.failed - before.failed,
      p99: percentile(took, 99),
      own: percentile(since(last.own, before.own), 99),
      processor: last.processor,
      up: Math.round((time - upSince) / 1000),
    }
  }
}

export const told = ({ is, p99, processor }: ServerRow): string =>
  is === "silent" ? is : `${Math.round(p99)} ms, processor ${processor} %`

export const sayRow = (row: ServerRow): string => `${row.server} ${told(row)}`

export const Dashboard = memory<string, ServerRow, ServerRow>("servers")

/** The number of missing log lines before the last line of each process. */
const missing = (lines: readonly LogLine[]): Readonly<Record<string, number>> =>
  Object.fromEntries(
    [...Map.groupBy(lines, ({ process }) => process)].map(([process, own]) => [
      process,
      Math.max(...own.map(({ number }) => number)) - own.length,
    ]),
  )

export const collector = ({ nodes, others, design, parameters: { interval } }: NodeSelf) =>
  serve(
    Collector,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const dashboard = yield* Dashboard
      const servers = new Map([...nodes.server, ...others].map((id) => [id, new Known(id)]))
      const pause = interval * 1000

      const look = Effect.fnUntraced(function* (server: Known) {
        const time = now()
        const state = server.state(time, pause)
        const isWell = state === "well"
        yield* record(Looked, { server: server.id, isWell })
        // A gap between checks resets the unhealthy period, because the server's state during the gap is unknown.
        if (isWell || time - server.lookedAt > 2 * pause) server.illSince = undefined
        if (!isWell) server.illSince ??= time
        server.lookedAt = time
        server.isReported &&= !isWell
        dashboard.set(server.id, server.row(time, state))
        server.looks = [...server.looks, server.last].slice(-shownLooks)
        if (server.illSince === undefined || server.isReported) return
        if (time - server.illSince < patience[design.alert] * pause) return
        server.isReported = true
        yield* record(Alerted, { server: server.id })
      })
      const round = Effect.forEach([...servers.values()], look, { discard: true })
      yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(pause), round)))

      const logged = () => [...servers.values()].flatMap(({ lines }) => lines)
      const p99 = (histograms: readonly (readonly number[])[]): number => {
        if (design.aggregate === "mean-of-p99") {
          return histograms.reduce((sum, took) => sum + percentile(took, 99), 0) / Math.max(1, histograms.length)
        }
        const all: number[] = []
        for (const took of histograms) add(all, took)
        return percentile(all, 99)
      }
      return {
        report: (report, { from }) => Effect.sync(() => servers.get(from)?.hear(report, now()) ?? 0),
        servers: () => Effect.sync(() => [...dashboard.values()]),
        p99: () =>
          Effect.sync(() => {
            const all = [...servers.values()].flatMap(({ last }) => (last.took.length === 0 ? [] : [last]))
            const of = Object.fromEntries(all.map(({ process, took }) => [process, total(took)]))
            return { millis: p99(all.map(({ took }) => took)), of }
          }),
        log: () =>
          Effect.sync(() => {
            const by = design.order === "logical-clock" ? "clock" : "time"
            const lines = logged().toSorted((one, other) => one[by] - other[by])
            return { lines, dropped: design.dropped === "counted" ? missing(lines) : {} }
          }),
        slowest: () =>
          Effect.sync(() => {
            const kept = logged().filter(({ isKept }) => isKept)
            let slowest = { request: "", own: {} as Record<string, number>, millis: 0 }
            for (const [request, lines] of Map.groupBy(kept, (line) => line.request)) {
              const own: Record<string, number> = {}
              let millis = 0
              for (const line of lines) {
                const server = line.process.split(" ")[0] as string
                own[server] = (own[server] ?? 0) + (line.own ?? 0)
                millis += line.own ?? 0
              }
              if (millis > slowest.millis) slowest = { request, own, millis }
            }
            return { request: slowest.request, own: slowest.own }
          }),
      }
    }),
  )
