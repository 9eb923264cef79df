/** Tests how a failed assertion is reported. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { assert, client, defineSystem, serve, sometimes, starts } from "#simulator/kit"
import { defectOf, runScript } from "./helpers.ts"

const Account = RpcGroup.make(Rpc.make("withdraw", { payload: { cents: Schema.Int } }))

const account = defineSystem({
  name: "account",
  description: "Relies on positive amounts.",
  nodes: {
    server: {
      count: 1,
      program: serve(Account, {
        withdraw: ({ cents }) => Effect.sync(() => assert(cents > 0, "an amount is positive")),
      }),
    },
  },
  calls: Account,
  client: client(Account, "server"),
  invariants: { starts: sometimes("It starts.", ({ on, check }) => on(starts, () => check(true))) },
})

const withdraw = (cents: number) => runScript(account, { calls: [[10, { _tag: "withdraw", cents }]] })

it("a failed assertion is a defect of its node, with the assumption and its line", () => {
  expect(defectOf(withdraw(1))).toBeUndefined()
  expect(defectOf(withdraw(0))).toMatch(
    /^server: AssertionError: expected that an amount is positive at .+assert\.test\.ts:\d+:\d+$/,
  )
})
