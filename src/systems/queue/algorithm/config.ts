/** The parameters of the queue. */
import { snapshotParameter } from "#systems/replication"

export const parameters = {
  clients: { description: "Number of producers", min: 1, max: 4, default: 2 },
  groups: { description: "Number of consumer groups (one for each service)", min: 1, max: 4, default: 1 },
  workers: { description: "Number of workers in each consumer group", min: 1, max: 100, default: 2 },
  work: { description: "Time for a worker to process a message, in ms", min: 0, max: 10_000, default: 10 },
  picture: {
    description: "Size of the image that a producer uploads before it publishes, in kB",
    min: 0,
    max: 10_000,
    default: 0,
  },
  uplink: { description: "Upload bandwidth of a producer, in Mbit/s", min: 20, max: 1000, default: 20 },
  lag: { description: "Delay before the leader replicates a message, in ms", min: 0, max: 400, default: 0 },
  lease: {
    description: "Visibility timeout of a delivered message, in ms",
    min: 200,
    max: 2000,
    default: 400,
  },
  tries: {
    description: "Number of attempts before a message goes to the dead-letter queue",
    min: 2,
    max: 6,
    default: 4,
  },
  depth: {
    description: "Maximum number of unfinished messages in each consumer group",
    min: 1,
    max: 100_000,
    default: 1000,
  },
  snapshot: snapshotParameter,
} as const
