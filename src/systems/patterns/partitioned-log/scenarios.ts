/** The scenarios of the `partitioned-log` system. */
import { defineScenario, every, type Input, type Scenario } from "#simulator/run"
import { type Fault, faultShape } from "#simulator/world"
import * as cards from "./cards.ts"
import { partitionedLog } from "./index.ts"

/** One partition, one producer and one consumer, with an append at each of these times in milliseconds. */
const small = (times: readonly number[], faults: string, calmAt: number) =>
  ({
    system: partitionedLog,
    parameters: { clients: 1, partitions: 1, readers: 1 },
    expects: "violated",
    script: {
      calls: times.map((at) => ({ at, client: 1, call: { _tag: "append", key: 0 } })),
      faults,
      calmAt,
      until: 20_000,
    },
    storm: { millis: 2000, randomFaults: 16, parameters: ["clients"] },
  }) as const

const leaderAcks = defineScenario({
  ...small([200, 350, 720, 850, 1400], "partition:broker1|broker2+broker3+controller@700+600", 1800),
  name: "partitioned-log/acks-one",
  summary: "Producer acknowledgements: with acks=1, a partitioned leader acknowledges entries that no follower has.",
  design: { acks: "leader" },
  about: ["acknowledged-writes-survive"],
  opening: { at: 600, question: "The leader will lose contact with its followers. Are its acks safe?" },
  card: cards.leaderAcks,
})

const isrOfOne = defineScenario({
  ...small([200, 450, 1100, 1350, 2700], "crash:broker2@600+1300,crash:broker3@600+1300,wipe:broker1@1500+800", 3000),
  name: "partitioned-log/isr-of-one",
  summary: "In-sync replicas: with both followers down, acks=all waits for 1 disk, and that disk is lost.",
  design: { "min-insync": "one" },
  about: ["acknowledged-writes-survive"],
  opening: {
    at: 500,
    question: "With acks=all and 3 replicas, does an entry survive the loss of 1 disk?",
  },
  card: cards.isrOfOne,
})

const uncleanElection = defineScenario({
  ...small([200, 450, 1100, 1350, 2700], "crash:broker3@600+900,crash:broker1@1500+900,crash:broker2@1500+1000", 3000),
  name: "partitioned-log/unclean-election",
  summary: "Unclean leader election: an out-of-sync replica becomes the leader, and committed entries are truncated.",
  design: { election: "unclean" },
  about: ["acknowledged-writes-survive"],
  opening: { at: 500, question: "Both in-sync replicas crash. Can the third replica take over?" },
  card: cards.uncleanElection,
})

/** The first scenario of KIP-101. */
const watermarkTruncation = defineScenario({
  ...small([200, 350, 500, 1400], "crash:broker1@600+700,crash:broker2@600+100", 1800),
  name: "partitioned-log/high-watermark",
  summary: "Leader epochs: a restarted follower truncates to its high watermark, and is then elected (KIP-101).",
  design: { truncate: "high-watermark" },
  about: ["acknowledged-writes-survive"],
  opening: { at: 500, question: "A follower restarts while the leader is down. Does it keep what it had?" },
  card: cards.watermarkTruncation,
})

const earlyCommit = defineScenario({
  ...small([300, 310, 320, 330, 1600], "crash:reader1@700+300", 2000),
  name: "partitioned-log/early-commit",
  summary: "At-most-once delivery: a consumer commits its offset first, and crashes in the middle of the batch.",
  design: { offsets: "before-effect" },
  parameters: { clients: 1, partitions: 1, readers: 1, work: 150 },
  about: ["consumed-in-order"],
  opening: { at: 400, question: "reader1 crashes during a batch. Is every entry processed?", selects: "reader1" },
  card: cards.earlyCommit,
})

const lateConsumer = defineScenario({
  ...small([350, 500, 1100, 1250], "crash:reader1@0+700", 1500),
  name: "partitioned-log/late-consumer",
  summary: "Offset reset: a consumer group that starts at the end of the log skips the earlier entries.",
  design: { reset: "latest" },
  about: ["consumed-in-order"],
  opening: {
    at: 300,
    question: "reader1 starts after the producer. Does it read every entry?",
    selects: "reader1",
  },
  card: cards.lateConsumer,
})

/**
 * A consumer pauses in the middle of a batch, its session expires, and its partition is reassigned. Without fencing,
 * it resumes the batch although another consumer has moved on.
 */
const rebalance = defineScenario({
  system: partitionedLog,
  name: "partitioned-log/rebalance",
  summary: "Zombie consumer: a paused consumer resumes its batch after its partition was reassigned.",
  design: { fence: "none" },
  parameters: { work: 60 },
  expects: "violated",
  about: ["consumed-in-order"],
  opening: { at: 900, question: "reader1 pauses and loses its partition. Can it still write?", selects: "reader1" },
  card: cards.rebalance,
  script: {
    calls: [every(45, 60, (at, nth) => ({ at, client: 1, call: { _tag: "append", key: nth % 5 } }), 500)],
    faults: "pause:reader1@1s+1800",
    calmAt: 4000,
    until: 20_000,
  },
  storm: { parameters: ["clients"] },
})

/** Random faults against the correct partitioned log. The matrix uses this scenario. */
const partitionedLogStorm = defineScenario({
  system: partitionedLog,
  summary: "The partitioned log runs under random faults.",
  // Slow disks make crashes likely to interrupt a write.
  parameters: { clients: 3, readers: 3, work: 30 },
  topology: { sync: [2, 20] },
  script: {
    calls: [
      every(80, 35, (at, nth) => ({ at, client: 1 + (nth % 2), call: { _tag: "append", key: nth % 5 } }), 60),
      every(170, 16, (at, nth) => ({ at, client: 3, call: { _tag: "read", key: nth % 4 } }), 650),
    ],
    faults:
      "crash:broker1=torn@800+300,loss:*->*=10%@1200+400,partition:broker2|broker1+broker3+controller@1700+1500,pause:reader2@1800+500,crash:database@2500+300",
    calmAt: 3300,
    until: 30_000,
  },
  storm: { millis: 2000, randomFaults: 16, parameters: ["clients"] },
})

/**
 * The worst case of the in-sync replicas, which independent faults rarely produce: a broker loses contact with the other two, and
 * then loses its disk. It is added to a third of the random runs that damage no disk.
 */
const withLastReplicaStanding = (input: Input): Input => {
  const { seed, faults, calmAt } = input
  if (seed % 3 !== 0 || faults.some(({ kind }) => faultShape(kind).class === "damage")) return input
  const brokers = ["broker1", "broker2", "broker3"]
  const [last = ""] = brokers.splice((seed >>> 8) % brokers.length, 1)
  const [at, lasts] = [(seed >>> 4) % (calmAt / 2), (seed >>> 10) % (calmAt / 2)]
  const added: readonly Fault[] = [
    { id: "alone", kind: "partition", target: `${last}|${brokers.join("+")}`, at, for: lasts + 1 },
    { id: "lost", kind: "wipe", target: last, at: at + lasts, for: 1 },
  ]
  return { ...input, faults: [...faults, ...added] }
}

export const scenarios: readonly Scenario[] = [
  leaderAcks,
  isrOfOne,
  uncleanElection,
  watermarkTruncation,
  earlyCommit,
  lateConsumer,
  rebalance,
  { ...partitionedLogStorm, inputs: partitionedLogStorm.inputs.map(withLastReplicaStanding) },
]
