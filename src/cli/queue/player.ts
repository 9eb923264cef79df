/** A process that carries out one task after the other for `work`. What hangs, or eats all memory, costs that process and no more. */
import * as Effect from "effect/Effect"
import { lostRun, Sum } from "#explore"
import { type FromJob, Job, type Task } from "../pool/worker-process.ts"
import { UsageError } from "../usage.ts"
import type { Answer, PlaySetting } from "./tables.ts"

interface Lost {
  readonly _tag: "lost"
  readonly at: number
  readonly why: string
}

export class Player {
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
