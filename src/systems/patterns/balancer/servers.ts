/** The nodes behind the balancers: the web servers, the session store for carts, and the database for orders. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import * as Semaphore from "effect/Semaphore"
import { client, intBelow, memory, monotonicClock, serve, table, Unknown } from "#simulator/kit"
import { CallTimeout, Processor } from "#simulator/world"

const user = intBelow("users")
const Items = Schema.Array(Schema.String)
export const Cart = Schema.Struct({ version: Schema.Int, items: Items })
class VersionConflict extends Schema.TaggedError<VersionConflict>()("VersionConflict", {}) {}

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
export const Sessions = RpcGroup.make(
  Rpc.make("get", { payload: { user }, success: Cart }),
  Rpc.make("put", { payload: { user, cart: Cart }, error: VersionConflict }),
)

/** How many times each order was executed. */
export const Orders = table("/orders", Schema.Int, Schema.String)
export const Carts = table("/carts", Cart, Schema.Int)
export const LocalCarts = memory<number, typeof Items.Type, typeof Items.Type>("carts")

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
const storeOptions = { timeout: 80 }

/** How long a request may wait for a worker, in milliseconds. The rest of the balancer's timeout of 200 ms is for the work. */
const workerTimeout = 150

/**
 * Returns a function that runs a task on one of `size` workers, but drops it without a response if it has waited for `millis` ms.
 * Otherwise new requests would wait behind those whose callers have timed out, and an overload would outlast its cause.
 */
const workerPool = Effect.fnUntraced(function* (node: string, size: number, millis: number) {
  const now = yield* monotonicClock
  const pool = yield* Semaphore.make(size)
  return Effect.fnUntraced(function* <A, E, R>(task: Effect.Effect<A, E, R>) {
    const deadline = now() + millis
    const unlessExpired = (): Effect.Effect<A, E | CallTimeout, R> =>
      now() < deadline ? task : Effect.fail(new CallTimeout({ to: node, millis }))
    return yield* pool.withPermit(Effect.suspend(unlessExpired))
  })
})

const withItem = (items: readonly string[], item: string) => (items.includes(item) ? items : [...items, item])

/**
 * Carts in the session store, with optimistic concurrency control: an update retries if its version is already taken.
 */
const storedCarts = Effect.sync(() => {
  const sessions = client(Sessions, "sessions", storeOptions)
  return {
    items: (user: number) => Effect.map(sessions.get({ user }), ({ items }) => items),
    add: (user: number, item: string) =>
      sessions.get({ user }).pipe(
        Effect.flatMap(({ version, items }) =>
          sessions.put({ user, cart: { version: version + 1, items: withItem(items, item) } }),
        ),
        Effect.retry({ while: ({ _tag }) => _tag === "VersionConflict" }),
      ),
  }
})

/** Carts in the memory of the server. */
const localCarts = Effect.map(LocalCarts, (carts) => ({
  items: (user: number) => Effect.sync(() => carts.get(user) ?? []),
  add: (user: number, item: string) => Effect.sync(() => void carts.set(user, withItem(carts.get(user) ?? [], item))),
}))

/** The configuration of a node. The first value of each design choice is the default. */
interface Config {
  readonly id: string
  readonly bootstrap: boolean
  readonly design: {
    readonly cart: "versioned" | "last-write-wins" | "sticky" | "local"
    readonly orders: "idempotent" | "plain"
  }
}

/** A web server is warm at the start of a run, and cold after a restart. */
export const webServer = ({ id, design, bootstrap }: Config) =>
  serve(
    Site,
    Effect.gen(function* () {
      const { speed } = yield* Processor
      const db = client(Database, "db", storeOptions)
      const carts = yield* design.cart === "sticky" || design.cart === "local" ? localCarts : storedCarts
      const withWorker = yield* workerPool(id, workers, workerTimeout)
      let coldLeft = bootstrap ? 0 : coldRequests
      const work = Effect.suspend(() => Effect.sleep((coldLeft-- > 0 ? coldMillis : warmMillis) / speed()))
      /** Returns an error when a store times out, so that the balancer does not consider this server dead. */
      const respond = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
        withWorker(
          Effect.mapError(Effect.andThen(work, effect), () => new Unknown({ reason: "a store does not respond" })),
        )
      return {
        page: () => withWorker(work),
        order: () => respond(db.order()),
        add: ({ user }, { id }) => respond(carts.add(user, id)),
        cart: ({ user }) => respond(carts.items(user)),
      }
    }),
  )

/** The session store accepts a cart only if its version follows the stored one (compare-and-set). */
export const sessionStore = ({ design }: Config) =>
  serve(
    Sessions,
    Effect.map(Carts, (carts) => {
      const read = (user: number) => carts.get(user) ?? { version: 0, items: [] }
      return {
        get: ({ user }) => Effect.sync(() => read(user)),
        put: ({ user, cart }) =>
          design.cart === "last-write-wins" || cart.version === read(user).version + 1
            ? carts.set(user, cart)
            : Effect.fail(new VersionConflict()),
      }
    }),
    { concurrency: 1 },
  )

/** A failover can deliver an order twice. The operation's id is the idempotency key that identifies the duplicate. */
export const database = (config: Config) =>
  serve(
    Database,
    Effect.gen(function* () {
      const orders = yield* Orders
      const withWorker = yield* workerPool(config.id, 1, storeOptions.timeout)
      const execute = (times = 0) => (config.design.orders === "plain" ? times + 1 : 1)
      return { order: (_, { id }) => Effect.asVoid(withWorker(orders.update(id, execute))) }
    }),
  )
