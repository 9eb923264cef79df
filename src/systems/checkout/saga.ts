/**
 * The saga of an order (Garcia-Molina and Salem 1987, "Sagas"). Each step is a separate transaction with an
 * idempotency key. If a step is declined, the earlier steps are compensated. Shipping comes after payment.
 */
import * as Effect from "effect/Effect"
import { client, serve } from "#kit"
import { consume, type Delivery } from "#systems/queue"
import { lease, type Place, topic } from "./design.ts"
import { Declined, type Kind, Services, Steps } from "./protocol.ts"

const steps: readonly { readonly does: Kind; readonly undoes?: Kind }[] = [
  { does: "reserve", undoes: "release" },
  { does: "charge", undoes: "refund" },
  { does: "ship" },
  { does: "notify" },
]

export const worker = ({ nodes, parameters, design }: Place) => {
  const patient = client(Services, nodes.services[0], { timeout: 400, deadline: "1 hour" })
  const hasty = client(Services, nodes.services[0], { timeout: 400 })
  return consume(
    { brokers: nodes.broker, groups: [topic], lease, acks: true },
    Effect.fnUntraced(function* ({ message: { op, body } }: Delivery) {
      const declines = body === "charge" || body === "ship" ? body : ""
      const asked = (kind: Kind) => ({ kind, key: `${kind}/${op}`, op, declines }) as const
      yield* Effect.sleep(parameters.work)
      const undo: Kind[] = []
      for (const { does, undoes } of steps) {
        if (design.saga === "fire-and-forget") {
          yield* Effect.forkDetach(Effect.ignore(hasty.do(asked(does))))
          continue
        }
        const isDone = yield* Effect.match(patient.do(asked(does)), { onSuccess: () => true, onFailure: () => false })
        if (isDone) {
          if (undoes !== undefined) undo.unshift(undoes)
          continue
        }
        if (design.saga === "compensate") for (const kind of undo) yield* patient.do(asked(kind))
        break
      }
      return true
    }),
  )
}

/**
 * The stock, payment, shipping and notification services. A request with a known key gets the same response as the
 * first one.
 */
export const services = ({ parameters: { stock } }: Place) =>
  serve(
    Services,
    Effect.map(Steps, (done) => {
      const keys = new Map<string, Kind>()
      const statement: { readonly kind: Kind; readonly op: string }[] = []
      let reserved = 0
      const know = ({ kind, key, op }: (typeof done.restored)[number]) => {
        keys.set(key, kind)
        statement.push({ kind, op })
        if (kind === "reserve") reserved++
        if (kind === "release") reserved--
      }
      const store = (step: (typeof done.restored)[number]) => Effect.map(done.append(step), () => know(step))
      for (const step of done.restored) know(step)
      return {
        do: ({ declines, ...step }) => {
          if (step.kind === declines || keys.get(step.key) === "decline") return Effect.fail(new Declined())
          if (keys.has(step.key)) return Effect.void
          // The rejection is stored too. Otherwise a late duplicate could reserve an item after the saga has ended.
          if (step.kind === "reserve" && reserved >= stock)
            return Effect.andThen(store({ ...step, kind: "decline" }), Effect.fail(new Declined()))
          return store(step)
        },
        statement: () => Effect.succeed(statement),
      }
    }),
    { concurrency: 1 },
  )
