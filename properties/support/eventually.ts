import { setTimeout } from "node:timers/promises"

const maxPauseMillis = 40
/** After this time, the wait reports why it continues. The watchdog could name only the test. */
const explainAfterMillis = 30_000

/**
 * Calls `check` until it neither throws nor rejects. There is no time limit, so a slow machine cannot fail the test.
 *
 * @example
 * await eventually(() => expect(existsSync(socket)).toBe(true))
 */
export const eventually = async (check: () => unknown): Promise<void> => {
  let explainAt = performance.now() + explainAfterMillis
  for (let pause = 1; ; pause = Math.min(2 * pause, maxPauseMillis)) {
    try {
      await check()
      return
    } catch (error) {
      if (performance.now() > explainAt) {
        // An open terminal UI captures the console.
        process.stderr.write(`A test is still waiting: ${error}\n`)
        explainAt = Number.POSITIVE_INFINITY
      }
    }
    await setTimeout(pause)
  }
}
