/** The client that other services use to call the bank. It has a timeout of 1 s and retries up to 3 times. */
import { Context, Effect, Layer, Schedule } from "effect"
import { HttpClient, HttpClientRequest } from "effect/http"
import { HttpApiClient } from "effect/http-api"
import { BankApi, Transfer } from "./api.ts"

const make = Effect.fn(function* (keyOf: () => { readonly key?: string }) {
  const { accounts } = yield* HttpApiClient.make(BankApi, {
    transformClient: HttpClient.mapRequest(HttpClientRequest.prependUrl("http://bank:3000")),
  })
  const patiently = <A, E extends { readonly _tag: string }>(request: Effect.Effect<A, E>) =>
    request.pipe(
      Effect.timeout("1 second"),
      Effect.retry({ times: 3, schedule: Schedule.exponential("100 millis"), while: isTransient }),
    )
  return {
    list: patiently(accounts.list()),
    transfer: (transfer: Omit<Transfer, "key">) =>
      Effect.suspend(() => patiently(accounts.transfer({ payload: new Transfer({ ...transfer, ...keyOf() }) }))),
  }
})

const isTransient = ({ _tag: tag }: { readonly _tag: string }): boolean => tag !== "InsufficientFunds"

export class BankClient extends Context.Service<BankClient, Effect.Success<ReturnType<typeof make>>>()(
  "bank/BankClient",
) {
  static readonly layer = Layer.effect(
    BankClient,
    make(() => ({})),
  )
  /** A client that gives each transfer an idempotency key, which stays the same across retries. */
  static readonly layerWithKeys = Layer.effect(
    BankClient,
    make(() => ({ key: crypto.randomUUID() })),
  )
}
