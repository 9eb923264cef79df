/**
 * Reports on a failing property while fast-check shrinks it, which can take minutes. Shrinking a synchronous property never yields to the
 * event loop, so no timer would fire. The plugin therefore checks the clock before each execution of the predicate.
 */
import { plural } from "#simulator/kit"
import type { RunResult } from "#simulator/run"
import { escapeControls } from "#simulator/text"
import { describeRun } from "./describe-run.ts"

/** How long shrinking stays silent, and the time between two lines of progress, in milliseconds of real time. */
const [quietMillis, progressMillis] = [3000, 15_000]

const advice = [
  "Times in steps of 50 ms usually shrink faster, and endOnFailure: true skips shrinking.",
  `See "Slow shrinking" in Snowglobe's demos/guide/writing-properties.md.`,
]

const sizeOf = ({ input: { operations, faults } }: RunResult): string =>
  `${plural(operations.length, "call")} and ${plural(faults.length, "fault")}`

/** Bypasses the console, which a test runner buffers until the event loop turns. */
const print = (...lines: readonly string[]): void =>
  void process.stderr.write(escapeControls(`snowglobe: ${lines.join("\n  ")}\n`))

export class ShrinkProgress {
  /** How many smaller inputs have failed too. */
  steps = 0
  #attempts = 0
  /** The number of the run that has failed first, as fast-check counts it. */
  readonly #failedRun: number
  readonly #startedAt = performance.now()
  #nextLineAt = this.#startedAt + quietMillis
  #isAnnounced = false

  constructor(failedRun: number) {
    this.#failedRun = failedRun
  }

  /** Prints what is due. `smallest` is the run of the latest failure, and is undefined if that has simulated nothing. */
  beforeAttempt(smallest: RunResult | undefined): void {
    const now = performance.now()
    if (smallest !== undefined && now >= this.#nextLineAt) {
      if (this.#isAnnounced) this.#printProgress(smallest, now)
      else this.#announce(smallest)
      this.#isAnnounced = true
      this.#nextLineAt = now + progressMillis
    }
    this.#attempts++
  }

  #announce(smallest: RunResult): void {
    const { name } = smallest.scenario.system
    print(
      `a property of ${name} has failed in run ${this.#failedRun}. fast-check is shrinking its input, which can take minutes.`,
      `The smallest failure so far has ${sizeOf(smallest)}.`,
      ...describeRun(smallest, (command) => [`To see the run now: ${command}`]),
      ...advice,
    )
  }

  #printProgress(smallest: RunResult, now: number): void {
    const seconds = Math.round((now - this.#startedAt) / 1000)
    const work = `shrunk ${plural(this.steps, "time")} in ${plural(this.#attempts, "attempt")}`
    print(`still shrinking after ${seconds} s: ${work}, now at ${sizeOf(smallest)}.`)
  }
}
