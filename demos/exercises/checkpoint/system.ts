/** The system that checks a projection: one node stores an event log, and a projector polls it for new events. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import {
  always,
  client,
  defineScenario,
  defineSystem,
  Events,
  eventually,
  facts,
  record,
  Storage,
  serve,
  View,
} from "snowglobe"
import { defineExercise } from "snowglobe/exercises"
import { openStore, transactionLabel, writes } from "../store.ts"
import type { Disk, Projection } from "./exercise.ts"

type StartProjection = (disk: Disk) => Projection

const maxReplay = 5
const minWriteDistance = 3

const order = { product: Schema.Literals(["tea", "jam"]), quantity: Schema.Literals([1, 2, 3]) }
const Sale = Schema.Struct({ position: Schema.Int, ...order })
const Sales = Schema.Array(Sale)
const Shop = RpcGroup.make(Rpc.make("sell", { payload: order }))
const Log = Shop.add(Rpc.make("read", { payload: { after: Schema.Int }, success: Sales }))

const Stored = Storage.journal("/event", Sale)
const progress = { position: Schema.Int, totals: Schema.String }
const Resumed = Schema.TaggedStruct("Resumed", progress)
const Applied = Schema.TaggedStruct("Applied", { ...progress, hasWritten: Schema.Boolean })

/** It also shows a product that was never sold, and quotes a total that is text, so that neither equals the right totals. */
const show = (totals: Readonly<Record<string, number>>) =>
  [...new Set([...order.product.literals, ...Object.keys(totals).filter((product) => totals[product] !== 0)])]
    .map((product) => [product, totals[product] ?? 0] as const)
    .map(([product, total]) => `${product} ${typeof total === "string" ? JSON.stringify(total) : total}`)
    .join(", ")

const log = serve(
  Log,
  Effect.map(Stored, (journal) => {
    const sales = [...journal.restored]
    return {
      sell: Effect.fn(function* (order) {
        const sale = { ...order, position: sales.length + 1 }
        yield* journal.append(sale)
        sales.push(sale)
      }),
      read: ({ after }) => Effect.sync(() => sales.slice(after)),
    }
  }),
  { concurrency: 1 },
)

const projector = (startProjection: StartProjection) =>
  Effect.gen(function* () {
    const store = yield* openStore
    const { read } = client(Log, "log")
    const projection = startProjection({ read: store.read, write: (file, value) => store.write({ [file]: value }) })
    const totals = () => show(projection.totals())
    let position = projection.resumeAfter
    if (!Number.isInteger(position) || position < 0) throw new Error(`resumeAfter is ${position}, not a position or 0`)
    yield* store.flush
    yield* record(Resumed, { position, totals: totals() })
    const poll = Effect.gen(function* () {
      for (const sale of yield* read({ after: position })) {
        projection.apply({ ...sale })
        position = sale.position
        const applied = { position, totals: totals(), hasWritten: store.hasQueued() }
        yield* store.flush
        yield* record(Applied, applied)
      }
    })
    return yield* Effect.forever(Effect.andThen(Effect.ignore(poll), Effect.sleep("100 millis")))
  })

const totalsMatch = always("The totals are those of the log up to the projection's position.", ({ on, check }) => {
  const sales: (typeof Sale.Type)[] = []
  on(Events.stored(Stored), ({ value }) => {
    sales[value.position - 1] = value
  })
  const steps: [Events.EventOrigin, string][] = []
  on(writes, (write, at) => steps.push([at, `the projection ${write}`]))
  on(facts(Resumed, Applied), ({ _tag, position, totals }, at) => {
    const sums: Record<string, number> = {}
    for (const { product, quantity } of sales.slice(0, position)) sums[product] = (sums[product] ?? 0) + quantity
    const expected = show(sums)
    const step = `the projection ${_tag === "Resumed" ? "resumes after" : "applies"} position ${position}`
    check(position <= sales.length, () => `${step}, but the log ends at position ${sales.length}`)
    check(totals === expected, () => ({
      because: `at position ${position}, the totals should be ${expected}, but the projection has ${totals}`,
      steps: [...steps.slice(-2), [at, `${step}, and has ${totals}`]],
      reason: "the totals are wrong",
    }))
  })
})

const shortReplay = always(`After a restart, the projection repeats at most ${maxReplay} events`, ({ on, check }) => {
  let reached = 0
  on(facts(Resumed, Applied), ({ _tag, position }) => {
    if (_tag === "Applied") reached = Math.max(reached, position)
    else if (reached > 0) {
      check(
        reached - position <= maxReplay,
        () => `the projection had applied ${reached} events, but resumed after position ${position}`,
      )
    }
  })
})

const fewWrites = always(
  `Of any ${minWriteDistance} consecutive calls of apply, at most 1 writes to disk`,
  ({ on, check }) => {
    let last = Number.NEGATIVE_INFINITY
    on(facts(Resumed, Applied), (fact) => {
      if (fact._tag === "Resumed") last = Number.NEGATIVE_INFINITY
      else if (fact.hasWritten) {
        check(
          fact.position - last >= minWriteDistance,
          () => `the projection wrote to disk for event ${last}, and again for event ${fact.position}`,
        )
        last = fact.position
      }
    })
  },
)

const catchesUp = eventually("The projection reaches the end of the log.", Events.stored(Stored), ({ on }) => {
  let end = 0
  let reached: number | undefined
  on(Events.stored(Stored), ({ key }) => {
    end = Math.max(end, key)
  })
  on(
    Events.exits.filter((_, { node }) => node === "projector"),
    () => {
      reached = undefined
    },
  )
  on(facts(Resumed, Applied), ({ position }) => {
    reached = position
  })
  return () => (reached === end ? undefined : `the projection has not reached event ${end}`)
})

/** Returns the scenario `checkpoint/storm`, in which the projector uses `startProjection`. */
export const check = defineExercise((startProjection: StartProjection) => {
  const system = defineSystem({
    name: "checkpoint",
    description: "A projection sums the events of a log, and resumes from a checkpoint after a crash.",
    nodes: { log, projector: projector(startProjection) },
    clients: 1,
    calls: Shop,
    client: client(Shop, "log"),
    invariants: {
      "totals-match": totalsMatch,
      "short-replay": shortReplay,
      "few-writes": fewWrites,
      "catches-up": catchesUp,
    },
    labels: [
      View.labels(Log, {
        sell: ({ product, quantity }) => `sell ${quantity} ${product}`,
        read: ({ after }) => `read after ${after}`,
      }),
      View.labelFor(Sale, ({ product, quantity }) => `${quantity} ${product}`),
      View.labelFor(Sales, (sales) => (sales.length === 0 ? "no events" : `events up to ${sales.at(-1)?.position}`)),
      View.labelFor(Resumed, ({ position, totals }) => `resumes after ${position}: ${totals}`),
      View.labelFor(Applied, ({ position, totals }) => `applied ${position}: ${totals}`),
      transactionLabel,
    ],
  })
  return defineScenario({
    system,
    storm: { millis: 1000, operations: 30 },
    // Few random runs crash the projector late in a long log, so the first run does.
    script: {
      calls: Array.from({ length: 20 }, (_, index) => ({
        at: 30 * index,
        client: 1,
        call: { _tag: "sell", product: "tea", quantity: 1 } as const,
      })),
      faults: "crash:projector@500+100",
      calmAt: 1000,
      until: 10_000,
    },
  })
})
