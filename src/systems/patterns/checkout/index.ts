/** The definition of the `checkout` system: its designs, parameters, nodes, client and metrics. See README.md. */
import * as Effect from "effect/Effect"
import { appended, client, defineSystem, labelFor, labels, plural, Refused, record } from "#simulator/kit"
import { queueLabels, queueState, runBroker } from "#systems/queue"
import { leadership, replicasAreRebuilt, snapshotParameter } from "#systems/replication"
import { counterexamples } from "./counterexamples.ts"
import { invariants } from "./invariants.ts"
import {
  CustomerApi,
  leaseDuration,
  Order,
  ordersGroup,
  PaymentAbandoned,
  ServicesApi,
  ShopApi,
  Step,
  type StepKind,
  Steps,
} from "./messages.ts"
import { shop } from "./outbox.ts"
import { services, worker } from "./saga.ts"

const designs = {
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

const parameters = {
  clients: { description: "Number of customers", min: 1, max: 4, default: 2 },
  workers: { description: "Number of workers that process orders", min: 1, max: 8, default: 2 },
  work: { description: "Delay before a worker starts on an order, in ms", min: 0, max: 1000, default: 10 },
  stock: { description: "Number of items in stock", min: 0, max: 1000, default: 100 },
  timeout: { description: "Timeout of a payment request, in ms", min: 100, max: 5000, default: 400 },
  snapshot: snapshotParameter,
} as const

const regions = ["east", "west", "north"]

/** How long a customer retries a payment, in milliseconds. */
const paymentDeadline = 3000

const queueConfig = { groups: [ordersGroup], leaseDuration, maxAttempts: 4, maxDepth: 1000 }

/** Emits +1 for each step of kind `action`, and −1 for each compensation. */
const count = (action: StepKind, compensation?: StepKind) =>
  appended(Steps).map(({ kind }) => {
    if (kind === action) return 1
    return kind === compensation ? -1 : undefined
  })

export const checkout = defineSystem({
  name: "checkout",
  description: "A shop queues orders through a transactional outbox, and a saga completes or undoes each order.",
  parameters,
  designs,
  counterexamples,
  nodes: {
    broker: {
      names: ["b1", "b2", "b3"],
      damages: ["wipe", "rot", "misdirect"],
      program: ({ id, nodes, bootstrap, replaced, parameters: { snapshot } }) =>
        runBroker({ id, peers: nodes.broker, bootstrap, replaced, snapshot }, queueConfig),
    },
    services: { names: ["db"], program: ({ parameters }) => services(parameters.stock) },
    shop: { names: ["shop"], region: () => "east", program: ({ nodes, design }) => shop(nodes.broker, design) },
    worker: {
      names: ({ workers }) => Array.from({ length: workers }, (_, nth) => `w${nth + 1}`),
      region: (nth) => regions[nth % regions.length] ?? "",
      program: ({ nodes, parameters, design }) =>
        worker({ brokers: nodes.broker, services: nodes.services[0], workDuration: parameters.work, design }),
    },
  },
  clients: "clients",
  calls: CustomerApi,
  weights: { order: 3, pay: 3, statement: 1 },
  client: ({ nodes, parameters: { timeout }, design }) => {
    const { order } = client(ShopApi, nodes.shop[0], { timeout: 1500 })
    const bank = client(ServicesApi, nodes.services[0], { timeout, deadline: paymentDeadline })
    const withoutRetries = client(ServicesApi, nodes.services[0], { timeout })
    return {
      order: ({ declines }, id) => order({ id, declines }),
      statement: () => bank.statement(),
      pay: (_, id) => {
        const payment = { kind: "pay", op: id, declines: "" } as const
        if (design.payment === "idempotency-key") return bank.do({ ...payment, key: `pay/${id}` })
        const attempt = (nth: number) => withoutRetries.do({ ...payment, key: `pay/${id}/${nth}` })
        const paid = timeout < paymentDeadline ? Effect.catch(attempt(1), () => attempt(2)) : attempt(1)
        return Effect.catch(paid, () =>
          Effect.andThen(record(PaymentAbandoned, { op: id }), new Refused({ reason: "the payment has failed" })),
        )
      },
    }
  },
  invariants: { ...invariants, "replicas-are-rebuilt": replicasAreRebuilt },
  leads: leadership,
  labels: [
    labels(ServicesApi, { do: ({ kind, op }) => `${kind} ${op}` }),
    labels(CustomerApi, {}, { statement: (steps) => plural(steps.length, "step") }),
    labelFor(Order, ({ isPending }) => (isPending ? "to be queued" : "written")),
    labelFor(Step, ({ kind, op }) => `${kind} ${op}`),
    ...queueLabels,
  ],
  metrics: {
    shipped: count("ship"),
    paid: count("charge", "refund"),
    undone: count("release"),
    charges: count("pay"),
    payers: appended(Steps).mapAccum(
      () => new Set<string>(),
      (known, { kind, op }) => (kind !== "pay" || known.has(op) ? [known, []] : [known.add(op), [1]]),
    ),
  },
  state: queueState,
  quorum: "broker",
  // One node may be down at a time: a majority of brokers remains, and unreplicated nodes restart.
  tolerates: { absent: 1, damaged: 1, drift: 200_000, jump: 10_000 },
})
