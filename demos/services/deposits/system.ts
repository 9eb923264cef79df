/** Tests the HTTP server in server.ts with the client in client.ts. Without idempotency keys, a retry deposits the money twice. */
import * as fc from "fast-check"
import { always } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"

export const deposits = defineNodeSystem({
  name: "deposits",
  description: "An HTTP server keeps the balance of an account, and its clients retry.",
  designs: {
    resends: {
      values: {
        deduplicated: "The server ignores a request whose idempotency key it has seen.",
        applied: { description: "The server applies every request.", breaks: ["no-extra-money"] },
      },
    },
  },
  nodes: {
    server: {
      program: "./server.ts",
      env: ({ design }) => ({ DEDUPLICATE: design.resends === "deduplicated" ? "yes" : "no" }),
    },
  },
  calls: { deposit: fc.integer({ min: 1, max: 100 }) },
  client: "./client.ts",
  invariants: ({ calls, successes }) => ({
    "no-extra-money": always("The balance never exceeds the sum of all deposits.", ({ on, check }) => {
      let deposited = 0
      on(calls("deposit"), ({ input }) => {
        deposited += input
      })
      on(successes("deposit"), ({ response }) => {
        const { balance } = response as { balance: number }
        check(balance <= deposited, () => `the balance is ${balance}, but clients have deposited only ${deposited}`)
      })
    }),
  }),
})
