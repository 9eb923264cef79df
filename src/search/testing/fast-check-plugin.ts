/** A fast-check plugin. If a property that calls `run` fails, its error gets the command that shows the shrunk run in the terminal UI. */
import * as fc from "fast-check"
import { portableCommand } from "#search"
import { type RunResult, violatedIn } from "#simulator/run"

/** The execution of a predicate that is in progress. */
let current: { last?: RunResult } | undefined

export const noteRun = (result: RunResult): RunResult => {
  if (current !== undefined) current.last = result
  return result
}

const plugin: fc.Plugin<unknown> = () => {
  // The last execution that fails is that of the shrunk counterexample.
  let failed: RunResult | undefined
  return {
    decorateRun:
      (execute) =>
      (...given) => {
        const own: typeof current = {}
        current = own
        const finish = (outcome: Awaited<ReturnType<typeof execute>>) => {
          if (current === own) current = undefined
          if (outcome && "error" in outcome) failed = own.last
          return outcome
        }
        const outcome = execute(...given)
        return outcome instanceof Promise ? outcome.then(finish) : finish(outcome)
      },
    onAllRunsComplete: ({ errorInstance: error }) => {
      const command = failed && portableCommand(failed)
      if (failed === undefined || command === undefined || !(error instanceof Error)) return
      const { message, stack = "" } = error
      // The terminal UI stops at the system's own invariant, which the test does not name.
      const invariant = violatedIn(failed)
      const stop = invariant === undefined ? "" : ` It stops where the run violates the invariant ${invariant}.`
      const heading = `Watch the counterexample's last run (digest ${failed.digest.slice(0, 8)}), and press space to play it.${stop}`
      error.message = `${message}\n\n${heading}\n${command} --tui\n`
      error.stack = stack.replace(message, () => error.message)
    },
  }
}

export const watchFailures = (): void => fc.installGlobalPlugin(plugin)
