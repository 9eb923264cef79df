/** The simulated days of one site design. They form a single run, which advances on demand. */
import { type Input, Run, type RunResult, type Scenario } from "#run"
import { type DayTold, Diary } from "#systems"
import { designOf, type Remedy } from "./remedies.ts"

const second = 1_000_000
/** A day can be reported once the requests of its last hour have completed or timed out. */
const endOf = (day: number): number => (24 * day + 2.5) * second
/** The virtual time to simulate in one step, in microseconds. */
const piece = second / 4

export class Days {
  readonly #run: Run
  readonly #diary: Diary
  #read = 0

  constructor(scenario: Scenario, input: Input, built: readonly Remedy[]) {
    this.#run = new Run(scenario, { ...input, design: { ...designOf(built) } })
    this.#diary = new Diary((node) => this.#run.cast[node]?.id ?? "")
  }

  isPlayed(day: number): boolean {
    return this.#run.now >= endOf(day) || this.#run.ended
  }

  /** Simulates one more step towards the end of a day. */
  play(day: number): void {
    this.#run.advance(Math.min(endOf(day), this.#run.now + piece))
  }

  /** Returns the results of a day, after simulating whatever is missing. */
  tell(day: number): DayTold {
    this.#run.advance(endOf(day))
    const { trace } = this.#run
    for (; this.#read < trace.length; this.#read++) this.#diary.see(trace.entry(this.#read))
    return this.#diary.day(day)
  }

  /** Ends the run at the current time and returns its result. */
  end(): RunResult {
    const run = this.#run
    if (!run.ended) run.settle(run.now + 1)
    return run.play()
  }
}
