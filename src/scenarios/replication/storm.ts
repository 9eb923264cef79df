/** Random faults against the correct replicated log. The matrix uses this scenario. */
import { defaultStormOptions, type Input, type Scenario } from "#run"
import { replication } from "#systems"
import { defineStory, every, part, read, write } from "./stories.ts"

const oneKey = defineStory(
  {
    name: "replication/storm",
    summary: "The replicated log runs under random faults.",
    // Slow disks make crashes likely to interrupt a write. With one key, every read depends on the latest write.
    parts: part({ parameters: { keys: 1 }, topology: { sync: [2000, 20_000] } }),
    expects: "holds",
    about: replication.invariants.map(({ name }) => name),
  },
  () => ({
    lines: [
      every(150, 24, (at) => write(at, 1), 20),
      every(75, 48, (at, nth) => read(at, 1, nth), 90),
      every(200, 18, (at, nth) => read(at, 2, nth), 130),
    ],
    // After the crash, n2 or n3 is the primary. Each is partitioned from its peers in turn, while clients can still
    // reach it.
    faults:
      "crash:n1=torn@800+500,latency:*->*=exponential/5ms@1300+300," +
      "partition:n2|n1+n3@1600+900,partition:n3|n1+n2@2600+900,loss:*->*=10%@3500+300",
    calmAt: 3800,
    until: 20_000,
  }),
  { ...defaultStormOptions, parameters: ["nodes", "clients", "apply", "lag"] },
)

/** With one key, a read or write of the wrong key would go unnoticed. So a quarter of the random runs have two. */
const sometimesTwoKeys = (input: Input): Input =>
  input.seed % 4 !== 0
    ? input
    : {
        ...input,
        size: { ...input.size, keys: 2 },
        operations: input.operations.map((each, nth) => ({
          ...each,
          call: { ...(each.call as object), key: nth % 2 },
        })),
      }

export const replicationStorm: Scenario = { ...oneKey, inputs: oneKey.inputs.map(sometimesTwoKeys) }
