/**
 * The pool of worker processes, and its three uses: shaking a scenario, checking the rows of a matrix, and repeating a counterexample in a
 * fresh process. A run cannot be interrupted, but a process can be killed, so a watchdog kills any worker that stops making progress.
 */

import { closeSync } from "node:fs"
import { availableParallelism } from "node:os"
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import {
  type BatchAggregator,
  type BatchTally,
  lostRun,
  type MatrixRowResult,
  nameOfRun,
  recoversLater,
  runOfBatch,
  type ShakeResult,
  toShakeResult,
  toShrink,
  type ViolationFinding,
  type ViolationFound,
  violatingInput,
  type Wait,
} from "#search"
import type { Input, Scenario } from "#simulator/run"
import { clamp } from "#simulator/util"
import { awaitSignal } from "../process/events.ts"
import type { Source } from "../sources.ts"
import type { WorkerLimits } from "./limits.ts"
import { openSharedFile } from "./shared-file.ts"
import {
  type BatchRequest,
  type FromWorker,
  type Listener,
  type SearchEvent,
  type Task,
  type Worker,
  type WorkerEvent,
  WorkerProcess,
  type WorkerSetup,
} from "./worker-process.ts"

/** Decides which tasks a pool runs, and collects their results. */
interface Scheduler {
  /** Returns the next task for an idle worker, if there is one now. `workers` is the size of the pool. */
  next(workers: number): Task | undefined
  onMessage(task: Task, message: FromWorker): void
  /** Called when a worker dies or times out in `run` of its task. The pool replaces the worker. */
  onLost?(task: Task, run: number, why: string, input?: Input): void
  /** Called when `next` has no task. If it returns true, the pool calls `next` again for each idle worker. */
  startNextPhase?(running: readonly Task[]): boolean
  /** Whether the pool must wait for a running task before it ends. Default: true. */
  isNeeded?(task: Task): boolean
  /** Whether a pool of this size should grow. The pool checks this after `growAfterMillis`. */
  needsWorker?(workers: number): boolean
}

interface PoolOptions {
  readonly setup: WorkerSetup
  readonly initialWorkers: number
  /** The CPU time that a worker may use between two heartbeats, in milliseconds. */
  readonly watchdogMillis: number
}

/** A worker takes about this long to start, in real milliseconds, so a shorter search gains nothing from more workers. */
const growAfterMillis = 1000

/** Starts a worker. Tests replace it to run tasks in their own process. */
export const StartWorker = Context.Reference("snowglobe/StartWorker", {
  defaultValue:
    () =>
    (setup: WorkerSetup, limits: WorkerLimits, listener: Listener): Worker =>
      new WorkerProcess(setup, limits, listener),
})

/** Runs the scheduler's tasks until none is left. Dies if a worker is lost before its first run, or while it is idle. */
const runPool = (scheduler: Scheduler, { setup, initialWorkers, watchdogMillis }: PoolOptions): Effect.Effect<void> =>
  StartWorker.use((startWorker) => {
    const limits = { watchdogMillis }
    const workers = new Set<Worker>()
    let growing: NodeJS.Timeout | undefined
    const remove = (worker: Worker): void => {
      worker.kill()
      workers.delete(worker)
    }
    const stop = (): void => {
      clearTimeout(growing)
      for (const worker of workers) remove(worker)
    }
    const finished = Effect.callback<void>((resume) => {
      const assign = (worker: Worker): void => {
        worker.task = undefined
        const next = scheduler.next(workers.size)
        const running = [...workers].flatMap(({ task }) => task ?? [])
        if (next !== undefined) worker.send(next)
        else if (scheduler.startNextPhase?.(running)) {
          for (const each of [...workers]) if (each.task === undefined) assign(each)
        } else if (running.every((task) => scheduler.isNeeded?.(task) === false)) resume(Effect.void)
      }
      const spawn = (): void => {
        const worker = startWorker(setup, limits, {
          onMessage: (from, message) => {
            if (from.task !== undefined) scheduler.onMessage(from.task, message)
            if (message._tag !== "alive") assign(from)
          },
          onLost: (from, { why, input }) => {
            workers.delete(from)
            if (from.task === undefined || from.run === undefined) {
              resume(Effect.die(new Error(`A worker process was lost: ${why}.`)))
              return
            }
            scheduler.onLost?.(from.task, from.run, why, input)
            spawn()
          },
        })
        workers.add(worker)
        assign(worker)
      }
      const grow = (): void => {
        while (scheduler.needsWorker?.(workers.size)) spawn()
      }
      growing = setTimeout(grow, growAfterMillis)
      for (let nth = 0; nth < initialWorkers; nth++) spawn()
    })
    return Effect.ensuring(finished, Effect.sync(stop))
  })

/** Runs a pool until it finishes, a signal arrives or `stop` completes. Succeeds with false if the pool has finished. */
const untilInterrupted = (pool: Effect.Effect<void>, stop: Effect.Effect<void> = Effect.never) =>
  Effect.raceFirst(Effect.as(pool, false), Effect.as(Effect.raceFirst(awaitSignal, stop), true))

export const maxJobs = 64

export interface Progress {
  readonly tally: BatchTally
  /** How many of the tally's runs an earlier command completed. */
  readonly resumedRuns?: number
  /** The number of distinct violations and errors. */
  readonly findings: number
  /** The number of shrink candidates tried so far. It is 0 until shrinking starts. */
  readonly shrinks: number
  /** The input that shrinking has accepted last. */
  readonly smallest?: Input | undefined
}

/** The defaults of a search. A typical run takes a few milliseconds, and the longest take a few seconds. */
export const searchDefaults = { runs: 1000, jobs: Math.min(availableParallelism(), maxJobs), watchdogMillis: 60_000 }

export interface PoolShakeOptions {
  readonly batch: BatchRequest
  /** The files of `--load`. */
  readonly load: readonly string[]
  /** The range of runs, with the results that are already known. The pool adds its results to it. */
  readonly sum: BatchAggregator
  /** A shard does not shrink its findings, because `merge` does that. */
  readonly isShard?: boolean
  /** Receives the sources of the runs, several times. */
  readonly onSources?: (sources: readonly Source[]) => void
  readonly jobs: number
  /** The time limit for the runs, without shrinking, in real milliseconds. */
  readonly timeMillis?: number
  /** The time limit for shrinking, in real milliseconds. */
  readonly shrinkMillis?: number
  readonly onWait?: (wait: Wait) => void
  /** Called as soon as the runs have ended, before a violation is run again. */
  readonly onViolation?: (found: ViolationFinding) => void
  /** Called when shrinking starts. A run has no `replay` command if its input is too long for a token. */
  readonly onShrink?: (run: number, replay: string | undefined) => void
  /** The CPU time that a run may take before its process is killed, in milliseconds. */
  readonly watchdogMillis: number
  readonly onProgress: (progress: Progress) => void
  /** The terminal UI that shows the search. It receives runs in any order, and `stop` interrupts the search as a signal does. */
  readonly viewer?: { readonly onEvent: (event: SearchEvent) => void; readonly stop: Effect.Effect<void> }
}

/** The result of a search, and whether a signal interrupted it. */
export interface ShakeOutcome {
  readonly result: ShakeResult
  readonly isInterrupted: boolean
  /** Whether the scripted run gave the same trace before and after the other runs. */
  readonly isRepeatable: boolean
}

/** The target duration of a chunk of runs, in real milliseconds: short enough to show progress, and long enough to keep messaging cheap. */
const chunkMillis = 100
const maxChunkRuns = 64

/** About 1 in 5 shrink candidates is accepted, so more workers than this on one finding would mostly run candidates in vain. */
const maxHelpers = 7

/**
 * Hands out chunks of runs in order, and then shrinks the findings. The result does not depend on the number of workers: the finding with the
 * lowest run number counts, and later runs are discarded. A run whose worker is lost becomes a finding.
 */
class ShakeScheduler implements Scheduler {
  readonly #scenario: Scenario
  readonly #options: PoolShakeOptions
  readonly #canShare: boolean
  readonly #startedAt = performance.now()
  readonly #violations: ViolationFound[] = []
  /** The runs that lost workers left unfinished. */
  readonly #requeued: (Task & { readonly _tag: "checkRange" })[] = []
  #nextRun: number
  /** The remaining tasks of the second phase (shrinking, or the check for leaked state). Undefined during the first phase. */
  #followUps: Task[] | undefined = undefined
  /** One entry for each worker that may still join the shrinking of a finding. */
  #vacancies: ViolationFinding[] = []
  #shrinks = 0
  /** The inputs that shrinking has accepted so far, by run, starting with the original one. */
  readonly #accepted = new Map<number, Input[]>()
  #smallest: Input | undefined
  /** The longer waits in progress. The next message of a task ends its wait. */
  readonly #waits = new Map<Task, Wait>()
  /** Completes when shrinking starts. */
  readonly shrinking = Deferred.makeUnsafe<void>()
  isRepeatable = true

  constructor(scenario: Scenario, options: PoolShakeOptions, canShare: boolean) {
    this.#scenario = scenario
    this.#canShare = canShare
    this.#options = options
    this.#nextRun = options.sum.next
  }

  needsWorker(workers: number): boolean {
    return (this.#followUps?.length !== 0 || this.#vacancies.length > 0) && workers < this.#options.jobs
  }

  isNeeded({ _tag }: Task): boolean {
    return _tag !== "help" && (_tag !== "checkRange" || this.#followUps === undefined)
  }

  next(workers: number): Task | undefined {
    if (this.#followUps !== undefined) {
      const found = this.#followUps.length === 0 ? this.#vacancies.shift() : undefined
      return found === undefined ? this.#followUps.shift() : { _tag: "help", found }
    }
    const { sum, timeMillis = Number.POSITIVE_INFINITY } = this.#options
    const { last, end } = sum
    const requeued = this.#requeued.findIndex(({ from }) => from < last)
    if (requeued >= 0) return this.#requeued.splice(requeued, 1)[0]
    const from = this.#nextRun
    if (from >= Math.min(end, last) || performance.now() - this.#startedAt >= timeMillis) return undefined
    const size = this.#chunkSize(workers)
    this.#nextRun = Math.min(end, from + size)
    return { _tag: "checkRange", from, to: this.#nextRun }
  }

  /** The number of runs that take `chunkMillis` at the rate so far. The first runs are handed out one by one. */
  #chunkSize(workers: number): number {
    const { runs } = this.#options.sum.tally
    if (runs < this.#options.jobs) return 1
    const millisPerRun = ((performance.now() - this.#startedAt) * workers) / runs
    return clamp(Math.floor(chunkMillis / millisPerRun), 1, maxChunkRuns)
  }

  /**
   * Ends the batch once all running chunks come after the first failure, and queues the findings for shrinking. Without findings, a loaded
   * system is checked for state that leaks between runs. The test suite checks the built-in systems for that.
   */
  startNextPhase(running: readonly Task[]): boolean {
    const { sum, isShard, load, shrinkMillis, viewer, onViolation } = this.#options
    if (this.#followUps !== undefined) return false
    if (running.some((task) => task._tag === "checkRange" && task.from < sum.last)) return false
    const { findings } = sum.checked
    const violations = isShard ? [] : toShrink(findings)
    if (viewer === undefined) for (const found of violations) onViolation?.(found)
    const pending = shrinkMillis === 0 ? [] : violations
    this.#followUps = pending.map((found) => ({ _tag: "shrink", found }))
    if (this.#canShare) this.#vacancies = Array.from({ length: maxHelpers }, () => pending).flat()
    if (this.#followUps.length > 0) Deferred.doneUnsafe(this.shrinking, Effect.void)
    if (findings.length === 0 && load.length > 0) this.#followUps.push({ _tag: "repeat" })
    return true
  }

  onMessage(task: Task, message: FromWorker): void {
    this.#waits.delete(task)
    if (!this.isNeeded(task)) return
    if (message._tag === "shrunk") this.#finishShrinking(message.violation)
    else if (message._tag === "repeated") this.isRepeatable = message.isSame
    else if (message._tag === "alive" && message.event !== undefined) this.#onEvent(task, message.event)
    else if (message._tag === "alive" && task._tag === "shrink") {
      this.#shrinks++
      this.#reportProgress()
    } else if (message._tag === "checkedRange" && task._tag === "checkRange") {
      this.#options.sum.add({ ...task, checked: message.checked })
      this.#reportProgress()
    }
  }

  #finishShrinking(violation: ViolationFound): void {
    this.#violations.push(violation)
    this.#vacancies = this.#vacancies.filter(({ run }) => run !== violation.run)
  }

  #onEvent(task: Task, event: WorkerEvent): void {
    const { viewer, onShrink, onWait, onSources } = this.#options
    if ("sources" in event) {
      onSources?.(event.sources)
      return
    }
    viewer?.onEvent(event)
    if ("wait" in event) {
      this.#waits.set(task, event.wait)
      if (viewer === undefined) onWait?.(event.wait)
    }
    if (task._tag !== "shrink" || !("step" in event)) return
    const accepted = this.#accepted.get(task.found.run) ?? []
    if (accepted.length === 0 && viewer === undefined) onShrink?.(task.found.run, event.replay)
    this.#smallest = event.step.input
    this.#accepted.set(task.found.run, [...accepted, event.step.input])
  }

  onLost(task: Task, lastRun: number, why: string, input?: Input): void {
    if (!this.isNeeded(task)) return
    if (task._tag === "checkRange") {
      // Until a worker reports the first run of a chunk, `lastRun` is still from its previous chunk.
      const at = Math.max(task.from, lastRun)
      this.#options.sum.add(lostRun(at, why, input))
      this.#reportProgress()
      if (task.from < at) this.#requeued.push({ ...task, to: at })
      if (at + 1 < task.to) this.#requeued.push({ ...task, from: at + 1 })
    } else if (task._tag === "shrink") {
      // A shrink candidate did not finish, so the smallest input so far is the counterexample.
      this.#finishShrinking(this.#partlyShrunk(task.found))
    }
  }

  #partlyShrunk({ run, invariant, reason }: Pick<ViolationFound, "run" | "invariant" | "reason">): ViolationFound {
    const { input, how } = runOfBatch(this.#scenario, this.#options.batch, run)
    const [, ...steps] = this.#accepted.get(run) ?? []
    const found = { invariant, reason, run, drawnFrom: input, how, tried: this.#shrinks, isCutShort: true }
    const smallest = steps.at(-1)
    if (smallest === undefined || recoversLater(this.#scenario, smallest, invariant))
      return { ...found, input: violatingInput(this.#scenario, input, invariant), shrinks: 0 }
    return { ...found, input: smallest, shrinks: steps.length }
  }

  #reportProgress(): void {
    const { tally, distinct } = this.#options.sum
    this.#options.onProgress({ tally, findings: distinct.length, shrinks: this.#shrinks, smallest: this.#smallest })
  }

  /** The result so far, without the runs after the finding that ended the search. */
  result(): ShakeResult {
    const { tally, findings } = this.#options.sum.checked
    // A signal or the time limit can end the shrinking. The violation is then reported with the smallest input so far.
    const pending = (this.#options.isShard ? [] : toShrink(findings)).filter(({ run }) =>
      this.#violations.every((each) => each.run !== run),
    )
    const violations = [...this.#violations, ...pending.map((each) => this.#partlyShrunk(each))].sort(
      (a, b) => a.run - b.run,
    )
    const result = toShakeResult(this.#scenario, this.#options.batch, tally, findings, violations)
    if (findings.length > 0 || this.#waits.size === 0) return result
    const undecided = [...this.#waits.values()].map(({ run, invariant }) => `${nameOfRun(run)} to satisfy ${invariant}`)
    return {
      ...result,
      verdict: "unknown",
      inconclusive: `the search was still waiting for ${undecided.join(" and ")}`,
    }
  }
}

/** Shakes a scenario in worker processes. After a signal, it succeeds with the partial result. */
export const shakeInPool = Effect.fnUntraced(function* (
  scenario: Scenario,
  options: PoolShakeOptions,
): Effect.fn.Return<ShakeOutcome> {
  const { load, batch, watchdogMillis, viewer, shrinkMillis = Number.POSITIVE_INFINITY } = options
  const outcomeLog = options.jobs > 1 ? openSharedFile("append") : undefined
  const closeLog = Effect.sync(() => outcomeLog === undefined || closeSync(outcomeLog))
  const scheduler = new ShakeScheduler(scenario, options, outcomeLog !== undefined)
  const setup = {
    load,
    batch,
    isWatched: viewer !== undefined,
    reportsSources: options.onSources !== undefined,
    outcomeLog,
  }
  const timeIsUp = Effect.andThen(Deferred.await(scheduler.shrinking), Effect.sleep(shrinkMillis))
  const pool = Effect.raceFirst(runPool(scheduler, { setup, initialWorkers: 1, watchdogMillis }), timeIsUp)
  const isInterrupted = yield* Effect.ensuring(untilInterrupted(pool, viewer?.stop), closeLog)
  return { result: scheduler.result(), isInterrupted, isRepeatable: scheduler.isRepeatable }
})

export type RowTask = Task & { readonly _tag: "checkRow" }

/** A row of the matrix, or the reason why its worker was lost. */
export type MatrixRowOutcome = MatrixRowResult | { readonly lost: string }

export interface MatrixPoolOptions {
  readonly setup: WorkerSetup
  /** The longest tasks come first, so that the workers finish at about the same time. */
  readonly tasks: readonly RowTask[]
  readonly jobs: number
  readonly watchdogMillis: number
  readonly onProgress: (done: number) => void
}

/** Checks the rows of a matrix in worker processes. After a signal, it succeeds with the finished rows. */
export const checkRowsInPool = Effect.fnUntraced(function* ({
  setup,
  tasks,
  jobs,
  watchdogMillis,
  onProgress,
}: MatrixPoolOptions) {
  const pending = [...tasks]
  const rows = new Map<Task, MatrixRowOutcome>()
  const scheduler: Scheduler = {
    next: () => pending.shift(),
    onMessage: (task, message) => {
      if (message._tag === "checkedRow") onProgress(rows.set(task, message.result).size)
    },
    onLost: (task, run, why) => rows.set(task, { lost: `run ${run + 1} did not finish: ${why}` }),
  }
  // The first row can take a minute, and a blank terminal would look like a hang.
  onProgress(0)
  const initialWorkers = Math.min(jobs, tasks.length)
  const isInterrupted = yield* untilInterrupted(runPool(scheduler, { setup, initialWorkers, watchdogMillis }))
  return { rows, isInterrupted }
})

/** Runs an input in a process that has run nothing else. If it does not violate the invariant there, state has leaked between runs. */
export const replayInFreshProcess = Effect.fnUntraced(function* (
  { name: scenario }: Scenario,
  input: Input,
  invariant: string,
  load: readonly string[],
) {
  const pending: Task[] = [{ _tag: "replay", scenario, input, invariant }]
  const results: (FromWorker & { readonly _tag: "replayed" })[] = []
  const scheduler: Scheduler = {
    next: () => pending.shift(),
    onMessage: (_, message) => {
      if (message._tag === "replayed") results.push(message)
    },
  }
  yield* runPool(scheduler, { setup: { load, scenario }, initialWorkers: 1, watchdogMillis: Number.POSITIVE_INFINITY })
  return results[0]
})
