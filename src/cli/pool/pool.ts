/**
 * Shaking in several processes. They are handed runs piece by piece, in order, and what they find is put together so that the
 * result does not depend on how many there are: the finding of the lowest run counts, and nothing after it.
 *
 * A run cannot be interrupted, a process can: one that does not come back is killed, and the run it was at is a finding.
 */
import * as Effect from "effect/Effect"
import {
  concluded,
  lostRun,
  nextRecording,
  runOfBatch,
  type ShakeResult,
  type Sum,
  type Tally,
  toShrink,
  type ViolationFound,
} from "#explore"
import type { Scenario } from "#run"
import { interrupted } from "../process/events.ts"
import { type Batch, type FromJob, Job, type Task } from "./worker-process.ts"

export interface Progress {
  readonly tally: Tally
  /** How many of its runs were played earlier. */
  readonly before?: number
  /** How many invariants broke, and how many mistakes were met. */
  readonly findings: number
  /** Smaller inputs played so far; 0 while runs are still being swept. */
  readonly shrinks: number
}

export interface Shaking {
  readonly batch: Batch
  /** Files that bring scenarios of the user's own. */
  readonly load: readonly string[]
  /** The runs, and what is known of them already. */
  readonly sum: Sum
  /** Whether somebody else adds up what is found, and shrinks it. */
  readonly isPart?: boolean
  readonly jobs: number
  /** How long to sweep at most, in real milliseconds. */
  readonly timeMillis?: number
  /** How long a run may take before its process is killed, in real milliseconds. */
  readonly watchdogMillis: number
  readonly see: (progress: Progress) => void
}

/** What was found out, and whether a signal cut it short. */
export interface Shaken {
  readonly result: ShakeResult
  readonly cut: boolean
  /** Whether the story went as before once the others had been played. */
  readonly isRepeatable: boolean
}

/** A piece of a batch should take about so long, in real milliseconds: often enough to tell, and rarely enough to be cheap. */
const pieceMillis = 100
const mostInAPiece = 64
/** Pieces of so many runs or more are worth to be as long as a recording is of use, or two processes would make the same. */
const leastWhole = 5
/** Another process takes about so long until it is any help, in real milliseconds: what one has done by then needs no other. */
const aloneMillis = 1000

class Pool {
  readonly #scenario: Scenario
  readonly #shaking: Shaking
  readonly #onEnd: (error: Error | undefined) => void
  readonly #started = performance.now()
  readonly #jobs = new Set<Job>()
  readonly #violations: ViolationFound[] = []
  /** What a process that was lost had not done yet. */
  readonly #left: (Task & { readonly _tag: "sweep" })[] = []
  #next: number
  /** What is still to be done with what was found; undefined while runs are swept. */
  #after: Task[] | undefined = undefined
  isRepeatable = true
  #shrinks = 0
  readonly #patrol: NodeJS.Timeout
  readonly #others: NodeJS.Timeout

  constructor(scenario: Scenario, shaking: Shaking, onEnd: (error: Error | undefined) => void) {
    this.#scenario = scenario
    this.#shaking = shaking
    this.#onEnd = onEnd
    this.#next = shaking.sum.next
    this.#hire()
    this.#others = setTimeout(() => {
      while (this.#after?.length !== 0 && this.#jobs.size < shaking.jobs) this.#hire()
    }, aloneMillis)
    this.#patrol = setInterval(
      () => {
        for (const job of [...this.#jobs]) job.watch(shaking.watchdogMillis)
      },
      Math.min(1000, shaking.watchdogMillis / 4),
    )
  }

  /** Ends every process. */
  stop(): void {
    clearInterval(this.#patrol)
    clearTimeout(this.#others)
    for (const job of this.#jobs) job.kill()
    this.#jobs.clear()
  }

  #hire(): void {
    const { load, batch } = this.#shaking
    const job = new Job(
      { load, batch },
      {
        hear: (each, message) => this.#hear(each, message),
        lost: (each, why) => this.#lost(each, why),
      },
    )
    this.#jobs.add(job)
    this.#assign(job)
  }

  #hear(job: Job, message: FromJob): void {
    if (message._tag === "alive") {
      if (job.task?._tag !== "shrink") return
      this.#shrinks++
      this.#tell()
      return
    }
    if (message._tag === "shrunk") this.#violations.push(message.violation)
    else if (message._tag === "repeated") this.isRepeatable = message.isSame
    else if (message._tag === "swept" && job.task?._tag === "sweep") {
      this.#shaking.sum.add({ ...job.task, swept: message.swept })
      this.#tell()
    }
    job.task = undefined
    this.#assign(job)
  }

  #tell(): void {
    const { tally, distinct } = this.#shaking.sum
    this.#shaking.see({ tally, findings: distinct.length, shrinks: this.#shrinks })
  }

  #assign(job: Job): void {
    const task = this.#after === undefined ? this.#piece() : this.#after.shift()
    if (task !== undefined) job.ask(task)
    else if (this.#after === undefined) this.#endSweep()
    else if (![...this.#jobs].some((each) => each.task !== undefined)) this.#onEnd(undefined)
  }

  #piece(): Task | undefined {
    const { last, end } = this.#shaking.sum
    const left = this.#left.findIndex(({ from }) => from < last)
    if (left >= 0) return this.#left.splice(left, 1)[0]
    const { timeMillis = Number.POSITIVE_INFINITY } = this.#shaking
    const pace = this.#pace()
    const to = Math.min(end, pace < leastWhole ? this.#next + pace : nextRecording(this.#next + pace))
    if (this.#next >= Math.min(end, last) || performance.now() - this.#started >= timeMillis) return undefined
    const from = this.#next
    this.#next = to
    return { _tag: "sweep", from, to }
  }

  /** How many runs make a piece, at the pace so far: the first ones one by one. */
  #pace(): number {
    const { runs } = this.#shaking.sum.tally
    if (runs < this.#shaking.jobs) return 1
    const each = ((performance.now() - this.#started) * this.#jobs.size) / runs
    return Math.max(1, Math.min(mostInAPiece, Math.floor(pieceMillis / each)))
  }

  /**
   * Once nobody is at a run that could still count, what was found is shrunk by whoever is free. Where nothing was, somebody says whether
   * the runs have left something behind: systems of our own are tested for it.
   */
  #endSweep(): void {
    const { last } = this.#shaking.sum
    const counts = ({ task }: Job) => task?._tag === "sweep" && task.from < last
    if ([...this.#jobs].some(counts)) return
    const { findings } = this.#shaking.sum.swept
    this.#after = this.#shaking.isPart ? [] : toShrink(findings).map((found) => ({ _tag: "shrink", found }))
    if (findings.length === 0 && this.#shaking.load.length > 0) this.#after.push({ _tag: "repeat" })
    // Whoever is still at a run that counts no more would only be waited for.
    for (const job of [...this.#jobs].filter(({ task }) => task !== undefined)) this.#dismiss(job)
    if (this.#jobs.size === 0) this.#hire()
    else for (const job of this.#jobs) this.#assign(job)
  }

  #dismiss(job: Job): void {
    job.kill()
    this.#jobs.delete(job)
  }

  #lost(job: Job, why: string): void {
    const { task } = job
    this.#jobs.delete(job)
    if (task === undefined || job.at === undefined) {
      this.#onEnd(new Error(`A worker process was lost: ${why}.`))
      return
    }
    if (task._tag === "sweep") {
      // Until it tells of its first run, it is at the last one of the piece before.
      const at = Math.max(task.from, job.at)
      this.#shaking.sum.add(lostRun(at, why))
      this.#tell()
      if (task.from < at) this.#left.push({ ...task, to: at })
      if (at + 1 < task.to) this.#left.push({ ...task, from: at + 1 })
    } else if (task._tag === "shrink") {
      // A smaller input does not come back: then the one that does is what was found.
      const { run, invariant, reason } = task.found
      const { input, how } = runOfBatch(this.#scenario, this.#shaking.batch, run)
      this.#violations.push({ invariant, reason, run, input, drawnFrom: input, how, shrinks: 0, tried: 0 })
    }
    this.#hire()
  }

  /** What is known so far; what comes behind the finding that counts is left out. */
  result(): ShakeResult {
    const { tally, findings } = this.#shaking.sum.swept
    const violations = this.#violations.sort((a, b) => a.run - b.run)
    return concluded(this.#scenario, this.#shaking.batch, tally, findings, violations)
  }
}

/** Shakes a scenario in jobs. Cut short by a signal, it says what was found so far. */
export const shakeInJobs = (scenario: Scenario, shaking: Shaking): Effect.Effect<Shaken> =>
  Effect.suspend(() => {
    let pool: Pool | undefined
    const ended = Effect.callback<void>((resume) => {
      pool = new Pool(scenario, shaking, (error) => resume(error === undefined ? Effect.void : Effect.die(error)))
      return Effect.sync(() => pool?.stop())
    })
    return Effect.raceFirst(Effect.as(ended, false), Effect.as(interrupted, true)).pipe(
      Effect.map((cut) => {
        const { isRepeatable } = pool as Pool
        return { result: (pool as Pool).result(), cut, isRepeatable }
      }),
      Effect.ensuring(Effect.sync(() => pool?.stop())),
    )
  })
