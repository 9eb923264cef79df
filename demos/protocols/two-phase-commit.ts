/** Two-phase commit (Gray, 1978): a trip is booked with an airline, a hotel and a car rental, or with none of them. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Events, Invariant, intBelow, Storage, serve } from "snowglobe"

const Outcome = Schema.Literals(["commit", "abort"])
type Outcome = typeof Outcome.Type
const day = intBelow("days")

const Trips = RpcGroup.make(Rpc.make("book", { payload: { day }, success: Outcome }))
const Coordinator = Trips.add(Rpc.make("outcome", { payload: { trip: Schema.String }, success: Outcome }))
const Participant = RpcGroup.make(
  Rpc.make("prepare", { payload: { day }, success: Schema.Boolean }),
  Rpc.make("settle", { payload: { day, outcome: Outcome } }),
)

const Outcomes = Storage.table("/outcomes", Outcome, Schema.String)
const Days = Storage.table(
  "/days",
  Schema.Struct({ trip: Schema.String, state: Schema.Literals(["promised", "commit", "abort"]) }),
)

const participants = ["airline", "hotel", "cars"]
const together = { concurrency: "unbounded" } as const

const coordinator = serve(
  Coordinator,
  Effect.gen(function* () {
    const outcomes = yield* Outcomes
    const clients = participants.map((node) => client(Participant, node, { deadline: "1 second" }))
    // The first decision is final, even if a request is repeated.
    const decide = (trip: string, outcome: Outcome) => outcomes.update(trip, (before) => before ?? outcome)
    return {
      // The operation id identifies the trip. It is passed on with every call that this handler makes.
      book: Effect.fn(function* ({ day }, { id }) {
        const before = outcomes.get(id)
        if (before !== undefined) return before
        const votes = yield* Effect.forEach(
          clients,
          ({ prepare }) => Effect.orElseSucceed(prepare({ day }), () => false),
          together,
        )
        const outcome = yield* decide(id, votes.every((vote) => vote) ? "commit" : "abort")
        // A participant that misses the decision asks for it later.
        yield* Effect.forEach(clients, ({ settle }) => Effect.ignore(settle({ day, outcome })), together)
        return outcome
      }),
      // A participant asks only after a timeout, so a trip that is still undecided is aborted.
      outcome: ({ trip }) => decide(trip, "abort"),
    }
  }),
)

const participant = ({ design }: { readonly design: { readonly doubt: "ask" | "presume" } }) =>
  serve(
    Participant,
    Effect.gen(function* () {
      const days = yield* Days
      const { outcome } = client(Coordinator, "coordinator")
      const settle = (day: string | number, trip: string, state: Outcome) =>
        days.update(day, (row) => (row === undefined || row.trip === trip ? { trip, state } : row))
      // A participant that has voted yes may neither abort on its own nor guess the outcome.
      const inDoubt = Effect.gen(function* () {
        const promised = [...days.entries()].filter(([, { state }]) => state === "promised")
        yield* Effect.sleep("1 second")
        for (const [day, row] of promised) {
          if (days.get(day) !== row) continue
          const known = design.doubt === "ask" ? outcome({ trip: row.trip }) : Effect.succeed("commit" as const)
          yield* Effect.ignore(Effect.flatMap(known, (outcome) => settle(day, row.trip, outcome)))
        }
      })
      yield* Effect.forkScoped(Effect.forever(inDoubt))
      return {
        prepare: Effect.fn(function* ({ day }, { id: trip }) {
          const row = yield* days.update(day, (row) =>
            row === undefined || row.state === "abort" ? { trip, state: "promised" } : row,
          )
          return row.trip === trip
        }),
        settle: ({ day, outcome }, { id }) => Effect.asVoid(settle(day, id, outcome)),
      }
    }),
  )

const promised = Events.stored(Days).map(({ value: { trip, state } }, { node }) =>
  state === "promised" ? `${trip} at ${node}` : undefined,
)
const settled = Events.stored(Days).map(({ value: { trip, state } }) =>
  state === "promised" ? undefined : { key: trip, value: state },
)

export const twoPhaseCommit = defineSystem({
  name: "two-phase-commit",
  description: "Two-phase commit books a trip with an airline, a hotel and a car rental, or with none of them.",
  parameters: { days: { description: "Number of days that can be booked", min: 1, max: 8 } },
  designs: {
    doubt: {
      description: "What does a prepared participant do when no decision arrives?",
      values: {
        ask: "A prepared participant polls the coordinator until it learns the decision.",
        presume: {
          description: "A prepared participant commits on its own after 1 s without a decision.",
          breaks: ["all-or-nothing"],
        },
      },
    },
  },
  nodes: { coordinator, participant: { names: participants, program: participant } },
  calls: Trips,
  client: client(Trips, "coordinator", { timeout: "3 seconds", deadline: "10 seconds" }),
  invariants: {
    "all-or-nothing": Invariant.agreement(
      "The coordinator and all participants reach the same outcome for a trip: commit or abort.",
      Events.merge(settled, Events.stored(Outcomes)),
      (trip, outcome, node) => `${node} has ${outcome} for ${trip}`,
    ),
    "invariants-end": Invariant.leadsTo(
      "Every prepared participant eventually commits or aborts.",
      promised,
      settled.map(({ key }, { node }) => `${key} at ${node}`),
    ),
  },
})
