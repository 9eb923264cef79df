/** The explanation cards of the `monitoring` scenarios. */
import { facts, requests, responses, successes } from "#simulator/kit"
import { type CardSpec, chart, lanes, logs, mark, prose, type Recording, required, type Tone } from "#simulator/run"
import { Alerted, alertIntervals, cpuLimit, type LogLine, lineId, Monitoring, RequestTimed } from "./collector.ts"
import { deliveredReports, logs as logResponses, serverOf } from "./invariants.ts"
import { Server } from "./server.ts"

const logOf = (run: Recording) => run.last(logResponses).value.lines

/** The exact p99 of the requests of one server or of all, in milliseconds. */
const p99Of = (run: Recording, server?: string): number => {
  const timed = run.events(facts(RequestTimed)).filter(({ node }) => node === (server ?? node))
  const sorted = timed.map(({ value }) => value.millis).sort((a, b) => a - b)
  return required(sorted[Math.ceil(0.99 * sorted.length) - 1], "request")
}

const dashboardP99 = (run: Recording) => run.metric("p99 on the dashboard")

/** When the dashboard gets its p99. */
const queryOf = (run: Recording) => run.first(successes(Monitoring, "p99")).at

/** server1 has the slow disk, and the orders of the other two pass through it. */
const slowServers = ["server1", "server9", "server10"]

export const slowServer: CardSpec = {
  concept: "Averaged percentiles",
  hook: "the mean of p99s is not a p99",
  headings: ["Average the servers' p99s", "Merge their histograms"],
  views: (run, { isFix }) => {
    const bar = (millis: number, note: string, tone: Tone, step?: number) => [
      { from: 0, to: millis / 1000, label: mark(prose`${millis} ms${note}`, tone, step) },
    ]
    const all = Array.from({ length: run.parameter("servers") }, (_, nth) => `server${nth + 1}`)
    const fast = all.filter((server) => !slowServers.includes(server)).map((server) => p99Of(run, server))
    return [
      lanes(
        { title: "p99 latency: 1 request in 100 takes longer", to: 0.95, origin: queryOf(run) - 1 },
        {
          server1: bar(p99Of(run, "server1"), ", slow disk", "plain", 1),
          server9: bar(p99Of(run, "server9"), ", waits for server1", "plain"),
          server10: bar(p99Of(run, "server10"), ", waits for server1", "plain"),
          [`${fast.length} others`]: bar(Math.max(...fast), " at most", "plain", 2),
          "true p99": bar(p99Of(run), " over all requests", "info"),
          dashboard: bar(
            dashboardP99(run),
            run.uses("aggregate=histogram-merge") ? ", merged" : ", the mean",
            isFix ? "ok" : "bad",
            3,
          ),
        },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`No. It shows ${dashboardP99(problem)} ms instead of ${p99Of(problem)} ms.`,
    steps: [
      "A slow disk delays server1 and its callers.",
      prose`The other ${problem.parameter("servers") - slowServers.length} servers stay fast.`,
      prose`The mean of the ${problem.parameter("servers")} p99s is only ${dashboardP99(problem)} ms.`,
    ],
    times: { 1: queryOf(problem) - 0.03, 2: queryOf(problem) - 0.02, 3: queryOf(problem) },
    why: "The slowest 1 % of requests are all on the slow servers. In a mean, fast servers hide them.",
    fix: prose`Add up the servers' histograms, and take the p99 of the sum. The dashboard shows ${dashboardP99(fix)} ms.`,
    price: prose`Servers must send histograms, not one number. Buckets round the result, here by ${Math.abs(dashboardP99(fix) - p99Of(fix))} ms.`,
  }),
  read: "Beyer et al., Site Reliability Engineering (2016), Monitoring Distributed Systems",
}

const isStart = ({ selfTime }: LogLine) => selfTime === null

/** The first call in the log that starts before its caller does. */
const firstInversion = (run: Recording) => {
  const starts = logOf(run).filter(isStart)
  const laterCause = (line: LogLine, nth: number) => starts.slice(nth).find((each) => lineId(each) === line.cause)
  const effect = required(starts.find(laterCause), "line before its cause")
  const cause = required(laterCause(effect, 0), "cause")
  return { request: effect.request, caller: serverOf(cause), callee: serverOf(effect), lead: cause.time - effect.time }
}

export const clockSkew: CardSpec = {
  concept: "Clock skew",
  hook: "the log shows an effect before its cause",
  headings: ["Sort by wall-clock time", "Sort by Lamport timestamp"],
  views: (run, { problem, isFix }) => {
    const isLogical = run.uses("order=logical-clock")
    const { request, caller, callee } = firstInversion(problem)
    const servers = [caller, callee]
    const lines = logOf(run).filter((line) => line.request === request && servers.includes(serverOf(line)))
    const textOf = (line: LogLine) => (isStart(line) ? "start" : "done")
    const toneOf = (line: LogLine): Tone => {
      if (serverOf(line) !== callee || !isStart(line)) return "plain"
      return isFix ? "ok" : "bad"
    }
    const notes = lines.map((line) => {
      const written = isStart(line) ? run.events(requests(Server, "handle")) : run.events(responses(Server, "handle"))
      const event = written.find(({ node, operation }) => node === serverOf(line) && operation === request)
      const stamp = isLogical ? `counter = ${line.clock}` : prose`clock = ${line.time % 60_000} ms`
      const from = servers.indexOf(serverOf(line))
      const step = isStart(line) ? from + 1 : undefined
      return { at: required(event, "such line").at, from, label: `${textOf(line)}, ${stamp}`, tone: toneOf(line), step }
    })
    const calledAt = required(
      notes.find(({ step }) => step === 2),
      "call",
    ).at
    const label = isLogical ? "call, with the counter" : "call"
    const call = { at: calledAt, from: 0, to: 1, label, tone: "plain" } as const
    return [
      {
        kind: "sequence",
        actors: servers.map((name) => ({ name, role: name === caller ? "caller" : "callee" })),
        rows: [call, ...notes].sort((a, b) => a.at - b.at),
        bands: [],
      },
      logs(
        { title: "the same lines in the sorted log" },
        servers.map((name) => ({
          name,
          role: name === caller ? "caller" : mark("callee", "plain", 3),
          entries: lines.map((line) =>
            serverOf(line) === name ? { label: textOf(line), tone: toneOf(line), isCommitted: true } : null,
          ),
        })),
      ),
    ]
  },
  text: (problem, fix) => {
    const { request, caller, callee, lead } = firstInversion(problem)
    return {
      answer: prose`No: ${problem.metric("lines before their cause")} lines precede their cause.`,
      steps: [
        `${caller} logs its start before it calls ${callee}.`,
        prose`${callee}'s later line is dated ${lead} ms earlier.`,
        "The sorted log shows the callee first.",
      ],
      times: {
        3: required(
          problem.operations(Monitoring, "order").find(({ id }) => id === request),
          "such order",
        ).to,
      },
      why: "The two clocks differ by more than the call takes, so their timestamps cannot order it.",
      fix: prose`Messages carry a counter, and each line raises it. ${fix.metric("lines before their cause")} lines precede their cause.`,
      price: "Counters give no durations, and put unrelated lines in an arbitrary order.",
    }
  },
  read: "Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978)",
}

export const noisyAlert: CardSpec = {
  concept: "Alert fatigue",
  hook: "every spike pages an operator",
  headings: ["Alert on one bad sample", "Alert only if it lasts"],
  views: (run, { problem, isFix }) => {
    const to = 40 * run.parameter("interval")
    const cpu = run.events(deliveredReports.map(({ from, cpu }) => (from === "server1" ? cpu : undefined)))
    const where = (isSpike: boolean) =>
      cpu.map(({ at, value }) => ({ at, value: value > cpuLimit === isSpike ? value : 0 }))
    const alertsOf = (each: Recording) => each.events(facts(Alerted)).filter(({ at }) => at < to)
    const spikeAt = required(
      cpu.find(({ value }) => value > cpuLimit),
      "spike",
    ).at
    const first = alertsOf(problem).findIndex(({ value }) => value.server === "server1")
    const steps = { [first]: 2, [alertsOf(problem).length - 1]: 3 }
    const alerts = alertsOf(run).map(({ at }, nth) => ({ from: at, label: mark("", "bad", steps[nth]) }))
    return [
      chart(
        {
          title: "CPU usage of server1, in percent",
          to,
          every: run.parameter("interval"),
          max: 110,
          pins: { 1: spikeAt + 1 },
          limit: { value: cpuLimit, label: "limit" },
        },
        { label: "normal", tone: "ok", level: where(false) },
        { label: alerts.length === 0 ? "ignored spike" : "alert", tone: isFix ? "info" : "bad", level: where(true) },
      ),
      lanes(
        { title: prose`alerts for all ${run.parameter("servers")} servers`, to },
        { alerts: alerts.length > 0 ? alerts : [{ from: 0, to, label: mark("none", "ok") }] },
      ),
    ]
  },
  text: (problem, fix) => ({
    answer: prose`Yes: ${problem.metric("alerts")} alerts fire in ${problem.end / 3600} hours.`,
    steps: [
      prose`CPU usage briefly exceeds ${cpuLimit} %.`,
      "An alert fires, but the spike ends by itself.",
      "This repeats on every server, all night.",
    ],
    why: "One sample cannot distinguish noise from an outage. People learn to ignore alerts, including the real ones.",
    fix: prose`Alert only if a server stays unhealthy for ${alertIntervals} check intervals. The number of alerts falls to ${fix.metric("alerts")}.`,
    price: prose`A real outage is reported ${(alertIntervals * fix.parameter("interval")) / 60} minutes later.`,
  }),
  read: "Beyer et al., Site Reliability Engineering (2016), Practical Alerting from Time-Series Data",
}
