/**
 * Responses that arrive after their caller has given up. The caller's clean-up may time out too, and leave a connection in a pool with an
 * open transaction or an unread response. Only the next calls on that connection show the damage.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { TcpSegment } from "#simulator/kit"
import { calmAfter, type Input, type Operation, type Run } from "#simulator/run"
import { heal, type RunningStrategy } from "./running-strategy.ts"
import { isTcpResponse } from "./trace-analysis.ts"

/** A caller that ends its call sooner than this after a response was held was not waiting for that response, in microseconds. */
const minWait = 50_000
/** The calls that follow each held response, and the longest time between two calls in microseconds. */
const [followUps, maxGap] = [4, 200_000]
/** How much longer some runs can hold a response, which outlasts the usual timeouts of up to 30 s. */
const extraMicros = 32_000_000

/** Gives 1 in 3 inputs more time for faults. The strategy ends that time early if it does not need it. */
export const withTimeToWait = (input: Input, prng: Prng): Input =>
  prng.chance(1 / 3) ? { ...input, calmAt: input.calmAt + extraMicros, until: input.until + extraMicros } : input

/** Makes one call at a time. It holds a response until a call ends or its receiver closes a connection, and then makes more calls. */
export const timeouts = (run: Run, prng: Prng, calls: readonly Operation[]): RunningStrategy => {
  const { calmAt } = run.input
  const pending = [...calls]
  const [chance, gap] = [prng.pick([0.1, 0.25, 0.5]), prng.logUniform(maxGap / 4, maxGap)]
  // If the next call comes first, it may receive the held response.
  const callsFirst = prng.chance(1 / 3)
  /** The steps that are left, and those that must pass before the next response is held. */
  let [steps, calmSteps] = [prng.pick([12, 24]), prng.below(3)]
  let held:
    | { id: string; caller: number; server: number; at: number; state: "waits" | "gave up" | "called" }
    | undefined
  let isChosen = false
  let wakesAt = run.now + 1000

  const call = () => {
    const client = pending[0] && prng.shuffle(run.setup.clients).find(({ id }) => run.isIdle(id))
    if (client !== undefined) run.call({ ...(pending.shift() as Operation), client: client.id, at: run.now + 10 })
  }
  const endOfHold = () => {
    const { at = 0, for: lasts = 0 } = run.input.faults.find(({ id }) => id === held?.id) ?? {}
    return at + lasts
  }

  return {
    wakesAt: () => wakesAt,
    isTrigger: ({ kind, node, peer, value, at }) => {
      const tag = kind === Kind.send && (value as TcpSegment | null)?._tag
      const isResponse = kind === Kind.send && isTcpResponse(value) && node !== peer
      isChosen =
        isResponse && !held && calmSteps <= 0 && steps > 0 && at < calmAt - 2 * followUps * gap && prng.chance(chance)
      if (isChosen) held = { id: `h${run.input.faults.length}`, caller: peer, server: node, at, state: "waits" }
      if (held?.state !== "waits" || at < held.at + minWait) return false
      const closes = (tag === "~end" || tag === "~reset") && node === held.caller && peer === held.server
      if (kind === Kind.return || closes) held.state = "gave up"
      return held.state === "gave up"
    },
    onSend: ({ from, to }) =>
      isChosen && held
        ? { id: held.id, kind: "clog", target: `${from}->${to}`, for: calmAt - followUps * gap - run.now }
        : undefined,
    nextFaults: () => {
      wakesAt = run.now + gap
      if (held === undefined) {
        const isOver = steps-- <= 0 && calmSteps <= 0
        calmSteps--
        if (isOver) run.startRecoveryAt(Math.min(calmAt, calmAfter(run.input.faults, wakesAt)))
        else call()
        if (isOver) wakesAt = calmAt
      } else if (held.state === "waits" && run.now < endOfHold()) wakesAt = endOfHold()
      else if (callsFirst && held.state === "gave up") {
        held.state = "called"
        call()
        wakesAt = run.now + prng.logUniform(2000, minWait)
      } else {
        heal(run, held.id)
        wakesAt = Math.max(run.now, endOfHold()) + prng.logUniform(1000, gap)
        held = undefined
        calmSteps = followUps
      }
      return []
    },
  }
}
