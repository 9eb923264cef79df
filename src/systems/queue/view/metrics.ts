/** The metrics of the queue: latency, depth, attempts and throughput. */
import { appended, type Events, facts, gauge, hundredths, type MetricsByName, maximum, merge } from "#simulator/kit"
import { AttemptFailed, AttemptStarted, Effects, Enqueued, StateChanged } from "../algorithm/messages.ts"

/** After each effect: all latencies from enqueue to effect so far, and the time since the first enqueue, in milliseconds. */
const latencies = merge(facts(Enqueued), appended(Effects)).mapAccum(
  () => ({ enqueuedAt: new Map<string, number>(), all: [] as number[] }),
  (known, event, { time }) => {
    const { enqueuedAt, all } = known
    const since = enqueuedAt.get(event.op)
    if ("_tag" in event) enqueuedAt.set(event.op, since ?? time)
    else if (since !== undefined) all.push(time - since)
    const [first = time] = enqueuedAt.values()
    return [known, "_tag" in event ? [] : [{ all, elapsed: time - first }]]
  },
)

/** A quantile of the latency, such as 0.99 for p99. */
const latencyQuantile = (quantile: number) =>
  gauge(latencies, ({ all }) => hundredths(all.toSorted((a, b) => a - b)[Math.floor(all.length * quantile)] ?? 0), "ms")

const depths = facts(StateChanged).map(({ counts: [ready = 0, leased = 0, delayed = 0] }) => ready + leased + delayed)

/** Emits 1 for each message that reaches a final state, although every broker records the change. */
const finishedAs = (state: "dead" | "dropped"): Events<number> =>
  facts(StateChanged).mapAccum(
    () => new Set<string>(),
    (known, { id, group, to }) => {
      const isNew = to === state && !known.has(`${group} ${id}`)
      return [isNew ? known.add(`${group} ${id}`) : known, isNew ? [1] : []]
    },
  )

export const metrics: MetricsByName = {
  "end-to-end latency p50": latencyQuantile(0.5),
  "end-to-end latency p99": latencyQuantile(0.99),
  "max depth": maximum(
    depths.filter((depth) => depth > 0),
    (depth) => depth,
    "messages",
  ),
  tries: facts(AttemptStarted).map(() => 1),
  failures: facts(AttemptFailed).map(() => 1),
  "dead letters": finishedAs("dead"),
  dropped: finishedAs("dropped"),
  "drained after": gauge(latencies, ({ elapsed }) => hundredths(elapsed), "ms"),
  throughput: gauge(
    latencies,
    ({ all, elapsed }) => hundredths((1000 * all.length) / Math.max(1, elapsed)),
    "messages/s",
  ),
}
