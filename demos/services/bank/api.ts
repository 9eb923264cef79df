/** The HTTP API of a small bank: accounts with balances, and transfers between them. */
import { Schema } from "effect"
import { HttpApi, HttpApiEndpoint, HttpApiGroup } from "effect/http-api"

export class Account extends Schema.Class<Account>("Account")({ id: Schema.String, balance: Schema.Int }) {}

export class InsufficientFunds extends Schema.TaggedError<InsufficientFunds>()(
  "InsufficientFunds",
  { balance: Schema.Int },
  { httpApiStatus: 409 },
) {}

export class Transfer extends Schema.Class<Transfer>("Transfer")({
  from: Schema.String,
  to: Schema.String,
  amount: Schema.Int,
  /** An idempotency key. The bank applies a transfer with a given key only once. */
  key: Schema.optionalKey(Schema.String),
}) {}

export class Accounts extends HttpApiGroup.make("accounts").add(
  HttpApiEndpoint.get("list", "/accounts", { success: Schema.Array(Account) }),
  HttpApiEndpoint.post("transfer", "/transfers", { payload: Transfer, success: Account, error: InsufficientFunds }),
) {}

export class BankApi extends HttpApi.make("bank").add(Accounts) {}
