/** Runs the HTTP service from Effect's guide unmodified on simulated nodes. It stores users in a database, and requires a bearer token. */
import { SqliteMigrator } from "@effect/sql-sqlite-node"
import * as Effect from "effect/Effect"
import * as HttpClient from "effect/http/HttpClient"
import * as HttpClientRequest from "effect/http/HttpClientRequest"
import * as HttpRouter from "effect/http/HttpRouter"
import * as HttpApiBuilder from "effect/http-api/HttpApiBuilder"
import * as HttpApiClient from "effect/http-api/HttpApiClient"
import * as HttpApiMiddleware from "effect/http-api/HttpApiMiddleware"
import * as Layer from "effect/Layer"
import * as SqlClient from "effect/sql/SqlClient"
import { expect, it } from "vitest"
import { httpClient, httpServer, sqlite } from "#platform"
import { Api } from "../../node_modules/effect/ai-docs/src/51_http-server/fixtures/api/Api.ts"
import { Authorization } from "../../node_modules/effect/ai-docs/src/51_http-server/fixtures/api/Authorization.ts"
import { AuthorizationLayer } from "../../node_modules/effect/ai-docs/src/51_http-server/fixtures/server/Authorization.ts"
import { UsersApiHandlersNoDeps } from "../../node_modules/effect/ai-docs/src/51_http-server/fixtures/server/Users/http.ts"
import { Users } from "../../node_modules/effect/ai-docs/src/51_http-server/fixtures/server/Users.ts"
import { fault, second } from "../world/test-world.ts"
import { simulated } from "./harness.ts"

const table = SqliteMigrator.layer({
  loader: SqliteMigrator.fromRecord({
    "0001_create_users": Effect.flatMap(
      SqlClient.SqlClient,
      (sql) =>
        sql`CREATE TABLE users (id TEXT PRIMARY KEY, name TEXT, email TEXT, createdAt TEXT NOT NULL, updatedAt TEXT NOT NULL)`,
    ),
  }),
})

const system = HttpApiBuilder.group(Api, "system", (handlers) => handlers.handle("health", () => Effect.void))

const server = HttpRouter.serve(
  HttpApiBuilder.layer(Api, { openapiPath: "/openapi.json" }).pipe(
    Layer.provide([UsersApiHandlersNoDeps, system]),
    Layer.provide([AuthorizationLayer, Users.layerNoDeps.pipe(Layer.provide(table))]),
  ),
).pipe(Layer.provide([sqlite({ filename: "users.db" }), httpServer({ port: 3000 })]))

const token = (name: string) =>
  HttpApiMiddleware.layerClient(Authorization, ({ next, request }) =>
    next(HttpClientRequest.bearerToken(request, name)),
  )

const api = HttpApiClient.make(Api, {
  transformClient: HttpClient.mapRequest(HttpClientRequest.prependUrl("http://server:3000")),
})

it("responds as the guide describes, and keeps acknowledged writes across a crash", () => {
  const ask = Effect.gen(function* () {
    yield* Effect.sleep("100 millis")
    const { users, health } = yield* api
    yield* health()
    const ann = yield* users.create({ payload: { name: "Ann", email: "ann@acme.dev" } })
    yield* Effect.sleep("2 seconds")
    return {
      isThere:
        (yield* users.getById({ params: { id: ann.id } })).createdAt.epochMilliseconds ===
        ann.createdAt.epochMilliseconds,
      found: (yield* users.search({ payload: { search: "acme" } })).length,
      short: yield* Effect.flip(users.search({ payload: { search: "a" } })),
    }
  })
  const refused = Effect.flip(Effect.flatMap(api, ({ users }) => users.me()))
  const { answer } = simulated(
    server,
    Effect.all([Effect.provide(ask, token("dev-token")), Effect.provide(refused, token("another"))]).pipe(
      Effect.provide(httpClient),
    ),
    [fault("bounce", "server", second)],
  )
  expect(answer).toMatchObject([
    { isThere: true, found: 1, short: { _tag: "SearchQueryTooShort" } },
    { _tag: "Unauthorized" },
  ])
})
