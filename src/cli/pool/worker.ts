/**
 * A job: a process that plays runs and tells how far it is. A run cannot be interrupted, a process can be killed, so the
 * one that the person talks to stays free to listen.
 */
import * as Result from "effect/Result"
import { inputOfBatch, judgeVariant, repeating, shrinkFound, storiesOf, sweep } from "#explore"
import { Mistake } from "#kit"
import { run, type Scenario, withParameters } from "#run"
import { catalogue } from "../load/catalogue.ts"
import { watchLoops } from "../process/loop-detector.ts"
import type { Batch, FromJob, Task, ToJob } from "./worker-process.ts"

const tell = (message: FromJob) => process.send?.(message)

// A terminal sends its signals to every process of the group; whether to end is the parent's to say.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {})

/** A candidate takes a few milliseconds: to tell of each would cost more than to play it. */
const tellEvery = 20

/** Whether the story still goes as it did before this process played anything else. */
let repeats: (() => boolean) | undefined

/** Carries out a task, and answers it. */
const carryOut = (
  task: Task,
  scenarios: readonly Scenario[],
  named: (name: string | undefined) => Scenario,
  batch: Batch | undefined,
  isBrought: boolean,
  alive: (run: number) => boolean,
): FromJob => {
  let told = performance.now()
  const alivePerhaps = (run: number): void => {
    const now = performance.now()
    if (now - told < tellEvery) return
    told = now
    alive(run)
  }
  if (task._tag === "judge") {
    const { keepGoing, variant, seed, runs } = task
    alive(0)
    const storm = named(task.scenario)
    const known = storiesOf(scenarios, storm, variant)
    return {
      _tag: "judged",
      judged: judgeVariant(storm, variant, { seed, runs, known, keepGoing, isTold: true, onRun: alivePerhaps }),
    }
  }
  if (task._tag === "play") {
    const { input, invariant } = task
    const { verdict } = run(named(task.scenario), input, { keep: "nothing", only: invariant, toleratedOnly: true })
    return { _tag: "played", isBroken: verdict === "violated" }
  }
  const scenario = named(batch?.scenario)
  if (task._tag === "repeat") return { _tag: "repeated", isSame: repeats?.() ?? true }
  if (task._tag === "sweep") {
    alive(task.from)
    if (isBrought) repeats ??= repeating(scenario, inputOfBatch(scenario, batch as Batch, 0))
    return { _tag: "swept", swept: sweep(scenario, { ...(batch as Batch), onRun: alive }, task.from, task.to) }
  }
  const { found } = task
  alive(found.run)
  return { _tag: "shrunk", violation: shrinkFound(scenario, batch as Batch, found, () => alivePerhaps(found.run)) }
}

process.once("message", async (first: ToJob) => {
  if (first._tag !== "start") throw new Error("The first message to a worker must be start.")
  const { parent, load, batch } = first
  // What it is asked meanwhile waits until the files are loaded.
  const tasks: Task[] = []
  let take = (task: Task): void => void tasks.push(task)
  process.on("message", (message: ToJob) => {
    if (message._tag !== "start") take(message)
  })
  if (load.length > 0) watchLoops()
  const scenarios = await catalogue(load)
  const original = (name: string | undefined): Scenario => {
    const scenario = scenarios.find((each) => each.name === name)
    if (scenario === undefined) throw new Error(`There is no scenario ${name}.`)
    return scenario
  }
  // Built once, because recordings and planned faults are cached per scenario.
  const shaken = batch && Result.getOrThrow(withParameters(original(batch.scenario), batch.parameters))
  const named = (name: string | undefined): Scenario => (shaken && name === shaken.name ? shaken : original(name))
  const alive = (run: number): boolean => {
    if (process.ppid !== parent) process.exit(1)
    tell({ _tag: "alive", run })
    return true
  }
  const play = (task: Task): void => {
    try {
      tell(carryOut(task, scenarios, named, batch, load.length > 0, alive))
    } catch (error) {
      if (!(error instanceof Mistake)) throw error
      tell({ _tag: "mistaken", line: error.message })
    }
  }
  // In a callback of its own: programs may wait for promises, and Node keeps none for what goes on after one.
  take = (task) => void setImmediate(play, task)
  for (const task of tasks) take(task)
})
