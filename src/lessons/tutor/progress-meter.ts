/** Measures a run while it is on display. The display may have simulated further, or gone back, so the meter has its own run. */
import { Run } from "#simulator/run"
import type { LessonMeasure, Measurement } from "../lesson.ts"
import type { RunnableInput } from "../runner.ts"

/** The number of events to simulate in one frame. */
const eventsPerFrame = 8000

export class ProgressMeter {
  readonly #measure: LessonMeasure
  #followed: { readonly name: string; readonly run: Run } | undefined
  /** The latest measurement. It is that of an earlier time or input while `isBehind`. */
  reading: Measurement | undefined
  isBehind = true

  constructor(measure: LessonMeasure) {
    this.#measure = measure
  }

  /** Continues towards the time `at`, in microseconds. `name` identifies the input, which `inputOf` builds only for a new run. */
  follow(name: string, inputOf: () => RunnableInput | undefined, at: number): void {
    if (this.#followed?.name !== name || this.#followed.run.now > at) {
      const next = inputOf()
      this.#followed?.run.stop()
      this.#followed = next && { name, run: new Run(next.scenario, next.input, { digest: false }) }
      this.isBehind = next !== undefined
    }
    const run = this.#followed?.run
    const isThere = () => run === undefined || run.ended || run.now >= at
    if (run === undefined || (isThere() && !this.isBehind)) return
    if (!isThere()) run.advance(at, eventsPerFrame)
    this.isBehind = !isThere()
    if (!this.isBehind) this.reading = this.#measure(run.result())
  }
}
