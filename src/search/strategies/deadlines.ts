/**
 * Calls at a program's own deadlines: when a key expires, an idle connection closes, or any other timer fires. Most deadlines are longer
 * than a random run, and a race with one has a window of about 1 ms. Idle time is nearly free, so this strategy waits for them.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import { calmAfter, type Input, jitterFactor, type Operation, type Run, type SetDeadline } from "#simulator/run"
import { delayed } from "./open-transactions.ts"
import type { RunningStrategy } from "./running-strategy.ts"

/** The time in which deadlines can be reached, in microseconds. The strategy starts the recovery phase as soon as it has finished. */
const horizon = 12 * 3_600_000_000
/** The pause between two calls, and the longest wait for a call that may be stuck, in microseconds. */
const [gap, maxCallWait] = [1000, 2_000_000]
/** A program that polls makes waiting expensive. A run spends at most about this many events on it. */
const maxIdleEvents = 20_000
const maxDeadlines = 4

/** Gives an input the time to reach distant deadlines. */
export const withTimeForDeadlines = (input: Input): Input => ({
  ...input,
  calmAt: horizon,
  until: horizon + input.until - input.calmAt,
})

/** Makes a few calls, and then places more just before, across or just after a deadline that is pending. It repeats that for others. */
export const deadlines = (run: Run, prng: Prng, calls: readonly Operation[]): RunningStrategy => {
  const { simulation, transport } = run.world
  const { calmAt } = run.input
  const clients = run.setup.clients.map(({ id }) => id)
  /** The number of writes to connections that each operation has caused. */
  const writes = new Map<string, number>()
  /** The write to delay, and the time at which it arrives. */
  let late: { readonly operation: string; readonly nth: number; readonly until: number } | undefined
  let [delay, idleEvents] = [0, 0]

  /** Makes a call like `model` on an idle client, unless the calls are used up. Returns its id. */
  const call = (model: Operation | undefined, client: string, at: number) => {
    const { id } = calls[run.input.operations.length] ?? {}
    if (!model || !id || !run.isIdle(client)) return undefined
    run.call({ ...model, id, client, at: Math.max(run.now + 10, Math.round(at)) })
    return id
  }

  // These generators yield the time at which they continue at the latest. They also continue when a call ends.
  function* untilIdle(from = run.now) {
    while (run.now < from + maxCallWait && !clients.every((id) => run.isIdle(id))) yield from + maxCallWait
  }

  /** Waits in growing steps. Returns false as soon as the rest would take too many events. */
  function* sleepUntil(end: number) {
    for (let step = 500_000; run.now < end; step *= 2) {
      const [from, events] = [run.now, simulation.events]
      yield Math.min(end, from + step)
      const spent = simulation.events - events
      idleEvents += spent
      if (step > 1_000_000 && idleEvents + (spent * (end - run.now)) / Math.max(1, run.now - from) > maxIdleEvents)
        return false
    }
    return true
  }

  /** Makes a call, and returns how long it has taken and how many writes it has caused. */
  function* measure(model: Operation | undefined, client = model?.client ?? "") {
    const from = run.now + gap
    const id = call(model, client, from)
    yield* untilIdle()
    return { micros: Math.max(gap, run.now - from), writes: writes.get(id ?? "") ?? 1 }
  }

  function* plan() {
    const tried = new Set<string>()
    const classOf = ({ owner, millis }: SetDeadline) =>
      `${owner} ${Math.round(Math.log(millis) / Math.log(jitterFactor))}`
    for (let round = 0; round < maxDeadlines && run.input.operations.length < calls.length; round++) {
      for (let left = 1 + prng.below(3); left > 0; left--) yield* measure(prng.pick(calls), prng.pick(clients))
      const candidates = () =>
        run.supervisor?.deadlines.pending.filter(
          (each) => each.at < calmAt - 2 * maxCallWait && !tried.has(classOf(each)),
        ) ?? []
      const classes = [...Map.groupBy(candidates(), classOf)]
      if (classes.length === 0) continue
      const [name, all] = prng.pick(classes)
      // The call that has set a deadline is the most likely to depend on it. Its repetition may take another path, or renew the deadline.
      const setter = run.input.operations.find(({ id }) => id === all.at(-1)?.operation)
      const model = setter ?? { ...prng.pick(calls), client: prng.pick(clients) }
      const usual = prng.chance(3 / 4) ? yield* measure(model) : { micros: 5 * gap, writes: 4 }
      const deadline = candidates().findLast((each) => classOf(each) === name)
      tried.add(name)
      if (deadline === undefined || !(yield* sleepUntil(deadline.at - 4 * usual.micros))) continue

      const how = prng.pick(["before", "across", "across", "after"] as const)
      const offsets = {
        before: () => -prng.below(Math.ceil(1.5 * usual.micros)),
        across: () => -2 * usual.micros,
        after: () => prng.logUniform(10, 100_000),
      }
      const at = deadline.at + offsets[how]()
      const operation = call(model, model.client, at)
      if (how === "across" && operation !== undefined)
        late = { operation, nth: 1 + prng.below(usual.writes), until: deadline.at + prng.logUniform(gap, 30 * gap) }
      // An earlier call may renew the deadline, so the other clients do not always join in.
      for (const client of prng.chance(0.5) ? clients : [])
        call(
          prng.chance(0.5) ? model : prng.pick(calls),
          client,
          how === "across" ? deadline.at + prng.below(gap) : at + prng.below(gap),
        )
      yield* untilIdle(Math.max(at, deadline.at))
      // The damage may show only in the next call.
      yield* sleepUntil(deadline.at)
      yield* measure(model)
    }
    run.startRecoveryAt(calmAfter(run.input.faults, run.now + gap))
  }

  const steps = plan()
  let wakesAt = run.now + 1
  return {
    wakesAt: () => wakesAt,
    isTrigger: ({ kind, value }) => {
      delay = 0
      if (kind !== Kind.send || (value as TcpSegment | null)?._tag !== "~bytes") return kind === Kind.return
      const { operation } = transport
      const nth = (writes.get(operation) ?? 0) + 1
      writes.set(operation, nth)
      if (late?.operation === operation && late.nth === nth) delay = Math.max(0, late.until - run.now)
      return false
    },
    onSend: (message) => delayed(run, message, delay),
    nextFaults: () => {
      wakesAt = steps.next().value ?? run.input.calmAt
      return []
    },
  }
}
