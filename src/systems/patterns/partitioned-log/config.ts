/** The parameters, timeouts and limits of the partitioned log. */

export const parameters = {
  clients: { description: "Number of producers", min: 1, max: 4, default: 2 },
  partitions: { description: "Number of partitions", min: 1, max: 8, default: 2 },
  readers: { description: "Number of consumers that share the partitions", min: 1, max: 8, default: 2 },
  work: { description: "Time for a consumer to process an entry, in ms", min: 0, max: 10_000, default: 10 },
} as const

/** The number of brokers. Each has a replica of every partition. */
export const replicationFactor = 3

/** Kafka's `min.insync.replicas`: the fewest replicas that may commit an entry. */
export const minInSyncReplicas = 2

/** The internal partition that stores the consumer group's members and offsets, like Kafka's `__consumer_offsets`. */
export const groupPartition = -1

/** The numbers of all partitions: `count` for the producers, from 0, and the group's. */
export const allPartitions = (count: number): readonly number[] => [
  ...Array.from({ length: count }, (_, nth) => nth),
  groupPartition,
]

export const formatPartition = (partition: number): string =>
  partition === groupPartition ? "the group's partition" : `partition ${partition}`

/** The maximum number of entries in a response. It is small, so that faults can interrupt a follower or consumer that catches up. */
export const batchSize = { follower: 4, consumer: 3 } as const

/** Durations are in milliseconds. Kafka's are much longer. */
export const timing = {
  /** The interval between a broker's heartbeats. */
  heartbeat: 100,
  /** The controller considers a broker dead after this long without a heartbeat (`broker.session.timeout.ms`). */
  brokerSession: 350,
  /** A follower leaves the in-sync replicas if it lacks an entry for this long (`replica.lag.time.max.ms`). */
  maxLag: 350,
  /** How long a leader holds a fetch that finds no new entries. */
  longPoll: 250,
  /** The coordinator removes a consumer after this long without a request (`session.timeout.ms`). */
  consumerSession: 900,
  /** The timeout of one request. It is longer than a long poll. */
  attempt: 400,
  /** A producer's deadline for a call, including all retries. */
  deadline: 2500,
  /** The delay before a follower or a consumer retries after an error. */
  backoff: 50,
} as const
