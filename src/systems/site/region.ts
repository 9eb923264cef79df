/** A region, with its network link, servers, databases and disks; and the external email provider. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Random from "effect/Random"
import { client, hold, monotonicClock, record, serve, stations, work } from "#kit"
import { openOrders } from "#systems/web"
import { Processor } from "#world"
import { hourMillis } from "./growth.ts"
import { type Design, pageTime, planOf } from "./plan.ts"
import { Lost, Mail, Region, Worked } from "./protocol.ts"
import { slow, times, workOf } from "./work.ts"

/** How long a request waits for a server process before it times out, in milliseconds. */
const patience = 2 * slow
const lines = 10
/** The interval at which a region records its losses and polls the email provider's speed, in milliseconds. */
const beat = 250

export const region = (name: string, design: Design, others: readonly string[]) =>
  serve(
    Region,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const { speed } = yield* Processor
      const { cores, copies, shards } = planOf(design)
      const company = client(Mail, "mail")
      const partners = others.map((other) => client(Region, other))

      let mailSpeed = 1
      let [looked, held, copied] = [now(), Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY]
      /** Returns the CPU speed, and records until when a fault or its backlog has delayed requests. */
      const watched = () => {
        const [at, fast] = [now(), speed()]
        const isHeld = fast < 1 || at - looked > beat
        if (isHeld || (held >= looked && Object.values(open).some(({ waiting }) => waiting > 0)))
          held = Math.max(held, at)
        looked = at
        return fast
      }
      const open = yield* stations({
        line: { workers: lines, speed: watched },
        processes: { workers: 4 * cores, patience },
        cores: { workers: cores },
        database: { workers: cores * copies * shards },
        disk: { workers: shards },
        mail: { workers: lines, speed: () => mailSpeed },
      })
      const working = workOf({ design, seed: yield* Random.nextInt, stations: open, heldUntil: () => held })

      const beats = Effect.gen(function* () {
        for (let nth = 1; nth <= hourMillis / beat; nth++) {
          yield* Effect.sleep(beat)
          for (const lost of working.takeLost()) yield* record(Lost, lost)
        }
        const hour = working.endHour()
        if (hour !== undefined) yield* record(Worked, hour)
      })
      const hear = Effect.gen(function* () {
        yield* Effect.sleep(beat)
        mailSpeed = yield* Effect.orElseSucceed(company.speed({ mails: open.mail.busy }), () => 0)
      })
      yield* Effect.forkScoped(Effect.forever(beats))
      yield* Effect.forkScoped(Effect.forever(hear))
      // Only recorded orders are stored, so the region does not wait for its disk before it serves the crowds.
      const orders = yield* Effect.forkScoped(openOrders(name))

      return {
        connect: () => Effect.void,
        serve: Effect.fnUntraced(function* (crowd) {
          working.serve(crowd, now())
          if (crowd.orders > 0) for (const other of partners) yield* Effect.ignore(other.copy({ orders: crowd.orders }))
        }),
        copy: ({ orders }) =>
          Effect.sync(() => {
            const at = now()
            // Batches that arrive in a burst were delayed by a fault, and keep the disks busy for a while.
            if (at - copied < beat / 2) held = Math.max(held, at) + (orders * times.commit) / shards
            copied = at
            working.copy(orders, at)
          }),
        buy: Effect.fnUntraced(function* (_, { id }) {
          yield* hold(open.processes, Effect.andThen(work(open.cores, pageTime), work(open.disk, times.commit)))
          const insert = yield* Fiber.join(orders)
          return yield* insert(id)
        }),
      }
    }),
  )

/** The email provider. All regions share its fixed number of connections. */
export const mailCompany = serve(
  Mail,
  Effect.gen(function* () {
    const processor = yield* Processor
    const sending = new Map<string, number>()
    return {
      speed: ({ mails }, { from }) =>
        Effect.sync(() => {
          sending.set(from, mails)
          const all = [...sending.values()].reduce((sum, each) => sum + each, 0)
          return processor.speed() * Math.min(1, lines / Math.max(1, all))
        }),
    }
  }),
)
