/** A process that plays runs for `shake`, and the words between it and the one that the person talks to. */
import { type ChildProcess, fork } from "node:child_process"
import { fileURLToPath } from "node:url"
import * as Schema from "effect/Schema"
import { BatchOptions, type Break, type Judged, type Swept, type Variant, type ViolationFound } from "#explore"
import type { Input } from "#run"

/** A batch that is swept piece by piece. */
export const Batch = Schema.Struct({
  ...BatchOptions.fields,
  scenario: Schema.String,
  /** The values of `--param`. */
  parameters: Schema.optionalKey(Schema.Record(Schema.String, Schema.Int)),
  keepGoing: Schema.Boolean,
})
export type Batch = typeof Batch.Type

/** What every job is told first. */
export interface Setting {
  /** Files that bring scenarios of the user's own. */
  readonly load: readonly string[]
  /** What is swept and shrunk, if anything is. */
  readonly batch?: Batch
}

/**
 * What a job is asked to do next: to play the runs of its batch from `from` to before `to`, to shrink what one of them
 * found, to say whether the story still goes as it did before them, to judge a row of the matrix, or to play an input once.
 */
export type Task =
  | { readonly _tag: "sweep"; readonly from: number; readonly to: number }
  | { readonly _tag: "shrink"; readonly found: Break }
  | { readonly _tag: "repeat" }
  | {
      readonly _tag: "judge"
      readonly scenario: string
      readonly variant: Variant
      readonly seed: number
      readonly runs: number
      /** Whether it plays all of them, to see what else breaks. */
      readonly keepGoing: boolean
    }
  | { readonly _tag: "play"; readonly scenario: string; readonly input: Input; readonly invariant: string }

export type ToJob = Task | ({ readonly _tag: "start"; readonly parent: number } & Setting)

export type FromJob =
  /** It is about to play this run, or another candidate of what it shrinks. */
  | { readonly _tag: "alive"; readonly run: number }
  | { readonly _tag: "swept"; readonly swept: Swept }
  | { readonly _tag: "shrunk"; readonly violation: ViolationFound }
  | { readonly _tag: "repeated"; readonly isSame: boolean }
  | { readonly _tag: "judged"; readonly judged: Judged }
  | { readonly _tag: "played"; readonly isBroken: boolean }
  /** It cannot go on, for what it plays is not written as it must be. */
  | { readonly _tag: "mistaken"; readonly line: string }

export interface Listener {
  readonly hear: (job: Job, message: FromJob) => void
  /** It has ended, or was ended, before it came back from what it was at. */
  readonly lost: (job: Job, why: string) => void
}

const source = import.meta.url.endsWith(".ts")
const worker = fileURLToPath(new URL(source ? "./worker.ts" : "./worker.js", import.meta.url))

/** A job is watched every second at least. After a gap of more milliseconds than this, the whole command has been suspended. */
const longestGap = 5000

export class Job {
  readonly #child: ChildProcess
  readonly #listener: Listener
  /** What it is asked to do, if anything. */
  task: Task | undefined = undefined
  /** The run it is at; undefined while it starts. */
  at: number | undefined = undefined
  #heardAt = performance.now()
  #watchedAt = this.#heardAt

  constructor(setting: Setting, listener: Listener) {
    this.#listener = listener
    this.#child = fork(worker, {
      execArgv: source ? ["--conditions=snowglobe-source"] : [],
      stdio: ["ignore", "ignore", "inherit", "ipc"],
      // JSON would make another input of one that holds a negative zero.
      serialization: "advanced",
    })
    this.#child.on("message", (message: FromJob) => {
      this.#heardAt = performance.now()
      if (message._tag === "alive") this.at = message.run
      if (message._tag === "mistaken") this.#lose(message.line)
      else listener.hear(this, message)
    })
    this.#child.on("error", (error) => this.#lose(error.message))
    this.#child.on("exit", (code, signal) => this.#lose(`its process exited with ${signal ?? `code ${code}`}`))
    this.#child.send({ _tag: "start", parent: process.pid, ...setting } satisfies ToJob)
  }

  ask(task: Task): void {
    this.task = task
    this.#heardAt = performance.now()
    this.#child.send(task satisfies ToJob)
  }

  /** Ends it if it has been at one run for longer than so many real milliseconds. */
  watch(patienceMillis: number): void {
    const now = performance.now()
    if (now - this.#watchedAt > longestGap) this.#heardAt = now
    this.#watchedAt = now
    if (this.task === undefined || this.at === undefined) return
    if (now - this.#heardAt < patienceMillis) return
    this.#lose(`it timed out after ${Math.round(patienceMillis / 100) / 10} s`)
  }

  #lose(why: string): void {
    this.kill()
    this.#listener.lost(this, why)
  }

  kill(): void {
    this.#child.removeAllListeners()
    // What is still on its way to a process that is gone is nobody's mistake.
    this.#child.on("error", () => {})
    this.#child.kill("SIGKILL")
  }
}
