/**
 * An instance of the application. To carry out a command it loads how things stand, decides, and appends what follows if nobody was
 * faster; else it decides anew. A retry bears the same request, so a command has at most one event.
 *
 * A position is worth more than a time-out: an instance remembers the furthest that it has written or seen, and takes an answer only
 * from a store that has come as far.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schedule from "effect/Schedule"
import { type ClientHandlers, client, monotonicClock, notify, Refused, Unknown } from "#kit"
import { type Command, checked, decide } from "./aggregate.ts"
import { countersOf } from "./counters.ts"
import { type Place, timing } from "./design.ts"
import { type Event, isPayment, payerOf, paymentOf, paymentsOf, productOf, userOf } from "./events.ts"
import { type Application, Copies, EventStore, type Loaded, Products, Reports, Views } from "./protocol.ts"
import { stateAfter } from "./store/event-log.ts"
import type { Row } from "./views/row.ts"

/** Whatever version a stream is at. */
const any = -1

/** By hand, so many payments of a user are looked for. */
const looked = 3

/** Tries again what somebody has refused for a reason that passes, or has not answered, until time is up. */
const retry = <A, E extends { readonly _tag: string }, R>(attempt: Effect.Effect<A, E, R>) =>
  Effect.flatMap(monotonicClock, (now) => {
    const end = now() + timing.deadline
    return Effect.retry(attempt, {
      while: ({ _tag }) => _tag !== "Refused" && now() < end,
      schedule: Schedule.spaced(timing.pause),
    })
  })

const format = (row: Row | null): string => {
  if (row === null) return "nothing"
  if (row._tag === "parked") return `parked: ${row.why}`
  if (row._tag === "user") return `${row.name}: ${row.items} items`
  return `${row.items} items for ${row.cents / 100} of ${row.name}${row.settled ? ", settled" : ""}`
}

export const application = ({
  index,
  nodes,
  design,
  parameters,
}: Place): ClientHandlers<RpcGroup.Rpcs<typeof Application>> => {
  const once = { timeout: timing.attempt }
  const store = client(EventStore, nodes.store[0], once)
  const trigger = design.sync === "trigger" ? nodes.store[0] : undefined
  const views = nodes.projection.map((view) => client(Views, trigger ?? view, once))
  /** The furthest position that it has written or been shown. */
  let position = 0
  const sees = <Seen extends { readonly position: number }>(seen: Seen): Seen => {
    position = Math.max(position, seen.position)
    return seen
  }
  /** Up to where a store must have come before it may answer. */
  const token = () => (design.read === "token" ? position : 0)

  // Commands

  /** Has the store keep the state of a stream that has grown long behind the last one that it kept. */
  const keep = (stream: string, { version, state, events }: Loaded) =>
    events.length < parameters.snapshot
      ? Effect.void
      : notify(EventStore, String(nodes.store[0])).keep({ stream, version, state: stateAfter(state, events) })

  /** Tells a second store what the first has taken; who is not heard is not told again. */
  const copy = (to: string | undefined, event: Event) =>
    to === undefined ? Effect.void : Effect.ignore(client(Copies, to, once).copy({ event }))

  /** Carries out a command, if it is one. */
  const execute = Effect.fnUntraced(function* (stream: string, request: string, asked: Command) {
    const command = checked(asked)
    if (command._tag === "None") return yield* new Refused({ reason: "that is not a command" })
    const at = yield* Clock.currentTimeMillis
    const attempt = Effect.gen(function* () {
      const loaded = yield* store.load({ stream, request })
      if (loaded.known > 0) return { position: loaded.known }
      yield* keep(stream, loaded)
      const body = decide(stateAfter(loaded.state, loaded.events), command.value)
      if (typeof body === "string") return yield* new Refused({ reason: body })
      // A name is whatever was said last; what a payment comes to hangs on what it was.
      const isDecided = design.conflict === "expected-version" && isPayment(stream)
      const expected = isDecided ? loaded.version : any
      const position = yield* store.append({ stream, expected, request, at, body })
      const event: Event = { position, stream, version: loaded.version + 1, request, at, body }
      return { position, event }
    })
    const { event } = sees(yield* retry(attempt))
    const wrote = { key: stream, position }
    if (event === undefined) return { wrote }
    if (design.capture === "dual-write") yield* copy(nodes.sink[0], event)
    const isOfProduct = asked._tag === "label" || asked._tag === "withdraw"
    if (isOfProduct && design.extract === "dual-write") yield* copy(nodes.catalogue[0], event)
    return { wrote }
  })

  /** By hand, a user's new name is written into the payments that a view shows. */
  const rewrite = Effect.fnUntraced(function* (user: string, name: string) {
    const at = yield* Clock.currentTimeMillis
    for (const stream of paymentsOf(user, looked)) {
      const found = views[0]?.row({ view: "p1", key: stream, after: 0 })
      const shown = found && (yield* Effect.orElseSucceed(retry(found), () => undefined))
      if (shown === undefined || shown.row === null) continue
      const body = { _tag: "addressed", name } as const
      yield* Effect.ignore(retry(store.append({ stream, expected: any, request: `${name} in ${stream}`, at, body })))
    }
  })

  // Reads

  /** Compared reads of products that have agreed, one after the other. */
  let agreed = 0
  /**
   * Looks up a product. The old store answers and the new one is asked too (a shadow read), until the two have agreed so often that
   * this instance trusts the new one alone.
   */
  const look = Effect.fnUntraced(function* (key: string) {
    const [catalogue] = nodes.catalogue
    const find = (after: number) => client(Products, catalogue, once).find({ product: key, after })
    if (catalogue !== undefined && agreed >= parameters.shadow) {
      const { position, label } = sees(yield* retry(find(token())))
      return { saw: { key, position }, label, agrees: null, moved: true }
    }
    const { state, events, head } = yield* retry(store.load({ stream: key, request: "" }))
    const { name: label } = stateAfter(state, events)
    const { position } = sees({ position: head })
    const shadow = catalogue === undefined ? undefined : yield* Effect.orElseSucceed(find(head), () => undefined)
    const agrees = shadow === undefined ? null : shadow.label === label
    if (agrees !== null) agreed = agrees ? agreed + 1 : 0
    return { saw: { key, position }, label, agrees, moved: false }
  })

  /** The release that it runs; an eager instance goes to the newest at once, the others when they must. */
  let release = 1
  const isEager = index % 2 === 1
  const goTo = (newest: number) => {
    if (isEager) release = Math.max(release, newest)
  }
  /** Asks the store in the name of the release that runs, until that is retired. */
  const asRelease = <A, E extends { readonly _tag: string }, R>(ask: () => Effect.Effect<A, E, R>) =>
    retry(
      Effect.tapError(Effect.suspend(ask), (error) =>
        Effect.sync(() => {
          if (error._tag === "Outdated" && "oldest" in error) release = Number(error.oldest)
        }),
      ),
    )

  return {
    add: Effect.fnUntraced(function* ({ payment: nth, ...item }, id) {
      const payment = paymentOf(nth)
      const asked = { _tag: "add", item: id, ...item } as const
      if (design.names !== "by-hand") return yield* execute(payment, id, asked)
      const user = payerOf(payment)
      const { state, events } = yield* store.load({ stream: user, request: id })
      return yield* execute(payment, id, { ...asked, payer: stateAfter(state, events).name || user })
    }),
    settle: ({ payment }, id) => execute(paymentOf(payment), id, { _tag: "settle" }),
    rename: ({ user: nth }, name) => {
      const user = userOf(nth)
      const renamed = execute(user, name, { _tag: "rename", name })
      return design.names === "by-hand" ? Effect.tap(renamed, () => rewrite(user, name)) : renamed
    },
    label: ({ product }, label) => execute(productOf(product), label, { _tag: "label", label }),
    withdraw: ({ product }, id) => execute(productOf(product), id, { _tag: "withdraw" }),

    show: Effect.fnUntraced(function* ({ payment, view: nth }) {
      const key = paymentOf(payment)
      const view = nth % Math.max(1, views.length)
      const asked = views[view]
      if (asked === undefined) return yield* new Refused({ reason: "there is no view" })
      const ask = Effect.suspend(() => asked.row({ view: `p${view + 1}`, key, after: token() }))
      const { position, row } = sees(yield* retry(ask))
      return { saw: { key, position }, shows: format(row) }
    }),
    rebuild: ({ view: nth }) => {
      const view = nth % Math.max(1, views.length)
      const to = trigger ?? nodes.projection[view]
      if (views.length === 0) return Effect.fail(new Refused({ reason: "there is no view" }))
      return client(Views, to, { timeout: timing.deadline }).replay({ view: `p${view + 1}` })
    },
    report: Effect.fnUntraced(function* (_, id) {
      const to = design.report === "sink" ? nodes.sink[0] : nodes.store[0]
      if (to === undefined) return yield* new Refused({ reason: "there is no store for reports" })
      return yield* client(Reports, to, { timeout: 10 * parameters.report + 1000 }).revenue({ id })
    }),
    look: ({ product }) => look(productOf(product)),

    act: Effect.fnUntraced(function* ({ users }, request) {
      const actions = Array.from({ length: users }, (_, nth) => {
        const id = `${request}.${nth + 1}`
        return Effect.isSuccess(retry(store.increment({ id, counters: countersOf(nth, id, parameters.counters) })))
      })
      const counted = (yield* Effect.all(actions, { concurrency: "unbounded" })).filter((is) => is).length
      if (counted < users) return yield* new Unknown({ reason: `${users - counted} of ${users} were not answered` })
      return counted
    }),

    price: ({ order, euros }, request) =>
      Effect.map(
        asRelease(() => store.write({ order, euros, request, release })),
        goTo,
      ),
    bill: ({ order }) => retry(store.euros({ order })),
    quote: ({ order }) =>
      Effect.map(
        asRelease(() => store.read({ order, release })),
        ({ euros, newest }) => {
          goTo(newest)
          return euros
        },
      ),
  }
}
