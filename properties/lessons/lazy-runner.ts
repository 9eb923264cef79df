import { LessonRunner } from "#lessons"
import type { Interruptible } from "#simulator/util"

/**
 * Executes a run only when a step needs it. A test of one step would otherwise pay for all runs of its lesson. A test that chooses a fix
 * cannot use it, because that step waits for `prefetch` to run the trials.
 */
export class LazyRunner extends LessonRunner {
  override *prefetch(): Interruptible<void> {}
}
