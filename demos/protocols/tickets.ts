/** A box office sells seats and has their tickets printed. No seat may be sold twice, and every buyer must get a ticket. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineScenario, defineSystem, Events, Invariant, intBelow, Storage, serve } from "snowglobe"

class SoldOut extends Schema.TaggedError<SoldOut>()("SoldOut", {}) {}

// Clients call the box office, and the box office calls the printer.
const Office = RpcGroup.make(Rpc.make("buy", { payload: { show: intBelow("shows") }, error: SoldOut }))
const Printer = RpcGroup.make(Rpc.make("print", { payload: { ticket: Schema.String } }))

// The durable state: the orders for each show, and the printed tickets.
const Orders = Storage.table("/orders", Schema.Array(Schema.String), Schema.Int)
const Tickets = Storage.table("/tickets", Schema.Boolean, Schema.String)

const printer = serve(
  Printer,
  Effect.map(Tickets, (tickets) => ({ print: ({ ticket }) => tickets.set(ticket, true) })),
)

const office = (again: "known" | "new", seats: number) =>
  serve(
    Office,
    Effect.gen(function* () {
      const orders = yield* Orders
      const { print } = client(Printer, "printer")
      const printed = new Set<string>()
      const printAll = Effect.gen(function* () {
        yield* Effect.sleep("100 millis")
        for (const ticket of [...orders.entries()].flatMap(([, all]) => all)) {
          if (printed.has(ticket)) continue
          yield* print({ ticket })
          printed.add(ticket)
        }
      })
      // A background loop. A request that fails is retried in the next round.
      yield* Effect.forkScoped(Effect.forever(Effect.ignore(printAll)))
      return {
        buy: Effect.fn(function* ({ show }, { id }) {
          const before = orders.get(show) ?? []
          if (again === "known" && before.includes(id)) return
          if (before.length >= seats) return yield* new SoldOut()
          yield* orders.set(show, [...before, id])
        }),
      }
    }),
    { concurrency: 1 },
  )

export const tickets = defineSystem({
  name: "tickets",
  description: "A box office sells seats, and a printer prints the tickets.",
  parameters: {
    shows: { description: "Number of shows", min: 1, max: 3 },
    seats: { description: "Number of seats per show", min: 2, max: 20 },
  },
  designs: {
    again: {
      description: "How does the box office treat a duplicate order?",
      values: {
        known: "The box office recognizes a duplicate order and ignores it.",
        new: { description: "The box office treats a duplicate as a new order.", breaks: ["one-seat-each"] },
      },
    },
  },
  nodes: {
    office: ({ design, parameters }) => office(design.again, parameters.seats),
    printer,
  },
  calls: Office,
  client: client(Office, "office", { deadline: "2 seconds" }),
  invariants: {
    "one-seat-each": always("Each order gets at most one seat.", ({ on, check }) =>
      on(Events.stored(Orders), ({ value: orders }) =>
        check(new Set(orders).size === orders.length, () => `${orders.at(-1)} has two seats`),
      ),
    ),
    "seats-are-enough": Invariant.bounded(
      "The box office never sells more seats than a show has.",
      Events.stored(Orders).map(({ value: orders }) => orders.length),
      ({ parameters }) => parameters.seats ?? 0,
      "the number of sold seats",
    ),
    "tickets-are-printed": Invariant.leadsTo(
      "Every acknowledged order eventually gets a printed ticket.",
      Events.successes(Office, "buy").map(({ id }) => id),
      Events.stored(Tickets).map(({ key }) => key),
    ),
  },
})

export const lateAnswer = defineScenario({
  system: tickets,
  name: "tickets/late-answer",
  summary: "Duplicate order: the box office sells a seat, its response is lost, and the client retries.",
  design: { again: "new" },
  expects: "violated",
  about: ["one-seat-each"],
  topology: { sync: [1, 20] },
  storm: { operations: 200 },
  script: {
    calls: [{ at: 100, client: 1, call: { _tag: "buy", show: 0 } }],
    faults: "cut:office->c1@50+200",
    calmAt: 1000,
    until: 5000,
  },
})
