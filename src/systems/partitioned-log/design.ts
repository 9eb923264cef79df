/** The parameters and design choices of the partitioned log. */
import type { NodeContext } from "#kit"

export const parameters = {
  clients: { description: "Number of producers", min: 1, max: 4, default: 2 },
  partitions: { description: "Number of partitions", min: 1, max: 8, default: 2 },
  readers: { description: "Number of consumers that share the partitions", min: 1, max: 8, default: 2 },
  work: { description: "Time for a consumer to process an entry, in ms", min: 0, max: 10_000, default: 10 },
} as const

export const designs = {
  acks: {
    description: "When does the leader acknowledge an entry?",
    values: {
      all: "The leader acknowledges an entry once a majority of brokers has stored it on disk.",
      leader: {
        description: "The leader acknowledges from memory, before the entry is on any disk.",
        breaks: ["acknowledged-writes-survive"],
      },
    },
  },
  offsets: {
    description: "When does a consumer commit its offset?",
    values: {
      "after-effect": "A consumer commits its offset after the batch's effects are durable (at-least-once).",
      "before-effect": {
        description:
          "A consumer commits its offset as soon as it receives a batch, before processing it (at-most-once).",
        breaks: ["consumed-in-order"],
      },
    },
  },
  reset: {
    description: "Where does a consumer start in a partition that has no committed offset?",
    values: {
      earliest: "A consumer starts at the first entry if no offset is committed.",
      // kafka.apache.org, consumer configurations: auto.offset.reset.
      latest: {
        description: "A consumer starts at the end if no offset is committed, which is Kafka's default.",
        breaks: ["consumed-in-order", "read-to-the-end"],
      },
    },
  },
  fence: {
    description: "What stops a consumer whose partition was reassigned?",
    values: {
      generation: "The generation is a fencing token: the broker and the database reject older generations.",
      none: {
        description: "A consumer can keep writing after its partition was reassigned.",
        breaks: ["consumed-in-order"],
      },
    },
  },
} as const

export type Place = NodeContext<keyof typeof parameters, typeof designs, "broker" | "database" | "reader">
