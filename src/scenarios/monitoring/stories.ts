/** Scenarios in which monitoring misleads. Each runs with the flawed design that causes the problem. */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { monitoring } from "#systems"

const part = partOf(monitoring)

interface Call {
  readonly _tag: string
}
/** 20 orders per second, round-robin over the servers. */
const orders = (times: number) =>
  every<Call>(50, times, (at, nth) => ({ at, client: 1 + (nth % 10), call: { _tag: "order" } }), 1000)
const asks = (at: number, tag: string) => ({ at, client: 1, call: { _tag: tag } })
const options = { ...defaultStormOptions, parameters: [] }

/** The mean of 10 percentiles is not a percentile (004:786). */
export const slowServer = defineStory(
  {
    name: "monitoring/slow-server",
    summary: "Averaged percentiles: one of 10 servers has a slow disk, and the mean of their p99 values hides it.",
    parts: part({ design: { aggregate: "mean-of-p99" }, parameters: { servers: 10, clients: 10 } }),
    expects: "violated",
    about: ["percentiles-are-accurate"],
    opening: { at: 139_000_000, question: "server1 is slow. Does the dashboard show it?", selects: "server1" },
  },
  { lines: [orders(2000), asks(140_000, "p99")], faults: "slow:server1=30x@0", calmAt: 150_000, until: 151_000 },
  options,
)

/** Sorted by wall-clock time, a response can appear before its request. */
export const clockSkew = defineStory(
  {
    name: "monitoring/clock-skew",
    summary: "Clock skew: 10 servers' clocks are off by up to 100 ms, and the log shows effects before causes.",
    parts: part({ design: { order: "wall-clock" }, parameters: { servers: 10, clients: 10, keeps: 1000 } }),
    expects: "violated",
    about: ["causes-come-first"],
    opening: {
      at: 89_000_000,
      question: "Clocks differ. Does the log of collector tell what came first?",
      selects: "collector",
    },
  },
  {
    lines: [orders(1000), asks(90_000, "log")],
    faults: [-60, 80, -100, 20, 100, -20, 60, -80, 40, -40]
      .map((millis, nth) => `skew:server${nth + 1}=${millis > 0 ? "+" : ""}${millis}ms@0`)
      .join(","),
    calmAt: 100_000,
    until: 101_000,
  },
  options,
)

/** A brief CPU spike is not a failure: "alert if > 80% for 5 minutes" (004:744). */
export const noisyAlert = defineStory(
  {
    name: "monitoring/noisy-alert",
    summary: "Alert fatigue: CPU load fluctuates all night, and every brief spike fires an alert.",
    parts: part({ design: { alert: "each-sample" } }),
    expects: "violated",
    about: ["no-false-alerts"],
    opening: { at: 149_000_000, question: "server1 is busy, not broken. Is somebody woken?", selects: "server1" },
  },
  { lines: [], calmAt: 8 * 3_600_000, until: 8 * 3_600_000 + 1000 },
  options,
)

/** The sampling rate is 10 %, but each server samples independently. */
export const brokenTraces = defineStory(
  {
    name: "monitoring/broken-traces",
    summary: "Independent sampling: each server on a request's path keeps 1 trace in 10, so traces are incomplete.",
    parts: part({
      design: { sampling: "per-service" },
      parameters: { servers: 10, clients: 10, keeps: 1000, sample: 10 },
    }),
    expects: "violated",
    about: ["traces-are-complete"],
    opening: {
      at: 119_000_000,
      question: "Each server keeps one trace in ten. Does collector have a whole one?",
      selects: "collector",
    },
  },
  { lines: [orders(1500), asks(120_000, "log")], calmAt: 130_000, until: 131_000 },
  options,
)
