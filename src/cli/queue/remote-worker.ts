/** Carries out tasks from the queue on every core, until it is ended. Told to end, it gives back what it is at; killed, it loses that after a while. */

import { hostname } from "node:os"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { lostRun, Sum } from "#explore"
import { plural, withLoaded } from "#run"
import { type FromJob, Job, type Task } from "../pool/worker-process.ts"
import { interrupted } from "../process/events.ts"
import { note, UsageError } from "../usage.ts"
import { patient, withQueue } from "./database.ts"
import { type Answer, keepAnswer, type PlaySetting, queueOf, strangeBatches, taskToDo, workerName } from "./tables.ts"

interface Lost {
  readonly _tag: "lost"
  readonly at: number
  readonly why: string
}

class Player {
  readonly #load: readonly string[]
  #job: Job | undefined
  /** What its process was told first. */
  #setting = ""
  #resume: (came: Effect.Effect<FromJob | Lost, UsageError>) => void = () => {}

  constructor(load: readonly string[]) {
    this.#load = load
  }

  /** Ends its process. */
  end(): void {
    this.#job?.kill()
    this.#job = undefined
  }

  #hire({ batch }: PlaySetting): Job {
    const setting = JSON.stringify(batch)
    if (this.#job !== undefined && this.#setting === setting) return this.#job
    this.end()
    this.#setting = setting
    this.#job = new Job(
      { load: this.#load, ...(batch && { batch }) },
      {
        hear: (_, message) => {
          if (message._tag !== "alive") this.#resume(Effect.succeed(message))
        },
        lost: ({ at }, why) => {
          this.#job = undefined
          this.#resume(
            at === undefined
              ? Effect.fail(new UsageError({ line: `a worker process was lost: ${why}` }))
              : Effect.succeed({ _tag: "lost", at, why }),
          )
        },
      },
    )
    return this.#job
  }

  #ask(setting: PlaySetting, task: Task): Effect.Effect<FromJob | Lost, UsageError> {
    return Effect.callback((resume) => {
      const patrol = setInterval(() => this.#job?.watch(setting.watchdogMillis), 1000)
      this.#resume = (came) => {
        clearInterval(patrol)
        resume(came)
      }
      this.#hire(setting).ask(task)
      return Effect.sync(() => {
        clearInterval(patrol)
        this.end()
      })
    })
  }

  carryOut(setting: PlaySetting, task: Task): Effect.Effect<Answer, UsageError> {
    return task._tag === "sweep" ? this.#sweep(setting, task) : this.#judge(setting, task)
  }

  readonly #judge = Effect.fnUntraced(function* (this: Player, setting: PlaySetting, task: Task) {
    const came = yield* this.#ask(setting, task)
    if (came._tag === "judged") return { row: came.judged }
    return {
      row: {
        lost: came._tag === "lost" ? `run ${came.at} did not finish: ${came.why}` : "the worker returned no result",
      },
    }
  })

  /** A process may be lost by a fault of the machine, which is short of memory or being shut down: a run is to blame only if it happens twice. */
  readonly #sweep = Effect.fnUntraced(function* (
    this: Player,
    setting: PlaySetting,
    { from, to }: Task & { readonly _tag: "sweep" },
  ) {
    const sum = new Sum(setting.batch ?? {}, from, to)
    let end = to
    let suspect: number | undefined
    while (!sum.isWhole) {
      const task = { from: sum.next, to: end }
      const came = yield* this.#ask(setting, { _tag: "sweep", ...task })
      if (came._tag === "swept") {
        sum.add({ ...task, swept: came.swept })
        end = to
      } else if (came._tag === "lost") {
        // Until it tells of its first run, it is at the last one of the task before.
        const at = Math.max(task.from, came.at)
        if (at === suspect) sum.add(lostRun(at, came.why))
        // What came before it counts first; then it is tried once more.
        end = at > task.from && at !== suspect ? at : to
        suspect = at
      }
    }
    const { swept } = sum
    if (this.#load.length === 0 || swept.findings.length > 0) return { swept, isRepeatable: true }
    const again = yield* this.#ask(setting, { _tag: "repeat" })
    return { swept, isRepeatable: again._tag !== "repeated" || again.isSame }
  })
}

/** How often it looks for batches that it cannot play. */
const lookMillis = 5000

interface Working {
  readonly url: string
  /** The code it has. */
  readonly code: string
  readonly load: readonly string[]
  readonly jobs: number
  readonly lease: Duration.Duration
}

/** One core: a task, then the next. */
const carryOut = Effect.fnUntraced(function* ({ code, load }: Working, begin: (name: string) => Effect.Effect<void>) {
  const queue = yield* queueOf(code)
  const player = new Player(load)
  yield* Effect.addFinalizer(() => Effect.sync(() => player.end()))
  const one = queue.take(({ batch, nth }) =>
    Effect.gen(function* () {
      const todo = yield* patient(taskToDo(batch, nth))
      // It has been answered meanwhile, or nobody waits for it any more.
      if (todo === undefined) return
      yield* begin(todo.name)
      const startedAt = performance.now()
      const answer = yield* player.carryOut(todo.setting, todo.task)
      const isSame = yield* patient(keepAnswer(batch, nth, answer, performance.now() - startedAt))
      if (!isSame)
        yield* note(
          `${todo.name}, task ${nth}: another machine got a different result, so the runs are not deterministic`,
        )
    }),
  )
  return yield* Effect.forever(patient(one))
})

/** Says which batches wait for somebody else. */
const lookForOthers = Effect.fnUntraced(function* ({ code, load }: Working) {
  const told = new Set<string>()
  const look = Effect.gen(function* () {
    for (const { id, name, load: files } of yield* patient(strangeBatches(code))) {
      if (told.has(id)) continue
      told.add(id)
      const isLoaded = files.every((file) => load.includes(file)) && load.length === files.length
      const needs = isLoaded ? "the same code as the machine that submitted it" : withLoaded("snowglobe work", files)
      yield* note(`skipping ${name}: it needs ${needs}`)
    }
  })
  return yield* Effect.forever(Effect.andThen(look, Effect.sleep(lookMillis)))
})

export const work = (working: Working) => {
  const { url, code, jobs, lease } = working
  let playing = ""
  const begin = (name: string) => {
    if (name === playing) return Effect.void
    playing = name
    return note(`running ${name}`)
  }
  const cores = Array.from({ length: jobs }, () => Effect.scoped(carryOut(working, begin)))
  const all = Effect.gen(function* () {
    yield* note(`worker started on ${plural(jobs, "core")}; press Ctrl-C to stop`)
    yield* Effect.all([...cores, lookForOthers(working)], { concurrency: "unbounded", discard: true })
  })
  return withQueue(
    { url, name: workerName(code, jobs, `${hostname().slice(0, 20)}:${process.pid}`), lease },
    Effect.raceFirst(all, interrupted),
  )
}
