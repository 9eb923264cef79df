/** Runs the bank's unmodified `main.ts` on a simulated network and disk, with faults. */
import * as fc from "fast-check"
import { always, Invariant } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import type { Account } from "./api.ts"

const account = fc.constantFrom("ann", "bob", "eve")

/** The accounts in a response. A list has all of them, and a transfer has the sender's. */
const accountsIn = (response: unknown) => [response].flat() as readonly Account[]

export const bank = defineNodeSystem({
  name: "bank",
  description: "An HTTP service transfers money between accounts in a SQL database.",
  designs: {
    retries: {
      values: {
        keyed: "The client sends an idempotency key with each transfer, so the bank ignores duplicates.",
        blind: { description: "The client retries a transfer without an idempotency key.", breaks: ["charged-once"] },
      },
    },
  },
  nodes: { bank: { program: "./main.ts", env: { PORT: "3000" } } },
  calls: {
    transfer: fc.record({ from: account, to: account, amount: fc.integer({ min: 1, max: 20 }) }),
    list: fc.constant(null),
  },
  client: "./calls.ts",
  invariants: ({ calls, successes, failures }) => ({
    "money-is-conserved": Invariant.conserved(
      "The sum of all balances never changes.",
      successes("list").map(({ response }) => accountsIn(response).reduce((sum, { balance }) => sum + balance, 0)),
    ),
    "charged-once": always("No customer is charged twice.", ({ on, check }) => {
      /** The transfers that have started, with the time at which each was acknowledged. */
      const transfers = new Map<string, { from: string; to: string; amount: number; acknowledged?: number }>()
      const started = new Map<string, number>()
      on(calls("list"), ({ id }, { entry }) => started.set(id, entry))
      on(calls("transfer"), ({ id, input }, { entry }) => {
        started.set(id, entry)
        transfers.set(id, input)
      })
      on(failures("transfer"), ({ id, outcome }) => outcome === "refused" && transfers.delete(id))
      on(successes("transfer"), ({ id, input }, { entry }) => transfers.set(id, { ...input, acknowledged: entry }))

      // A response must include each transfer that was acknowledged before its call began. It may include any other transfer once.
      const checkBalances = ({ id: call, response }: { readonly id: string; readonly response: unknown }) => {
        for (const { id, balance } of accountsIn(response)) {
          let [min, max] = [100, 100]
          for (const [transfer, { from, to, amount, acknowledged = Number.POSITIVE_INFINITY }] of transfers) {
            const change = (to === id ? amount : 0) - (from === id ? amount : 0)
            const isCertain = transfer === call || acknowledged < (started.get(call) ?? 0)
            if (isCertain || change < 0) min += change
            if (isCertain || change > 0) max += change
          }
          const expected = min === max ? min : `${min} to ${max}`
          check(balance >= min && balance <= max, () => `${id} has ${balance}, and should have ${expected}`)
        }
      }
      on(successes("transfer"), checkBalances)
      on(successes("list"), checkBalances)
    }),
  }),
})
