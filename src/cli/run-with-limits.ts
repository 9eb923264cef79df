/**
 * Plays one run for whoever waits at a terminal. After a second they see how far it is; a signal ends it with what it has; and one that goes
 * on for too long is stopped before it takes the whole machine.
 */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { formatTime, type Input, processorMillis, type Run, type RunResult, runInSteps, type Scenario } from "#run"
import { clock, terminalLine } from "./output/progress.ts"
import { inCallback, interrupted } from "./process/events.ts"
import { heapUsed } from "./process/heap.ts"
import { accept, note, parseSize, parseSpan, parseWhole } from "./usage.ts"

const usualEvents = 1_500_000
const mostEvents = 1_000_000_000
const usualMemory = 200e6
/**
 * Of the processor, in microseconds, for what somebody else may have made. What is played is the same everywhere, but how long that takes
 * is not: so nothing else is stopped by it, unless somebody wants that.
 */
export const recordedTime = 5_000_000
/** It lets go after so many events: mostly they take a millisecond, and where thousands of requests are one of them, a second. */
const stepEvents = 250
/** How long nobody needs to be told how far it is, in real milliseconds. */
const patience = 1000

interface Limits {
  readonly maxEvents: Option.Option<string>
  readonly maxMemory: Option.Option<string>
  readonly maxTime: Option.Option<string>
}

const at = ({ now, input }: Run): string => `${clock(now / 1000)} of ${clock(input.until / 1000)}`

const howFar = (run: Run): string => {
  const percent = Math.floor((100 * run.now) / run.input.until)
  return `${percent} % · ${at(run)} · ${run.world.simulation.events} events · Ctrl-C stops`
}

export const play = Effect.fnUntraced(function* (
  scenario: Scenario,
  input: Input,
  limits: Limits,
  usualTime = Number.POSITIVE_INFINITY,
) {
  const { maxEvents, maxMemory, maxTime } = limits
  const events = Option.isNone(maxEvents)
    ? usualEvents
    : yield* accept(parseWhole("max-events", maxEvents.value, 1, mostEvents))
  const memory = Option.isNone(maxMemory) ? usualMemory : yield* accept(parseSize("max-memory", maxMemory.value))
  const time = Option.isNone(maxTime) ? usualTime : yield* accept(parseSpan("max-time", maxTime.value, 1))
  const startedAt = performance.now()
  const end = processorMillis() + time / 1000
  // Collecting takes longer than most runs, so only who names a limit has it kept exactly.
  const before = heapUsed(Option.isNone(maxMemory) ? Number.POSITIVE_INFINITY : 0)
  const line = terminalLine()
  /** Why it was stopped, and what to do about it. */
  let why: string | undefined
  let isInterrupted = false

  const steps = runInSteps(scenario, input, { budget: mostEvents }, stepEvents)
  /** Plays on until it is over, or somebody wants to know how far it is. */
  const goOn = (): RunResult | undefined => {
    for (;;) {
      const next = steps.next()
      if (next.done === true) return next.value
      const run = next.value
      const stop = (reason: string) => {
        why = `stopped at ${at(run)}${reason}`
        run.stop()
      }
      if (isInterrupted) stop("")
      else if (run.world.simulation.events >= events) stop(` after ${events} events; raise the limit with --max-events`)
      else if (heapUsed(before + memory) > before + memory)
        stop(`: the run needs more than ${memory / 1e6} MB; raise the limit with --max-memory`)
      else if (processorMillis() > end)
        stop(`: the run needs more than ${formatTime(time)} of CPU time; raise the limit with --max-time`)
      if (performance.now() - startedAt < patience) continue
      line?.write(howFar(run))
      return undefined
    }
  }
  const whole: Effect.Effect<RunResult> = Effect.andThen(
    inCallback,
    Effect.suspend(() => {
      const result = goOn()
      return result === undefined ? whole : Effect.succeed(result)
    }),
  )
  const signal = Effect.andThen(
    interrupted,
    Effect.sync(() => {
      isInterrupted = true
    }),
  )
  const result = yield* Effect.raceFirst(whole, Effect.andThen(signal, Effect.never)).pipe(
    Effect.ensuring(Effect.sync(() => line?.wipe())),
  )
  if (why !== undefined) yield* note(why)
  return result
})
