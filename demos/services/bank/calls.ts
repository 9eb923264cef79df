/** The program of the simulated clients. It turns each call of the workload into a call of the production client. */
import { Data, Effect, Layer, ManagedRuntime } from "effect"
import { FetchHttpClient } from "effect/http"
import type { ProgramContext } from "snowglobe/node"
import type { Transfer } from "./api.ts"
import { BankClient } from "./client.ts"

/** An error with the name `Refused` means that the operation certainly had no effect. */
class Refused extends Data.TaggedError("Refused")<{ readonly message: string }> {}

const refused = () => Effect.fail(new Refused({ message: "insufficient funds" }))

export default ({ design }: ProgramContext) => {
  const client = design.retries === "keyed" ? BankClient.layerWithKeys : BankClient.layer
  const { runPromise } = ManagedRuntime.make(Layer.provide(client, FetchHttpClient.layer))
  return {
    transfer: (transfer: Transfer) =>
      runPromise(BankClient.use((bank) => Effect.catchTag(bank.transfer(transfer), "InsufficientFunds", refused))),
    list: () => runPromise(BankClient.use((bank) => bank.list)),
  }
}
