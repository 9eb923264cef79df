/** Systems that retry with exponential backoff and no cap: in a call, in the background, and before a final check. */
import { Effect, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { atEnd, client, defineSystem, Events, Invariant, Storage, serve } from "snowglobe"
import type { NodeServices } from "#simulator/kit"

export interface Backoff {
  readonly factor: number
  /** The share of each wait that is random. */
  readonly jitter: number
  /** A flawed loop stops for good after this many attempts. */
  readonly attempts?: number
}

const retried = ({ factor, jitter, attempts = Infinity }: Backoff) =>
  Effect.fn(function* (attempt: Effect.Effect<unknown, unknown, NodeServices>) {
    for (let nth = 0; nth < attempts; nth++) {
      if (yield* Effect.isSuccess(attempt)) return
      yield* Effect.sleep(100 * factor ** nth * (1 - jitter * (yield* Random.next)))
    }
    return yield* Effect.never
  })

const Api = RpcGroup.make(Rpc.make("order"))

/** The client retries each call. The server has a timer, so that a run with a hanging call does not run out of events. */
export const retryingClient = (backoff: Backoff, options: { readonly returnsWithin?: number } = {}) =>
  defineSystem({
    name: "retrying-client",
    description: "A client retries each call.",
    nodes: {
      server: serve(Api, Effect.as(Effect.forkScoped(Effect.forever(Effect.sleep(900))), { order: () => Effect.void })),
    },
    calls: Api,
    client: { order: () => retried(backoff)(client(Api, "server").order()) },
    invariants: { available: Invariant.available("Every call returns.", Api, options) },
  })

const Mailer = RpcGroup.make(
  Rpc.make("send", { payload: { id: Schema.String } }),
  Rpc.make("count", { success: Schema.Int }),
)
const Shop = Api.add(Rpc.make("unsent", { success: Schema.Int }))
const Outbox = Storage.table("/outbox", Schema.Boolean, Schema.String)
const Sent = Storage.table("/sent", Schema.Boolean, Schema.String)

const mailer = Effect.map(Sent, (sent) => ({
  send: ({ id }: { readonly id: string }) => Effect.asVoid(sent.update(id, () => true)),
  count: () => Effect.sync(() => [...sent.entries()].length),
}))

const shop = Effect.fn(function* (backoff: Backoff) {
  const [outbox, scope, { send, count }] = [yield* Outbox, yield* Effect.scope, client(Mailer, "server")]
  const deliver = (id: string) => Effect.asVoid(Effect.forkIn(retried(backoff)(send({ id })), scope))
  for (const [id] of outbox.entries()) yield* deliver(id)
  return {
    order: (_: unknown, { id }: { readonly id: string }) =>
      Effect.andThen(
        outbox.update(id, () => true),
        deliver(id),
      ),
    unsent: () =>
      Effect.map(
        Effect.orElseSucceed(count(), () => 0),
        (sent) => [...outbox.entries()].length - sent,
      ),
  }
})

const idsIn = (table: typeof Outbox) => Events.stored(table).map(({ key }) => key)

const mailInvariants = {
  liveness: Invariant.leadsTo("Every order gets a mail.", idsIn(Outbox), idsIn(Sent)),
  "final check": atEnd(Shop, "No mail is unsent.", ({ unsent }) =>
    Effect.flatMap(unsent(), (count) => (count > 0 ? Effect.fail({ reason: `${count} are unsent` }) : Effect.void)),
  ),
}

/** The shop retries each mail in the background. */
export const retryingOutbox = (backoff: Backoff, check: keyof typeof mailInvariants) =>
  defineSystem({
    name: "retrying-outbox",
    description: "An outbox retries each mail.",
    nodes: { shop: serve(Shop, shop(backoff)), server: serve(Mailer, mailer) },
    calls: Shop,
    client: client(Shop, "shop"),
    invariants: { sent: mailInvariants[check] },
  })

export const retryingSystems = {
  "a call": (backoff: Backoff) => retryingClient(backoff),
  "a liveness property": (backoff: Backoff) => retryingOutbox(backoff, "liveness"),
  "a final check": (backoff: Backoff) => retryingOutbox(backoff, "final check"),
}
