/**
 * Checks an answer in a worker process of its own, within limits on time and memory. Only a message on the worker's private channel is
 * a verdict. A process that ends without one has not passed, whatever it has printed and whatever its exit code is.
 */

import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type * as Option from "effect/Option"
import { assert } from "#simulator/kit"
import { escapeControls } from "#simulator/text"
import * as flags from "../flags.ts"
import { seedOf } from "../input.ts"
import { parseInteger, parseRealTime, parseSize } from "../parsers.ts"
import type { WorkerLimits } from "../pool/limits.ts"
import { StartWorker } from "../pool/pool.ts"
import type { Listener, WorkerLoss } from "../pool/worker-process.ts"
import { acceptOr, refuse } from "../usage.ts"
import type { AnswerRequest } from "./answer-request.ts"
import type { PartOutcome } from "./outcome.ts"

/** The flags that `check` and `grade` share. */
export const checkingFlags = {
  seed: flags.seed,
  runs: flags.text(
    "runs",
    "N",
    "Check each answer in N runs (default: 1000 for an algorithm, 100 for most invariants, and in a lab its own number)",
  ),
  watchdog: flags.text("watchdog", "TIME", "End a check if one run takes more CPU time than this (default 30s)"),
  time: flags.text("time", "TIME", "End a check that takes more CPU time than this in all (default 600s)"),
  maxMemory: flags.text("max-memory", "SIZE", "End a check whose process needs more memory than this (default 1GB)"),
}

/** A worker needs about 300 MB before it runs an answer. */
const minMemory = 400e6

/** Parses those flags. The times are in microseconds of CPU time, and the memory is in bytes. */
export const checkingOptionsOf = Effect.fnUntraced(function* (
  typed: Readonly<Record<keyof typeof checkingFlags, Option.Option<string>>>,
) {
  const memory = yield* acceptOr(typed.maxMemory, 1e9, (text) => parseSize("max-memory", text))
  if (memory < minMemory) return yield* refuse(`--max-memory must be at least ${minMemory / 1e6}MB`)
  return {
    seed: yield* seedOf(typed.seed),
    runs: yield* acceptOr(typed.runs, undefined, (text) => parseInteger("runs", text, 1, 100_000)),
    watchdog: yield* acceptOr(typed.watchdog, 30e6, (text) => parseRealTime("watchdog", text, 100_000)),
    time: yield* acceptOr(typed.time, 600e6, (text) => parseRealTime("time", text, 100_000)),
    memory,
  }
})

export type CheckingOptions = Effect.Success<ReturnType<typeof checkingOptionsOf>>

/** A check that the machine has spoiled gets this many attempts, with a pause between them. */
const maxAttempts = 3
const betweenAttempts = "1 second"

/** Checks an answer in one worker. Fails if that ends without a verdict. */
const attempt = (answer: AnswerRequest, limits: WorkerLimits, onRun?: (run: number) => void) =>
  StartWorker.use((startWorker) => {
    const ended = Deferred.makeUnsafe<PartOutcome, WorkerLoss>()
    const listener: Listener = {
      onMessage: (_, message) => {
        if (message._tag === "checkedAnswer") Deferred.doneUnsafe(ended, Effect.succeed(message.outcome))
        else if (message._tag === "alive") onRun?.(message.run)
      },
      // The first heartbeat precedes the answer's code.
      onLost: ({ run }, loss) =>
        Deferred.doneUnsafe(ended, Effect.fail(run === undefined ? { ...loss, cause: "outside" } : loss)),
    }
    const start = Effect.try({
      try: () => startWorker({ load: [answer.file], answer }, limits, listener),
      catch: (error): WorkerLoss => ({ cause: "outside", why: `it cannot start: ${(error as Error).message}` }),
    })
    return Effect.acquireUseRelease(
      start,
      (worker) => {
        worker.send({ _tag: "checkAnswer" })
        return Deferred.await(ended)
      },
      (worker) => Effect.sync(() => worker.kill()),
    )
  })

/** A crash counts against an answer only if every attempt ends in one. */
const outcomeOfLosses = (losses: readonly WorkerLoss[]): PartOutcome => {
  const loss =
    losses.find(({ cause }) => cause === "code") ?? losses.findLast(({ cause }) => cause === "outside") ?? losses[0]
  assert(loss !== undefined, "a check has at least one attempt")
  const why = escapeControls(loss.why)
  return loss.cause === "outside"
    ? {
        status: "not graded",
        feedback: [`this machine could not finish the check in ${losses.length} attempts: ${why}`],
      }
    : { status: "does not end", feedback: [`the check ended without a verdict: ${why}`] }
}

/** Checks the answer that `answer.file` exports. `onRun` receives the number of runs so far. */
export const checkInProcess = Effect.fnUntraced(function* (
  answer: Omit<AnswerRequest, "seed" | "runs" | "memory">,
  { seed, runs, watchdog, time, memory }: CheckingOptions,
  onRun?: (run: number) => void,
): Effect.fn.Return<PartOutcome> {
  const limits = { watchdogMillis: watchdog / 1000, timeMillis: time / 1000, memory }
  const losses: WorkerLoss[] = []
  for (;;) {
    const result = yield* Effect.result(attempt({ ...answer, seed, runs, memory }, limits, onRun))
    if (result._tag === "Success") return result.success
    losses.push(result.failure)
    if (result.failure.cause === "code" || losses.length === maxAttempts) return outcomeOfLosses(losses)
    yield* Effect.sleep(betweenAttempts)
  }
})
