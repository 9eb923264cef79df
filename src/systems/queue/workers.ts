/** Who works on messages, and the database that their effects go to. */
import * as Effect from "effect/Effect"
import { client, serve } from "#kit"
import { consume } from "./consumer.ts"
import { groupsOf, type QueuePlace } from "./design.ts"
import { Database, type Delivery, Effects, poisonBody } from "./protocol.ts"

/** A worker of a service: services take turns. */
export const worker = ({ index, nodes, parameters, design }: QueuePlace) => {
  const { lease, work } = parameters
  const services = groupsOf(parameters)
  const service = services[index % services.length] ?? ""
  const database = client(Database, nodes.database[0], { timeout: 400, deadline: "1 hour" })
  /** All that a design has that remembers in memory. */
  const seen = new Set<string>()
  const groups = design.fanout === "one-queue" ? services.slice(0, 1) : [service]
  return consume(
    { brokers: nodes.broker, groups, lease, acks: design.settle === "after-effect" },
    Effect.fnUntraced(function* ({ message: { id, op, body } }: Delivery) {
      yield* Effect.sleep(work)
      if (body === poisonBody) return false
      if (design.dedupe === "memory" && seen.has(id)) return true
      const once = design.dedupe === "with-effect"
      yield* database.write({ key: `${service}/${id}`, op, group: service, body, once })
      seen.add(id)
      return true
    }),
  )
}

/** A key that is written with an effect, in the same record, makes it happen once, whoever asks for it how often. */
export const database = serve(
  Database,
  Effect.map(Effects, (effects) => {
    const keys = new Set(effects.restored.map(({ key }) => key))
    return {
      write: ({ once, ...effect }) =>
        once && keys.has(effect.key)
          ? Effect.void
          : Effect.map(effects.append(effect), () => void keys.add(effect.key)),
    }
  }),
  { concurrency: 1 },
)
