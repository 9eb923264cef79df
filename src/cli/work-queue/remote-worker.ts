/**
 * The worker behind `snowglobe work`, which runs queued tasks on every core. After a signal it releases its tasks. If it is killed, they are
 * reassigned when their lease expires.
 */

import { hostname } from "node:os"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { BatchAggregator, lostRun } from "#search"
import { type Input, withLoadFlags } from "#simulator/run"
import { plural } from "#simulator/text"
import { type FromWorker, type Task, WorkerProcess } from "../pool/worker-process.ts"
import { awaitSignal } from "../process/events.ts"
import { type Source, unionOf } from "../sources.ts"
import { note, refuse, UsageError } from "../usage.ts"
import { withQueue, withRetry } from "./database.ts"
import {
  incompatibleBatches,
  type JobSettings,
  pendingTask,
  queueOf,
  renewWorker,
  saveResult,
  type TaskAnswer,
  type TaskResult,
} from "./tables.ts"

interface Lost {
  readonly _tag: "lost"
  readonly at: number
  readonly why: string
  readonly input: Input | undefined
}

/** Runs one task at a time in a worker process, so a run that hangs or exhausts memory costs only that process. */
class TaskRunner {
  readonly #load: readonly string[]
  #worker: WorkerProcess | undefined
  /** The id of the latest batch. Each batch gets a new process, which reads the files again. */
  #batch = ""
  /** The sources that processes have reported during the current task. */
  #sources: readonly Source[] = []
  #resume: (response: Effect.Effect<FromWorker | Lost, UsageError>) => void = () => {}

  constructor(load: readonly string[]) {
    this.#load = load
  }

  /** Kills the worker process. */
  end(): void {
    this.#worker?.kill()
    this.#worker = undefined
  }

  #spawn({ batch, watchdogMillis }: JobSettings): WorkerProcess {
    this.#worker ??= new WorkerProcess(
      { load: this.#load, reportsSources: true, ...(batch && { batch }) },
      { watchdogMillis },
      {
        onMessage: (_, message) => {
          if (message._tag !== "alive") this.#resume(Effect.succeed(message))
          else if (message.event && "sources" in message.event)
            this.#sources = unionOf(this.#sources, message.event.sources)
        },
        onLost: ({ run }, { why, input }) => {
          this.#worker = undefined
          this.#resume(
            run === undefined
              ? Effect.fail(new UsageError({ line: `a worker process was lost: ${why}` }))
              : Effect.succeed({ _tag: "lost", at: run, why, input }),
          )
        },
      },
    )
    return this.#worker
  }

  #request(setting: JobSettings, task: Task): Effect.Effect<FromWorker | Lost, UsageError> {
    return Effect.callback((resume) => {
      this.#resume = resume
      this.#spawn(setting).send(task)
      return Effect.sync(() => this.end())
    })
  }

  execute(batch: string, setting: JobSettings, task: Task): Effect.Effect<TaskAnswer, UsageError> {
    if (batch !== this.#batch) this.end()
    this.#batch = batch
    this.#sources = []
    const done: Effect.Effect<TaskResult, UsageError> =
      task._tag === "checkRange" ? this.#checkRange(setting, task) : this.#checkRow(setting, task)
    return Effect.map(done, (result) => ({ result, sources: this.#sources }))
  }

  readonly #checkRow = Effect.fnUntraced(function* (this: TaskRunner, setting: JobSettings, task: Task) {
    const response = yield* this.#request(setting, task)
    if (response._tag === "checkedRow") return { row: response.result }
    return {
      row: {
        lost:
          response._tag === "lost"
            ? `run ${response.at + 1} did not finish: ${response.why}`
            : "the worker returned no result",
      },
    }
  })

  /**
   * Executes a range of runs. A run is reported as a failure only if the process dies in it twice, because a process can also die when the
   * machine is short of memory or shutting down.
   */
  readonly #checkRange = Effect.fnUntraced(function* (
    this: TaskRunner,
    setting: JobSettings,
    { from, to }: Task & { readonly _tag: "checkRange" },
  ) {
    const sum = new BatchAggregator(setting.batch ?? {}, from, to)
    let end = to
    let suspect: number | undefined
    while (!sum.isComplete) {
      const task = { from: sum.next, to: end }
      const response = yield* this.#request(setting, { _tag: "checkRange", ...task })
      if (response._tag === "checkedRange") {
        sum.add({ ...task, checked: response.checked })
        end = to
      } else if (response._tag === "lost") {
        // Until a worker reports the first run of a task, its run number is still from the previous task.
        const at = Math.max(task.from, response.at)
        if (at === suspect) sum.add(lostRun(at, response.why, response.input))
        // First repeat the runs before the one in which the process died, and then retry that run.
        end = at > task.from && at !== suspect ? at : to
        suspect = at
      }
    }
    const { checked } = sum
    if (this.#load.length === 0 || checked.findings.length > 0) return { checked, isRepeatable: true }
    const again = yield* this.#request(setting, { _tag: "repeat" })
    return { checked, isRepeatable: again._tag !== "repeated" || again.isSame }
  })
}

/** How often the worker looks for batches that need different code. */
const scanMillis = 5000
/** How often the worker records that it is alive. */
const heartbeatMillis = 2000

interface WorkOptions {
  readonly url: string
  /** The hash of this worker's code. */
  readonly code: string
  readonly load: readonly string[]
  readonly jobs: number
  readonly lease: Duration.Duration
}

/** The loop of one core: takes a task, runs it and saves the result. */
const consumeTasks = Effect.fnUntraced(function* (
  { code, load }: WorkOptions,
  begin: (name: string) => Effect.Effect<void>,
) {
  const queue = yield* queueOf(code)
  const runner = new TaskRunner(load)
  yield* Effect.addFinalizer(() => Effect.sync(() => runner.end()))
  const one = queue.take(({ batch, nth }) =>
    Effect.gen(function* () {
      const todo = yield* withRetry(pendingTask(batch, nth))
      // The task was completed in the meantime, or its batch was abandoned.
      if (todo === undefined) return
      yield* begin(todo.name)
      const startedAt = performance.now()
      const answer = yield* runner.execute(batch, todo.setting, todo.task)
      // The task goes back to the queue, for a worker that still has this code.
      if (answer.sources.some(({ kind, value }) => kind === "code" && value !== code))
        return yield* refuse("the code has changed since this worker started; start it again")
      const isSame = yield* withRetry(saveResult(batch, nth, answer, performance.now() - startedAt))
      if (!isSame)
        yield* note(
          `${todo.name}, task ${nth}: another machine got a different result, so the runs are not deterministic`,
        )
    }),
  )
  return yield* Effect.forever(withRetry(one, { mayBlock: true }))
})

/** Prints a note for each active batch that needs different code or `--load` files. */
const reportIncompatibleBatches = Effect.fnUntraced(function* ({ code, load }: WorkOptions) {
  const reported = new Set<string>()
  const look = Effect.gen(function* () {
    for (const { id, name, load: files } of yield* withRetry(incompatibleBatches(code))) {
      if (reported.has(id)) continue
      reported.add(id)
      const isLoaded = files.every((file) => load.includes(file)) && load.length === files.length
      const needs = isLoaded
        ? "the same code as the machine that submitted it; after an edit, start this worker again"
        : withLoadFlags("snowglobe work", files)
      yield* note(`skipping ${name}: it needs ${needs}`)
    }
  })
  return yield* Effect.forever(Effect.andThen(look, Effect.sleep(scanMillis)))
})

export const work = (options: WorkOptions) => {
  const { url, code, jobs, lease } = options
  let current = ""
  const begin = (name: string) => {
    if (name === current) return Effect.void
    current = name
    return note(`running ${name}`)
  }
  const cores = Array.from({ length: jobs }, () => Effect.scoped(consumeTasks(options, begin)))
  const id = `${hostname()}:${process.pid}:${crypto.randomUUID()}`
  const heartbeat = Effect.forever(
    Effect.andThen(withRetry(renewWorker(id, code, jobs)), Effect.sleep(heartbeatMillis)),
  )
  const all = Effect.gen(function* () {
    yield* note(`worker started on ${plural(jobs, "core")}; press Ctrl-C to stop`)
    yield* Effect.all([...cores, heartbeat, reportIncompatibleBatches(options)], {
      concurrency: "unbounded",
      discard: true,
    })
  })
  return withQueue({ url, lease }, all, awaitSignal)
}
