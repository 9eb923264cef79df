/** MQTT.js clients exchange messages through an aedes broker with QoS 2, which promises to deliver each exactly once. */
import * as fc from "fast-check"
import { eventually, Invariant } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"

export const mqtt = defineNodeSystem({
  name: "mqtt",
  description: "Clients publish bursts of QoS 2 messages through an aedes broker to a subscriber.",
  designs: {
    persistence: {
      values: {
        fixed: "The broker's store tells PUBREL packets apart by their packet identifiers.",
        stock: {
          description: "The broker's store confuses the PUBREL packets of two messages that are in flight together.",
          breaks: ["at-most-once", "at-least-once"],
        },
      },
    },
  },
  // Both keep their session in memory, so MQTT promises nothing if they crash.
  nodes: {
    broker: { program: "./broker.js", crashes: false },
    subscriber: { program: "./subscriber.js", crashes: false },
  },
  calls: { publish: fc.integer({ min: 1, max: 3 }) },
  client: "./publisher.js",
  invariants: ({ facts }) => ({
    "at-most-once": Invariant.atMostOnce(
      "The subscriber receives no message twice.",
      facts("receives").map((message) => `the delivery of ${message}`),
    ),
    "at-least-once": eventually("The subscriber receives every message.", facts("publishes"), ({ on }) => {
      const missing = new Map()
      let lastReceived = []
      on(facts("has subscribed"), () => missing.clear())
      on(facts("publishes"), (message, at) => missing.set(message, [at, `a client publishes ${message}`]))
      on(facts("receives"), (message, at) => {
        missing.delete(message)
        lastReceived = [[at, `the subscriber receives ${message}`]]
      })
      return () => {
        const [[message, published] = []] = missing
        return message && { because: `the subscriber never receives ${message}`, steps: [published, ...lastReceived] }
      }
    }),
  }),
})
