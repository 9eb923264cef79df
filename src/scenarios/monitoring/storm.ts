/** Random faults against monitoring. They last for 30 minutes, because alerts take minutes to fire. */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { monitoring } from "#systems"

const minute = 60_000
const calls = ["order", "order", "log", "order", "p99"]

export const monitoringStorm = defineStory(
  {
    name: "monitoring/storm",
    summary: "The monitoring system runs under random faults for 30 simulated minutes.",
    parts: partOf(monitoring)({ topology: { sync: [1000, 20_000] } }),
    expects: "holds",
    about: monitoring.invariants.map(({ name }) => name),
  },
  {
    lines: [
      every(20_000, 80, (at, nth) => ({ at, client: 1 + (nth % 3), call: { _tag: calls[nth % calls.length] ?? "" } })),
      every(
        110_000,
        16,
        (at, nth) => ({ at, client: 1, call: { _tag: nth % 2 === 0 ? "servers" : "slowest" } }),
        105_000,
      ),
    ],
    faults: "pause:server1@2m+12m,skew:server2=+5s@5m+5m,crash:collector@20m+1m",
    calmAt: 30 * minute,
    until: 31 * minute,
  },
  {
    ...defaultStormOptions,
    millis: 30 * minute,
    settleMillis: minute,
    operations: 80,
    faults: 12,
    parameters: ["servers", "sample"],
  },
)
