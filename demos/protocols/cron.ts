/** A job scheduler on three nodes. An elected leader sends each invoice when it is due, even if nodes crash. */
import { Clock, Effect, Random, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, Events, facts, Invariant, majority, record, Storage, serve } from "snowglobe"

const Job = Schema.Struct({ id: Schema.String, state: Schema.Literals(["waiting", "sent"]), due: Schema.Finite })
const Term = Schema.Struct({ term: Schema.Int, leader: Schema.String })
class Outvoted extends Schema.TaggedError<Outvoted>()("Outvoted", {}) {}

const delay = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 1_000 }))
const Cron = RpcGroup.make(Rpc.make("schedule", { payload: { delay } }))
const Scheduler = RpcGroup.make(
  Rpc.make("follow", { payload: Term.fields, error: Outvoted }),
  Rpc.make("put", { payload: Job.fields }),
  Rpc.make("jobs", { success: Schema.Array(Job) }),
)
const Mailer = RpcGroup.make(Rpc.make("send", { payload: { job: Schema.String } }))

const Led = Schema.TaggedStruct("Led", Term.fields)
const Resigned = Schema.TaggedStruct("Resigned", {})

const Jobs = Storage.table("/jobs", Job)
/** How many times each invoice was sent. */
const Sent = Storage.table("/sent", Schema.Int, Schema.String)

interface Place {
  readonly id: string
  readonly nodes: { readonly scheduler: readonly string[] }
  readonly design: { readonly election: "majority" | "silence"; readonly mark: "after" | "before" }
}

const scheduler = ({ id, nodes, design: { election, mark } }: Place) =>
  serve(
    Scheduler,
    Effect.gen(function* () {
      const jobs = yield* Jobs
      const leadership = yield* Storage.durable("/term", Term, { term: 0, leader: "" })
      const schedulers = nodes.scheduler.map((node) => client(Scheduler, node))
      const mailer = client(Mailer, "mailer")
      // Whether a leader has sent a heartbeat during the current election timeout.
      let hasLeader = false

      // Majorities overlap, so reading from one finds every job that is due, and whether it was sent.
      const work = Effect.gen(function* () {
        const now = yield* Clock.currentTimeMillis
        const known = (yield* majority(schedulers.map(({ jobs }) => jobs()))).flat()
        const sent = new Set(known.filter(({ state }) => state === "sent").map(({ id }) => id))
        const due = new Map(known.filter(({ id, due }) => due <= now && !sent.has(id)).map((job) => [job.id, job]))
        for (const job of due.values()) {
          const remember = majority(schedulers.map(({ put }) => put({ ...job, state: "sent" })))
          if (mark === "before") yield* remember
          yield* mailer.send({ job: job.id })
          if (mark === "after") yield* remember
        }
      })
      // Acts as the leader until it loses its majority or a call fails.
      const lead = Effect.fn(function* (term: number) {
        const claim = majority(schedulers.map(({ follow }) => follow({ term, leader: id })))
        const rally = election === "majority" ? claim : Effect.ignore(claim)
        yield* rally
        yield* record(Led, { term, leader: id })
        return yield* Effect.forever(Effect.andThen(work, Effect.andThen(Effect.sleep("50 millis"), rally)))
      })
      const wait = Effect.gen(function* () {
        hasLeader = false
        yield* Effect.sleep(yield* Random.nextIntBetween(300, 600))
        if (hasLeader) return
        yield* Effect.ignore(lead(leadership.value.term + 1))
        yield* record(Resigned, {})
      })
      yield* Effect.forkScoped(Effect.forever(wait))

      return {
        // One call serves as both the vote request and the heartbeat.
        follow: Effect.fn(function* (request) {
          const { term, leader } = yield* leadership.update((held) => (request.term > held.term ? request : held))
          if (term !== request.term || leader !== request.leader) return yield* new Outvoted()
          hasLeader = true
        }),
        put: (job) => Effect.asVoid(jobs.update(job.id, (known) => (known?.state === "sent" ? known : job))),
        jobs: () => Effect.sync(() => [...jobs.entries()].map(([, job]) => job)),
      }
    }),
  )

const mailer = (isIdempotent: boolean) =>
  serve(
    Mailer,
    Effect.map(Sent, (sent) => ({
      send: ({ job }) => Effect.asVoid(sent.update(job, (before = 0) => (isIdempotent ? 1 : before + 1))),
    })),
  )

export const cron = defineSystem({
  name: "cron",
  description: "Three schedulers elect a leader, which sends invoices through a mailer when they are due.",
  designs: {
    mailer: {
      description: "What does the mailer do with a duplicate request?",
      values: {
        idempotent: "The mailer remembers the invoices that it has sent, and ignores duplicates.",
        plain: { description: "The mailer sends the invoice again for a duplicate request.", breaks: ["never-twice"] },
      },
    },
    mark: {
      description: "When is an invoice marked as sent?",
      values: {
        after: "The leader marks an invoice after sending it (at-least-once).",
        before: {
          description: "The leader marks an invoice before sending it (at-most-once).",
          breaks: ["never-missed"],
        },
      },
    },
    election: {
      description: "How does a scheduler become the leader?",
      values: {
        majority: "A scheduler becomes the leader when a majority votes for it.",
        silence: {
          description: "A scheduler declares itself the leader when heartbeats stop.",
          breaks: ["one-leader"],
        },
      },
    },
  },
  nodes: {
    scheduler: { count: 3, program: scheduler },
    mailer: ({ design }) => mailer(design.mailer === "idempotent"),
  },
  quorum: "scheduler",
  calls: Cron,
  client: ({ nodes }) => {
    const schedulers = nodes.scheduler.map((node) => client(Scheduler, node, { deadline: "2 seconds" }))
    return {
      schedule: Effect.fn(function* ({ delay }, id) {
        const due = (yield* Clock.currentTimeMillis) + delay
        yield* majority(schedulers.map(({ put }) => put({ id, state: "waiting", due })))
      }),
    }
  },
  invariants: {
    "never-twice": always("No invoice is sent twice.", ({ on, check }) =>
      on(Events.stored(Sent), ({ key, value }) => check(value === 1, () => `invoice ${key} is sent ${value} times`)),
    ),
    "never-missed": Invariant.leadsTo(
      "Every invoice that was scheduled is sent.",
      Events.successes(Cron, "schedule").map(({ id }) => id),
      Events.stored(Sent).map(({ key }) => key),
    ),
    "one-leader": Invariant.agreement(
      "No term has two leaders.",
      facts(Led).map(({ term, leader }) => ({ key: term, value: leader })),
      (term, leader) => `${leader} leads in term ${term}`,
    ),
  },
  leads: facts(Led, Resigned).map((fact) => (fact._tag === "Led" ? `term ${fact.term}` : null)),
})
