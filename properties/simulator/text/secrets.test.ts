/** Which values are secrets, and in which spellings they are found. All secrets here are made up. */
import { inspect } from "node:util"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { mask, maskData, maskPasswords, noteVariables, quote, secretIn } from "#simulator/text"

describe("a variable", () => {
  it.each([
    ["CLIENT_SECRET", "amber-otter-1", "amber-otter-1"],
    ["PGPASSWORD", "correcthorsebattery", "correcthorsebattery"],
    ["MYSQL_PWD", "birch-heron-2", "birch-heron-2"],
    ["STRIPE_KEY", "sk_test_cedar3", "sk_test_cedar3"],
    ["githubToken", "dune-lynx-4", "dune-lynx-4"],
    ["SECRET_KEY_BASE", "elm-finch-5", "elm-finch-5"],
    ["AUTH_HEADER", "Bearer fern-stoat-6", "fern-stoat-6"],
    ["API_KEYS", "gorse-newt-7,hazel-vole-8", "hazel-vole-8"],
    ["DATABASE_URL", "postgres://app:iris%2Fwren-9@db:5432/shop", "iris/wren-9"],
    ["CACHE_URL", "redis://:jade@mole-10@cache", "jade@mole-10"],
    ["FEED_URL", "https://feed.example/?api_key=kelp-hare-11&page=2", "kelp-hare-11"],
    ["CONNECTION", "host=db password='lark moss 12' dbname=shop", "lark moss 12"],
    ["ACCOUNT", '{"type": "service", "private_key": "moor-crab-13"}', "moor-crab-13"],
    ["HOOK_URL", "https://hooks.example/services/x7Kq2mWz9RtB4nLp6Vc1", "x7Kq2mWz9RtB4nLp6Vc1"],
    ["ANYTHING", "f3a9c1e07b5d42869ac4", "f3a9c1e07b5d42869ac4"],
    ["PRIVATE_KEY", "-----BEGIN KEY-----\nTWFkZSB1cA0x\nbGluZSB0d28y\n-----END KEY-----", "bGluZSB0d28y"],
    ["DBPASS", "oak-tern-16", "oak-tern-16"],
    ["MASTERKEY", "pear-ibis-17", "pear-ibis-17"],
    ["APP_CREDS", "quince-elk-18", "quince-elk-18"],
    ["VAULT_SECRET_ID", "reed-gull-19", "reed-gull-19"],
    ["ODBC", "Server=db;Uid=ann;Pwd=sage-toad-20;", "sage-toad-20"],
    ["DSN", "ann:teak-swan-21@tcp(db:3306)/shop", "teak-swan-21"],
  ])("%s has a secret", (name, value, secret) => {
    noteVariables({ [name]: value })
    expect(mask(`sends ${secret}.`)).toBe(`sends $${name}.`)
  })

  it.each([
    ["PORT", "54321"],
    ["PWD", "/home/ann/shop"],
    ["POSTGRES_PASSWORD", "postgres"],
    ["DB_PASSWORD", "bookshop"],
    ["NODE_ENV", "production"],
    ["REGION", "eu-central-1"],
    ["CACHE_KEY", "products-v2"],
    ["SESSION_KEY", "session_id"],
    ["TOKEN_URL", "https://auth.example/token"],
    ["TOKEN_TTL", "86400000"],
    ["TOKENIZER", "bert-base-uncased"],
    ["PASSWORD_FILE", "/run/secrets/db"],
    ["GOOGLE_APPLICATION_CREDENTIALS", "./keys/account.json"],
    ["GITHUB_SHA", "8c1f4e0a7b3d92c65e1f4a0b7d3c92e65f1a4b0c"],
    ["TOKEN", "sg1.i1ZyBIHEjOJyy0AF5NxW"],
    ["INVARIANT", "noLostWritesAfterFailover"],
    ["SERVICE", "OrderProcessingServiceV2"],
    ["GITHUB_HEAD_REF", "fix/handleHTTPRetriesForOrders"],
    ["npm_lifecycle_script", "snowglobe shake locks/storm --design token=fencing-token"],
    ["CI_COMMIT_MESSAGE", "Retry with key=order-1234"],
    ["TOKEN_HEADER", "Authorization"],
    ["API_KEY_HEADER", "x-api-key"],
    ["TOKEN_EXPIRES_IN", "30 minutes"],
    ["PASSWORD_RESET_ROUTE", "/reset-password"],
    ["QUEUE_KEY", "orders:pending:v1"],
    ["LAST_COMMAND", "env PWD=/home/ann/shop make"],
  ])("%s=%s stays readable", (name, value) => {
    noteVariables({ [name]: value })
    expect(mask(`sends ${value}.`)).toBe(`sends ${value}.`)
  })

  it("whose password is the name of its user or database leaves that name readable", () => {
    noteVariables({ STOCK_URL: "postgres://app:stock-service@db/stock-service", PGPASSWORD: "ledger_service" })
    noteVariables({ PGUSER: "ledger_service" })
    expect(mask("run stock-service/storm as ledger_service")).toBe("run stock-service/storm as ledger_service")
    expect(mask("password=ledger_service")).toBe("password=$PGPASSWORD")
    expect(mask("postgres://app:stock-service@db")).toBe("postgres://app:$STOCK_URL@db")
  })

  it("with a megabyte of letters is read without a hang", () => {
    noteVariables({ BLOB: "a".repeat(2 ** 20) })
    expect(mask("aaaa…")).toBe("aaaa…")
  })

  it("with a short value or a plain word is masked only where the text calls it a credential", () => {
    noteVariables({ SMTP_PASS: "walnut" })
    expect(mask('walnut: password=walnut, {"password":"walnut"}, smtp://walnut:walnut@mail')).toBe(
      'walnut: password=$SMTP_PASS, {"password":"$SMTP_PASS"}, smtp://walnut:$SMTP_PASS@mail',
    )
  })
})

describe("a secret", () => {
  const secret = `nut/jay+"owl" o'er&ü=14`
  noteVariables({ ODD_SECRET: secret, LONG_TOKEN: "order-service-Zq8Xw3Lm5Tb7Yh2Kd9Pf4Rs6" })

  it.each([
    encodeURIComponent(secret),
    String(new URLSearchParams({ a: secret })).slice(2),
    JSON.stringify(secret).slice(1, -1),
    secret.replaceAll("'", "''"),
    Buffer.from(secret).toString("hex"),
    inspect(Buffer.from(secret)).slice("<Buffer ".length, -1),
    Buffer.from(secret).join(),
    Buffer.from(secret).join(" "),
  ])("is found as %s", (text) => expect(mask(`<${text}>`)).toBe("<$ODD_SECRET>"))

  it("is found in a Basic header, after any user name", () =>
    fc.assert(
      fc.property(fc.string(), (user) => {
        const header = mask(Buffer.from(`${user}:${secret}`).toString("base64"))
        expect(header).toMatch(/\$ODD_SECRET.{0,3}$/)
      }),
    ))

  it("is found after it was shortened or split", () => {
    expect(mask("SET k nut/j…")).toBe("SET k $ODD_SECRET…")
    expect(mask("'order-service-Zq…Pf4Rs6'")).toBe("'$LONG_TOKEN…$LONG_TOKEN'")
    expect(mask("(continued) Lm5Tb7Yh2Kd9Pf4Rs")).toBe("(continued) $LONG_TOKEN")
  })

  it("does not hide the words that it starts with", () => {
    expect(mask("order-service calls order-service-2")).toBe("order-service calls order-service-2")
    expect(mask("retrying the order... or the order…")).toBe("retrying the order... or the order…")
    expect(secretIn({ note: "my order..." })).toBeUndefined()
  })

  it("is masked in the keys and values of data, which stays as it is", () => {
    const [plain, data] = [{ list: [1, "a"] }, { [secret]: [secret] }]
    expect(maskData({ plain, data })).toEqual({ plain, data: { $ODD_SECRET: ["$ODD_SECRET"] } })
    expect(maskData(plain)).toBe(plain)
    expect([secretIn(data), secretIn(plain)]).toEqual(["$ODD_SECRET", undefined])
  })

  it("is masked in data with a cycle", () => {
    const data: Record<string, unknown> = { secret }
    data.self = data
    expect(maskData(data).secret).toBe("$ODD_SECRET")
  })
})

it("hides a password that no variable has, where its place gives it away", () => {
  expect(quote("postgres://ann:pine-15@queue/jobs")).toBe("'postgres://ann:***@queue/jobs'")
  expect(["HELLO 3 AUTH default pine-15 SETNAME a", "AUTH pine-15", "auth ann pine-15"].map(maskPasswords)).toEqual([
    "HELLO 3 AUTH default *** SETNAME a",
    "AUTH ***",
    "auth ann ***",
  ])
})
