/** The web server, and the two nodes that hold its durable state: the session store for carts, and the database. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { below, client, memory, serve, table, Unknown } from "#kit"
import { Processor } from "#world"

const user = below("users")
const Items = Schema.Array(Schema.String)
export const Cart = Schema.Struct({ version: Schema.Int, items: Items })
class Outdated extends Schema.TaggedError<Outdated>()("Outdated", {}) {}

/**
 * The RPCs from users to balancers, and from balancers to servers. An order or item is identified by its operation
 * id.
 */
export const Site = RpcGroup.make(
  Rpc.make("page", { error: Unknown }),
  Rpc.make("order", { error: Unknown }),
  Rpc.make("add", { payload: { user }, error: Unknown }),
  Rpc.make("cart", { payload: { user }, success: Items, error: Unknown }),
)
const Database = RpcGroup.make(Rpc.make("order"))
const Sessions = RpcGroup.make(
  Rpc.make("get", { payload: { user }, success: Cart }),
  Rpc.make("put", { payload: { user, cart: Cart }, error: Outdated }),
)

/** How many times each order was executed. */
export const Orders = table("/orders", Schema.Int, Schema.String)
const Carts = table("/carts", Cart, Schema.Int)

/** The number of requests that a server processes concurrently. The rest are queued. */
const workers = 4
/**
 * The service time of a request, in milliseconds. The first requests after a start are slower, because caches are
 * cold.
 */
const warmMillis = 10
const coldMillis = 100
const coldRequests = 100
/** Shorter than the balancer's timeout, so that a server can report a failed store in time. */
const stores = { timeout: 80 }

const withItem = (items: readonly string[], item: string) => (items.includes(item) ? items : [...items, item])

/**
 * Carts in the session store, with optimistic concurrency control: an update retries if its version is already taken.
 */
export const storedCarts = Effect.sync(() => {
  const sessions = client(Sessions, "sessions", stores)
  return {
    items: (user: number) => Effect.map(sessions.get({ user }), ({ items }) => items),
    add: (user: number, item: string) =>
      sessions.get({ user }).pipe(
        Effect.flatMap(({ version, items }) =>
          sessions.put({ user, cart: { version: version + 1, items: withItem(items, item) } }),
        ),
        Effect.retry({ while: ({ _tag }) => _tag === "Outdated" }),
      ),
  }
})

/** Carts in the memory of the server. */
export const ownCarts = Effect.map(memory<number, typeof Items.Type>("carts"), (carts) => ({
  items: (user: number) => Effect.sync(() => carts.get(user) ?? []),
  add: (user: number, item: string) => Effect.sync(() => void carts.set(user, withItem(carts.get(user) ?? [], item))),
}))

export const webServer = (opened: typeof storedCarts | typeof ownCarts, isWarm: boolean) =>
  serve(
    Site,
    Effect.gen(function* () {
      const { speed } = yield* Processor
      const db = client(Database, "db", stores)
      const carts = yield* opened
      let cold = isWarm ? 0 : coldRequests
      const work = Effect.suspend(() => Effect.sleep((cold-- > 0 ? coldMillis : warmMillis) / speed()))
      /** Return an error when a store times out, so that the balancer does not consider this server dead. */
      const answer = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
        Effect.mapError(Effect.andThen(work, effect), () => new Unknown({ reason: "a store does not answer" }))
      return {
        page: () => work,
        order: () => answer(db.order()),
        add: ({ user }, { id }) => answer(carts.add(user, id)),
        cart: ({ user }) => answer(carts.items(user)),
      }
    }),
    { concurrency: workers },
  )

export const sessionStore = (isVersioned: boolean) =>
  serve(
    Sessions,
    Effect.map(Carts, (carts) => {
      const read = (user: number) => carts.get(user) ?? { version: 0, items: [] }
      return {
        get: ({ user }) => Effect.sync(() => read(user)),
        put: ({ user, cart }) =>
          isVersioned && cart.version !== read(user).version + 1 ? Effect.fail(new Outdated()) : carts.set(user, cart),
      }
    }),
    { concurrency: 1 },
  )

export const database = (isKeyed: boolean) =>
  serve(
    Database,
    Effect.map(Orders, (orders) => ({
      order: (_, { id }) => Effect.asVoid(orders.update(id, (times = 0) => (isKeyed ? 1 : times + 1))),
    })),
  )
