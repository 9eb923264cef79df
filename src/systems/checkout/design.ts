/** The design choices and parameters of the checkout system. */
import type { NodeContext } from "#kit"

export const designs = {
  outbox: {
    description: "How does an order get from the shop's database to the queue?",
    values: {
      relay: "The shop writes row and event atomically, and a relay publishes the event (transactional outbox).",
      "write-then-enqueue": {
        description: "The shop writes the row first, and then publishes the event (dual write).",
        breaks: ["row-and-event-agree"],
      },
      "enqueue-then-write": {
        description: "The shop publishes the event first, and then writes the row (dual write).",
        breaks: ["no-event-without-row"],
      },
    },
  },
  saga: {
    description: "How does a worker coordinate stock, payment, shipping and notification?",
    values: {
      compensate: "A saga undoes its completed steps when a later step is declined.",
      "no-compensation": {
        description: "A saga stops at a declined step and does not undo the earlier steps.",
        aliases: ["stop-short"],
        breaks: ["orders-settle"],
      },
      "fire-and-forget": {
        description: "The worker calls all services at once and ignores their results.",
        breaks: ["never-shipped-unpaid"],
      },
    },
  },
  payment: {
    description: "What does the client do when a payment times out?",
    values: {
      "idempotency-key":
        "The client retries with the same idempotency key, and treats a timeout as an unknown outcome.",
      "timeout-is-failure": {
        description: "The client treats a timeout as a failure and pays again with a new key.",
        breaks: ["charged-at-most-once"],
      },
    },
  },
} as const

export const parameters = {
  clients: { description: "Number of customers", min: 1, max: 4, default: 2 },
  workers: { description: "Number of workers that process orders", min: 1, max: 8, default: 2 },
  work: { description: "Delay before a worker starts on an order, in ms", min: 0, max: 1000, default: 10 },
  stock: { description: "Number of items in stock", min: 0, max: 1000, default: 100 },
  patience: { description: "Timeout of a payment request, in ms", min: 100, max: 5000, default: 400 },
} as const

export type Place = NodeContext<keyof typeof parameters, typeof designs, "broker" | "services" | "shop" | "worker">

/** The consumer group for orders, and the lease (visibility timeout) of a message in milliseconds. */
export const topic = "orders"
export const lease = 400
