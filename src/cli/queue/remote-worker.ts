/** Carries out tasks from the queue on every core, until it is ended. Told to end, it gives back what it is at; killed, it loses that after a while. */
import { hostname } from "node:os"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { plural, withLoaded } from "#run"
import { interrupted } from "../process/events.ts"
import { note } from "../usage.ts"
import { patient, withQueue } from "./database.ts"
import { Player } from "./player.ts"
import { keepAnswer, queueOf, strangeBatches, taskToDo, workerName } from "./tables.ts"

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
