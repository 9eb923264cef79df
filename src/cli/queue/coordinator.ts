/** Whoever waits for a batch that others play: hands out its tasks, a few at a time, and hears the answers. */

import { createHash } from "node:crypto"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { concluded, type Discovery, type Sum } from "#explore"
import { canonicalJson, type Scenario } from "#run"
import { printable } from "#text"
import { codeOf } from "../code-hash.ts"
import { type Aim, tellProgress, terminalLine } from "../output/progress.ts"
import { type Judging, type MatrixRow, type RowTask, type Shaken, type Shaking, shakeInJobs } from "../pool/pool.ts"
import type { Batch } from "../pool/worker-process.ts"
import { interrupted } from "../process/events.ts"
import { patient, withQueue } from "./database.ts"
import {
  type Answered,
  type Asked,
  type AskedBatch,
  answersTo,
  askMore,
  awaitBatch,
  type Crew,
  crewOf,
  hasDifferences,
  leaveBatch,
  tasksAfter,
} from "./tables.ts"

/** A task should take about so long, in real milliseconds: it costs a millisecond to hand out, and is played again where a machine is lost. */
const taskMillis = 4000
/** So many runs are in a task while nobody knows their pace. */
const firstRuns = 24
const mostRuns = 100_000
/** How much of the pace so far counts beside each new answer: the first ones took long, for processes had to start. */
const remembered = 0.7
/** Each core has so many tasks: the one it is at, and the next. An abandoned batch leaves no more behind. */
const tasksForACore = 2
const leastOpen = 4
/** So often somebody says that they still wait, and asks who works, in real milliseconds. */
const beatMillis = 3000
const pollMillis = 250
/** So many answers are read at a time. */
const page = 200

/** What to ask, and what becomes of the answers. */
interface Questions {
  readonly isOver: () => boolean
  /** Some tasks were handed out, perhaps by an earlier command. */
  readonly asked: (tasks: readonly Asked[]) => void
  readonly hear: (answered: Answered) => void
  /** What to ask next, where there is room for so many more tasks. */
  readonly next: (room: number) => readonly Asked[]
  /** Behind which task nothing counts. */
  readonly last: () => number | undefined
  readonly see: (crew: Crew) => void
}

interface Asking {
  readonly url: string
  readonly code: string
  readonly load: readonly string[]
  readonly watchdogMillis: number
}

/** How it ended: whether a signal cut it short, and whether each machine gave the same answer. */
export interface Ended {
  readonly cut: boolean
  readonly isRepeatable: boolean
}

const askUntilOver = Effect.fnUntraced(function* (batch: AskedBatch, questions: Questions) {
  const open = new Set<number>()
  let known = Number.MIN_SAFE_INTEGER
  let crew: Crew = { workers: 0, cores: 0, others: 0 }
  let beatAt = Number.NEGATIVE_INFINITY
  const note = (tasks: readonly Asked[]) => {
    for (const { nth } of tasks) open.add(nth)
    known = tasks.at(-1)?.nth ?? known
    questions.asked(tasks)
  }
  while (!questions.isOver()) {
    if (performance.now() - beatAt > beatMillis) {
      yield* patient(awaitBatch(batch, questions.last()))
      crew = yield* patient(crewOf(batch.code))
      // What an earlier command has asked, or another one that waits for the same.
      note(yield* patient(tasksAfter(batch.id, known)))
      beatAt = performance.now()
    }
    const answers = open.size === 0 ? [] : yield* patient(answersTo(batch.id, [...open], page))
    for (const answered of answers) {
      open.delete(answered.nth)
      questions.hear(answered)
    }
    if (answers.length === page || questions.isOver()) continue
    questions.see(crew)
    const tasks = questions.next(Math.max(leastOpen, tasksForACore * crew.cores) - open.size)
    if (tasks.length > 0) note(yield* patient(askMore(batch, known, tasks)))
    yield* Effect.sleep(pollMillis)
  }
  return !(yield* patient(hasDifferences(batch.id)))
})

/** The same question to the same code is the same batch: whoever asks again goes on where it was. */
const ask = (
  { url, code, load, watchdogMillis }: Asking,
  name: string,
  setting: Pick<AskedBatch["setting"], "batch">,
  about: unknown,
  questions: Questions,
) => {
  const id = createHash("sha256")
    .update(canonicalJson([code, setting, about]))
    .digest("hex")
    .slice(0, 16)
  const batch = { id, code, name, load, setting: { ...setting, watchdogMillis } }
  const waiting = Effect.raceFirst(
    Effect.map(askUntilOver(batch, questions), (isRepeatable): Ended => ({ cut: false, isRepeatable })),
    Effect.as(interrupted, { cut: true, isRepeatable: true }),
  )
  return withQueue(
    { url, name: "snowglobe", lease: Duration.seconds(30) },
    // Where the database is away, workers notice by themselves that nobody waits any more.
    Effect.tap(waiting, () => Effect.ignore(Effect.timeout(leaveBatch(id), Duration.seconds(3)))),
  )
}

interface SweepAsking extends Asking {
  readonly batch: Batch
  readonly runs: number
  /** Takes what is found. */
  readonly sum: Sum
  /** How long to wait at most, in real milliseconds. */
  readonly timeMillis?: number
  readonly see: (crew: Crew) => void
}

/** Has others sweep a batch. */
const sweepByOthers = (asking: SweepAsking) => {
  const { batch, runs, sum, timeMillis = Number.POSITIVE_INFINITY, see } = asking
  const startedAt = performance.now()
  const played = { runs: 0, millis: 0 }
  let isRepeatable = true
  let asked = sum.next
  const size = (room: number): number => {
    const pace = played.runs === 0 ? firstRuns : (played.runs / Math.max(1, played.millis)) * taskMillis
    // In the end, nobody should wait for one core, and no task be too small to be worth it.
    const share = Math.max((sum.end - asked) / (2 * room), pace / 16)
    return Math.ceil(Math.min(pace, mostRuns, share))
  }
  return ask(asking, batch.scenario, { batch }, runs, {
    isOver: () => sum.isWhole || performance.now() - startedAt >= timeMillis,
    asked: (tasks) => {
      for (const { task } of tasks) if (task._tag === "sweep") asked = Math.max(asked, task.to)
    },
    hear: ({ task, answer, millis }) => {
      if (task._tag !== "sweep" || !("swept" in answer)) return
      sum.add({ from: task.from, to: task.to, swept: answer.swept })
      played.runs = played.runs * remembered + answer.swept.tally.runs
      played.millis = played.millis * remembered + millis
      isRepeatable &&= answer.isRepeatable
    },
    next: (room) => {
      const tasks: Asked[] = []
      for (let from = asked; tasks.length < room && from < sum.end && from <= sum.last; ) {
        const to = Math.min(sum.end, from + size(room))
        tasks.push({ nth: from, task: { _tag: "sweep", from, to } })
        from = to
      }
      return tasks
    },
    last: () => (sum.last === Number.POSITIVE_INFINITY ? undefined : sum.last),
    see,
  }).pipe(Effect.map((ended): Ended => ({ ...ended, isRepeatable: ended.isRepeatable && isRepeatable })))
}

interface RowsAsking extends Asking {
  /** In words. */
  readonly name: string
  readonly tasks: readonly RowTask[]
  readonly see: (done: number, crew: Crew) => void
}

/** Has others judge the rows of a matrix. */
const judgeByOthers = (asking: RowsAsking) => {
  const { name, tasks, see } = asking
  const rows = new Map<RowTask, MatrixRow>()
  let asked = 0
  return ask(asking, name, {}, tasks, {
    isOver: () => rows.size === tasks.length,
    asked: (more) => {
      asked += more.length
    },
    hear: ({ nth, answer }) => {
      const task = tasks[nth]
      if (task !== undefined && "row" in answer) rows.set(task, answer.row)
    },
    next: (room) =>
      tasks.slice(asked, asked + Math.max(0, room)).map((task, nth): Asked => ({ nth: asked + nth, task })),
    last: () => undefined,
    see: (crew) => see(rows.size, crew),
  }).pipe(Effect.map(({ cut }) => ({ rows, cut })))
}

export const judgeElsewhere = (url: string, { setting: { load }, tasks, watchdogMillis }: Judging) => {
  const screen = watching()
  const name = `the matrix of ${new Set(tasks.map(({ scenario }) => scenario)).size === 1 ? tasks[0]?.scenario : "all systems"}`
  const judged = judgeByOthers({
    url,
    code: codeOf(load),
    load,
    watchdogMillis,
    name,
    tasks,
    see: (done, crew) => screen.write(`${done} of ${tasks.length} designs`, tellCrew(crew)),
  })
  return Effect.ensuring(judged, Effect.sync(screen.wipe))
}

export const shakeByOthers = Effect.fnUntraced(function* (
  scenario: Scenario,
  shaking: Shaking,
  { url, runs, aim }: { readonly url: string; readonly runs: number; readonly aim: Aim },
) {
  const { batch, sum, load } = shaking
  const screen = watching()
  const startedAt = performance.now()
  let before: number | undefined
  const see = (crew: Crew) => {
    before ??= sum.tally.runs
    const progress = { tally: sum.tally, findings: sum.distinct.length, shrinks: 0, before }
    screen.write(
      `${scenario.name}, seed ${batch.seed}`,
      tellProgress(aim, progress, performance.now() - startedAt),
      tellCrew(crew),
      ...tellFindings(sum.distinct),
    )
  }
  const { cut, isRepeatable } = yield* Effect.ensuring(
    sweepByOthers({ ...shaking, url, code: codeOf(load), runs, see }),
    Effect.sync(screen.wipe),
  )
  if (cut) {
    const { tally, findings } = sum.swept
    return { result: concluded(scenario, batch, tally, findings, []), cut, isRepeatable } satisfies Shaken
  }
  // There is no time to play any run here.
  const shaken = yield* shakeInJobs(scenario, { ...shaking, timeMillis: 0 })
  return { ...shaken, isRepeatable }
})

/** So often a line is worth it where nothing can be written over, in real milliseconds. */
const every = 10_000
const mostFindings = 3

const watching = () => {
  let toldAt = Number.NEGATIVE_INFINITY
  const tell = (...lines: readonly string[]): void => {
    if (performance.now() - toldAt < every) return
    toldAt = performance.now()
    console.error(`snowglobe: ${printable(lines.join(" · "))}`)
  }
  return terminalLine() ?? { write: tell, wipe: () => {} }
}

const tellCrew = ({ workers, cores, others }: Crew): string => {
  const other = others === 0 ? "" : `, and ${others} with different code or --load files`
  if (workers === 0) return `no worker yet${other}; start one with snowglobe work`
  return `${workers} ${workers === 1 ? "worker" : "workers"} on ${cores} ${cores === 1 ? "core" : "cores"}${other}`
}

/** The first findings, a line for each. */
const tellFindings = (findings: readonly Discovery[]): readonly string[] => [
  ...findings
    .slice(0, mostFindings)
    .map((each) => `run ${each.run}: ${each._tag === "defect" ? each.line : `violates ${each.invariant}`}`),
  ...(findings.length > mostFindings ? [`and ${findings.length - mostFindings} more`] : []),
]
