/** The reports that agents send to the collector, and the queries that the collector serves. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { Histogram } from "#kit"

/** A log line. `process` and `number` identify it, and `cause` identifies the line that caused it. */
export const LogLine = Schema.Struct({
  process: Schema.String,
  number: Schema.Int,
  cause: Schema.NullOr(Schema.String),
  request: Schema.String,
  says: Schema.String,
  /** The wall-clock time, and a logical clock (Lamport, 1978). */
  time: Schema.Finite,
  clock: Schema.Int,
  /** Whether the trace of its request is sampled. */
  isKept: Schema.Boolean,
  /** On a span's last line: the self time in milliseconds, which excludes waits for other servers. Otherwise null. */
  own: Schema.NullOr(Schema.Finite),
})
export type LogLine = typeof LogLine.Type
export const nameOf = ({ process, number }: LogLine): string => `${process}/${number}`

/** An agent's periodic report about its server. */
export const Report = Schema.Struct({
  /** Identifies the server and its start time. Counters reset with each new process. */
  process: Schema.String,
  /** The log lines that the collector has not acknowledged. */
  lines: Schema.Array(LogLine),
  /** Histograms of the total latency and the self time of requests, in milliseconds. */
  took: Histogram,
  own: Histogram,
  /** The number of requests that were rejected or served too late. */
  failed: Schema.Int,
  /** CPU usage, in percent. */
  processor: Schema.Int,
})
export type Report = typeof Report.Type

/**
 * A server's row on the dashboard, over the last 10 intervals. Latencies are in milliseconds, and CPU usage is in
 * percent.
 */
export const ServerRow = Schema.Struct({
  server: Schema.String,
  /** `silent` means no recent report, and `busy` means too high a CPU usage. */
  is: Schema.Literals(["well", "busy", "silent"]),
  requests: Schema.Int,
  failed: Schema.Int,
  p99: Schema.Finite,
  /** The p99 of the self time, which excludes waits for other servers. */
  own: Schema.Finite,
  processor: Schema.Int,
  /** The uptime in seconds, as observed by the collector. */
  up: Schema.Int,
})
export type ServerRow = typeof ServerRow.Type

/** The queries of operators. */
const shown = RpcGroup.make(
  Rpc.make("servers", { success: Schema.Array(ServerRow) }),
  Rpc.make("p99", {
    /** `of` is the number of requests of each process that the percentile covers, counted from its first. */
    success: Schema.Struct({ millis: Schema.Finite, of: Schema.Record(Schema.String, Schema.Int) }),
  }),
  Rpc.make("log", {
    /** `dropped`: how many lines of each process are missing. */
    success: Schema.Struct({ lines: Schema.Array(LogLine), dropped: Schema.Record(Schema.String, Schema.Int) }),
  }),
  /** Returns the slowest sampled request, with the self time of each server in milliseconds. */
  Rpc.make("slowest", {
    success: Schema.Struct({ request: Schema.String, own: Schema.Record(Schema.String, Schema.Finite) }),
  }),
)
export const Monitoring = RpcGroup.make(Rpc.make("order")).merge(shown)

export const Collector = RpcGroup.make(
  /** Returns the number of the last log line received, as an acknowledgment. */
  Rpc.make("report", { payload: Report, success: Schema.Int }),
).merge(shown)

/** The latency of one request, and the process that measured it. */
export const Took = Schema.TaggedStruct("Took", { process: Schema.String, millis: Schema.Finite })
/** The result of one health check. */
export const Looked = Schema.TaggedStruct("Looked", { server: Schema.String, isWell: Schema.Boolean })
export const Alerted = Schema.TaggedStruct("Alerted", { server: Schema.String })
