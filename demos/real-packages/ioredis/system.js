import * as fc from "fast-check"
import { always } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import { redis } from "snowglobe/redis"

export const counter = defineNodeSystem({
  name: "counter",
  description: "Clients increment a counter.",
  designs: {
    increment: {
      values: {
        idempotent: "A script remembers the id of each call.",
        plain: { description: "The client sends INCR.", breaks: ["counts-once"] },
      },
    },
  },
  nodes: { db: redis({ watch: { count: ["GET", "count"] } }) },
  calls: { count: fc.constant(null) },
  client: "./client.js",
  invariants: ({ calls, facts }) => ({
    "counts-once": always("The counter never exceeds the number of calls.", ({ on, check }) => {
      let started = 0
      on(calls("count"), () => void started++)
      on(facts("count"), (count) => check(Number(count) <= started, () => `${started} calls have counted to ${count}`))
    }),
  }),
})
