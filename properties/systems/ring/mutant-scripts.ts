/** Scripts that the correct ring passes, and that expose a mutant which random runs miss. */
import { defineScenario, every, type Scenario } from "#simulator/run"
import { ring } from "#systems/ring"

const keys = 32
const eachKey = (start: number, client: number, _tag: string) =>
  every(20, keys, (at, key) => ({ at, client, call: { _tag, key } }), start)

/**
 * s3 joins, and its responses to the cutover are lost. c1 then overwrites every key, and c3 reads them with the old map.
 * A donor that takes the move for failed would serve its old values, as in apache/kvrocks issue 3147.
 */
export const lostCutoverResponse: Scenario = defineScenario({
  system: ring,
  parameters: { shards: 2, spare: 1, keys, pace: 200 },
  script: {
    calls: [
      eachKey(300, 1, "put"),
      { at: 1500, client: 2, call: { _tag: "resize", shards: 3 } },
      { at: 1620, client: 3, call: { _tag: "get", key: 0 } },
      eachKey(3500, 1, "put"),
      eachKey(5000, 3, "get"),
    ],
    faults: "cut:s3->m1@1620+5s,cut:s3->m2@1620+5s,cut:s3->m3@1620+5s",
    calmAt: 7000,
    until: 15_000,
  },
})

/** A steady load with a hot key, which only request coalescing keeps within capacity, continues after an outage of the shards. */
export const hotKeyAfterOutage: Scenario = defineScenario({
  system: ring,
  parameters: { clients: 5, keys: 200 },
  script: {
    calls: [
      every(
        100,
        90,
        (at, nth) => ({ at, client: 1 + (nth % 5), call: { _tag: "crowd", people: 100, hot: 60, millis: 100 } }),
        300,
      ),
    ],
    faults: "crash:s1@300+300,crash:s2@300+300,crash:s3@300+300",
    calmAt: 10_000,
    until: 20_000,
  },
})
