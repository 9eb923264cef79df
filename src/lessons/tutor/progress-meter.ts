/** Checks a rule against a run while it is on display. The display may have simulated further, or gone back, so the meter has its own run. */
import { Run } from "#simulator/run"
import type { Rule } from "../lesson.ts"
import { type RuleReading, readRule } from "../rule.ts"
import type { RunnableInput } from "../runner.ts"

/** The number of events to simulate in one frame. */
const eventsPerFrame = 8000

export class ProgressMeter {
  readonly #rule: Rule
  #followed: { readonly name: string; readonly run: Run } | undefined
  /** The latest measurement. It is that of an earlier time while `isBehind`. */
  reading: RuleReading | undefined
  isBehind = true

  constructor(rule: Rule) {
    this.#rule = rule
  }

  /** Continues towards the time `at`, in microseconds. `name` identifies the input, which `inputOf` builds only for a new run. */
  follow(name: string, inputOf: () => RunnableInput | undefined, at: number): void {
    if (this.#followed?.name !== name || this.#followed.run.now > at) {
      const next = inputOf()
      this.#followed?.run.stop()
      this.#followed = next && { name, run: new Run(next.scenario, next.input, { digest: false }) }
      this.reading = undefined
      this.isBehind = next !== undefined
    }
    const run = this.#followed?.run
    const isThere = () => run === undefined || run.ended || run.now >= at
    if (run === undefined || (isThere() && !this.isBehind)) return
    if (!isThere()) run.advance(at, eventsPerFrame)
    this.isBehind = !isThere()
    if (!this.isBehind) this.reading = readRule(this.#rule, run.result())
  }
}
