/** The choices of a message queue and of those who use it, and what can be set. */
import type { NodeContext } from "#kit"

export const designs = {
  durability: {
    description: "When does the broker acknowledge a message?",
    values: {
      quorum: "The leader acknowledges a message once a majority of brokers has stored it on disk.",
      memory: {
        description: "The leader acknowledges from memory, before the message is on any disk.",
        breaks: ["acknowledged-writes-survive"],
      },
    },
  },
  handoff: {
    description: "Does a producer wait until its message is processed?",
    values: {
      queue: "The producer waits only for the brokers, and a worker processes the message later.",
      direct: {
        description: "The producer calls the service synchronously, and publishes only after the work is done.",
        breaks: ["publishing-needs-no-worker"],
      },
    },
  },
  settle: {
    description: "When does the broker mark a message as done?",
    values: {
      "after-effect": "The worker acknowledges a message after its effect is durable (at-least-once).",
      auto: {
        description: "The broker marks a message as done on delivery (auto-ack, at-most-once).",
        breaks: ["acknowledged-messages-are-processed"],
        unspecified: { "redelivery-under-load": "At-most-once delivery never redelivers a message." },
      },
    },
  },
  dedupe: {
    description: "How does a worker detect a duplicate message?",
    values: {
      "with-effect": "The worker stores the message id in the same transaction as the effect (idempotent consumer).",
      memory: {
        description: "Each worker keeps the ids it has seen in its own memory.",
        breaks: ["effects-happen-once"],
      },
      none: { description: "Workers do not detect duplicates.", breaks: ["effects-happen-once"] },
    },
  },
  retry: {
    description: "What happens to a message that keeps failing?",
    values: {
      "dead-letter": "The broker moves a message to the dead-letter queue when its last allowed attempt fails.",
      forever: {
        description: "The broker redelivers a failing message forever.",
        breaks: ["poison-is-parked"],
      },
    },
  },
  backoff: {
    description: "How long does the broker wait before it redelivers a failed message?",
    values: {
      jittered: "The retry delay doubles after each failure, with up to 50 % jitter (exponential backoff).",
      fixed: "The retry delay is constant.",
    },
  },
  full: {
    description: "What does the broker do when the queue is full?",
    values: {
      reject: "A full queue rejects new messages.",
      block: "A full queue blocks the producer for a limited time, and then rejects the message.",
      "drop-oldest": "A full queue drops its oldest message and reports that to the producer.",
      grow: { description: "The queue grows without limit.", breaks: ["depth-is-bounded"] },
      "drop-silently": {
        description: "A full queue drops the new message but still acknowledges it.",
        breaks: ["depth-is-bounded"],
      },
    },
  },
  release: {
    description: "What happens to a message when its lease (visibility timeout) expires?",
    values: {
      return:
        "When a worker's lease on a message expires, the broker requeues the message and counts a failed attempt.",
      forget: {
        description: "The broker forgets a message when its lease expires.",
        breaks: ["every-message-is-accounted-for"],
      },
      never: {
        description: "Leases never expire, so the message of a crashed worker is never redelivered.",
        breaks: ["the-queue-drains"],
      },
    },
  },
  producer: {
    description: "How does a producer retry after a timeout?",
    values: {
      "same-id": "The producer retries with the same id, so the broker can deduplicate the message.",
      "new-id": {
        description: "The producer retries with a new id, which can create a duplicate.",
        breaks: ["effects-happen-once"],
      },
    },
  },
  fanout: {
    description: "How do several services consume one topic?",
    values: {
      "queue-per-group": {
        description: "Each service has its own queue, which gets every message (publish-subscribe).",
        aliases: ["group-each"],
      },
      "one-queue": {
        description: "All services compete for one queue, so each message reaches only one service.",
        breaks: ["every-group-gets-every-message"],
      },
    },
  },
} as const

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
} as const

export type QueueDesign = NodeContext<never, typeof designs, never>["design"]
export type QueuePlace = NodeContext<keyof typeof parameters, typeof designs, "broker" | "database" | "worker">

/** The groups that read the topic, each for a service. */
export const groupsOf = ({ groups }: { readonly groups: number }): readonly string[] =>
  Array.from({ length: groups }, (_, nth) => `g${nth + 1}`)
