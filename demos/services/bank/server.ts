/** The bank's HTTP server, independent of the platform and the database. */
import { Effect, Layer } from "effect"
import { HttpRouter } from "effect/http"
import { HttpApiBuilder } from "effect/http-api"
import { AccountRepository } from "./accounts.ts"
import { BankApi } from "./api.ts"

const AccountsHandlers = HttpApiBuilder.group(
  BankApi,
  "accounts",
  Effect.fn(function* (handlers) {
    const accounts = yield* AccountRepository
    return handlers.handle("list", () => accounts.list).handle("transfer", ({ payload }) => accounts.transfer(payload))
  }),
)

export const BankServer = HttpRouter.serve(
  HttpApiBuilder.layer(BankApi).pipe(Layer.provide(AccountsHandlers), Layer.provide(AccountRepository.layer)),
)
