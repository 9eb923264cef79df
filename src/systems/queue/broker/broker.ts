/**
 * A broker: a queue on a replicated log. The one that leads hands out messages, keeps the leases in its memory, and writes down what
 * becomes of them.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { recorder } from "#kit"
import { type Commands, type Place, replicated, type Service } from "#systems/replication"
import { Broker, type Delivery, Full } from "../protocol.ts"
import type { Group } from "./group.ts"
import { BrokerState, type Command, type Settings } from "./state.ts"

/** Milliseconds. */
export const timing = {
  /** A worker is kept waiting for a message, and a producer for room. */
  hold: 500,
  room: 300,
  /** A message waits so long after its first failure, and never longer than this. */
  backoff: 50,
  longestBackoff: 2000,
  /** Between two looks at what has run out or come due. */
  tick: 20,
}

export interface BrokerSettings extends Settings {
  /** Milliseconds a message stays invisible once it is handed out. */
  readonly lease: number
}

/** A worker that waits for a message. */
interface Waiter {
  readonly groups: readonly string[]
  readonly resume: (answer: Effect.Effect<Delivery | null>) => void
}

/** When a message is tried again that has failed so often. */
const backoff = (attempt: number, isFixed: boolean): Effect.Effect<number> => {
  if (isFixed) return Effect.succeed(timing.backoff)
  const whole = Math.min(timing.backoff * 2 ** (attempt - 1), timing.longestBackoff)
  return Effect.map(Random.nextIntBetween(0, Math.floor(whole / 2)), (jitter) => whole - jitter)
}

export const broker = (place: Omit<Place, "ack">, settings: BrokerSettings) =>
  Effect.gen(function* () {
    const record = yield* recorder
    const clock = yield* Clock.Clock
    const now = () => clock.currentTimeMillisUnsafe()
    const { design, lease } = settings

    const serviceOn = (log: Commands<Command>): Service<RpcGroup.Rpcs<typeof Broker>, Command> => {
      const state = new BrokerState(settings, record)
      /** Workers that wait, the one that has waited longest first. */
      const waiting = new Map<string, Waiter>()
      /** The epoch in which the leases were given. */
      let epoch = 0
      /** Open while something can run out or come due. */
      const ticking = Latch.makeUnsafe(false)

      /** Leases of an earlier epoch are void: who knows what has happened since. */
      const begin = () => {
        if (epoch === log.epoch()) return
        epoch = log.epoch()
        for (const group of state.groups.values()) group.releaseAll()
        ticking.openUnsafe()
      }
      const take = (worker: string, groups: readonly string[]): Delivery | undefined => {
        begin()
        for (const name of groups) {
          const group = state.groups.get(name)
          const id = group?.lease(worker, now() + lease)
          const message = id === undefined ? undefined : state.messages.get(id)
          if (message === undefined) continue
          ticking.openUnsafe()
          return { group: name, attempt: (group?.open.get(message.id)?.tries ?? 0) + 1, message }
        }
        return undefined
      }
      const ack = (group: string, id: string) =>
        Effect.asVoid(log.write(`${group}/${id} done`, { _tag: "ack", group, id }))
      /** Some designs call a message done as soon as somebody has it. */
      const handOut = (delivery: Delivery) =>
        design.settle === "after-effect"
          ? Effect.succeed(delivery)
          : Effect.as(ack(delivery.group, delivery.message.id), delivery)

      /** Gives what is ready to those who have waited longest. */
      const serveWaiting = () => {
        for (const [worker, { groups, resume }] of waiting) {
          if (!groups.some((group) => state.groups.get(group)?.hasReady)) continue
          waiting.delete(worker)
          // A new leader may be in the middle of its log, where a message has not failed yet that it knows to have.
          const taken = Effect.flatMap(log.shown, (leads) => {
            const delivery = leads ? take(worker, groups) : undefined
            return delivery === undefined ? Effect.succeed(null) : handOut(delivery)
          })
          resume(Effect.orElseSucceed(taken, () => null))
        }
      }
      /** Writes down that a try has failed. A try fails once, whoever says so first. */
      const fail = (group: string, id: string, attempt: number, ranOut: boolean) =>
        Effect.flatMap(backoff(attempt, design.backoff === "fixed"), (pause) => {
          const due = now() + pause
          return Effect.asVoid(
            log.write(`${group}/${id} failed ${attempt}`, { _tag: "nack", group, id, attempt, due, ranOut }),
          )
        })
      /** Ends the leases of a group that have run out. */
      const expire = ({ name, leases, open }: Group) => {
        const over = [...leases].filter(([, { until, isEnding }]) => until <= now() && !isEnding)
        return Effect.forEach(
          design.release === "never" ? [] : over,
          ([id, ending]) => {
            ending.isEnding = true
            return Effect.forkDetach(Effect.ignore(fail(name, id, (open.get(id)?.tries ?? 0) + 1, true)))
          },
          { discard: true },
        )
      }
      const look = Effect.suspend(() => {
        const groups = [...state.groups.values()]
        if (!log.leads() || !groups.some((group) => group.isWaiting)) return Effect.sync(() => ticking.closeUnsafe())
        begin()
        if (groups.filter((group) => group.ripen(now())).length > 0) serveWaiting()
        return Effect.forEach(groups, expire, { discard: true })
      })
      const room = Effect.sleep(timing.tick).pipe(
        Effect.repeat({ while: () => state.isFull, times: timing.room / timing.tick }),
      )

      return {
        apply: (command, request) => {
          state.apply(command, request)
          if (!log.leads()) return
          ticking.openUnsafe()
          serveWaiting()
        },
        reset: () => state.reset(),
        works: Effect.forever(ticking.await.pipe(Effect.andThen(Effect.sleep(timing.tick)), Effect.andThen(look))),
        handlers: {
          enqueue: Effect.fnUntraced(function* ({ message, delay, request }) {
            if (design.full === "block" && state.isFull) yield* room
            const at = now()
            const { epoch, lsn } = yield* log.write(request, { _tag: "publish", message, due: at + delay, at })
            const dropped = state.verdicts.get(request)
            return dropped === undefined ? yield* new Full() : { dropped, request, wrote: { epoch, lsn } }
          }),
          receive: ({ groups }, { from }) => {
            waiting.get(from)?.resume(Effect.succeed(null))
            waiting.delete(from)
            const delivery = take(from, groups)
            if (delivery !== undefined) return handOut(delivery)
            const coming = Effect.callback<Delivery | null>((resume) => {
              const waiter: Waiter = { groups, resume }
              waiting.set(from, waiter)
              return Effect.sync(() => void (waiting.get(from) === waiter && waiting.delete(from)))
            })
            return Effect.map(Effect.timeoutOption(coming, timing.hold), Option.getOrNull)
          },
          extend: ({ group, id }, { from }) =>
            Effect.sync(() => {
              const held = state.groups.get(group)?.leases.get(id)
              if (held?.worker === from) held.until = now() + lease
            }),
          ack: ({ group, id }) => ack(group, id),
          nack: ({ group, id, attempt }) => fail(group, id, attempt, false),
        },
      }
    }
    const ack = design.durability
    return yield* replicated({ ...place, ack }, Broker, serviceOn)
  })
