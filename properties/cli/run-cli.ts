/**
 * Runs command lines inside the test's process, and captures their output and exit code. A new process is slow to
 * start, so start one only to test what needs it: signals, pipes, exit, a run that hangs, or state that leaks between runs.
 */
import inspector from "node:inspector"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
// When it loads, esbuild fixes the folder in which it will start. A test may load it in a folder that it then removes.
import "esbuild"
import { expect, vi } from "vitest"
import { invoke } from "../../src/cli/main.ts"
import { StartWorker, searchDefaults } from "../../src/cli/pool/pool.ts"
import { startInlineWorker } from "./inline-worker.ts"

// The tests keep every core busy, so a second worker would only add the cost of its start. A test that needs several passes `--jobs`.
searchDefaults.jobs = 1

export interface CliResult {
  readonly code: number
  readonly out: string
  readonly err: readonly string[]
}

const capture = async (command: ReturnType<typeof invoke>): Promise<CliResult> => {
  const out: string[] = []
  const err: string[] = []
  const console: Console.Console = {
    ...globalThis.console,
    log: (...values) => out.push(values.join(" ")),
    error: (...values) => err.push(values.join(" ")),
  }
  const code = await Effect.runPromise(Effect.provideService(command, Console.Console, console))
  return { code, out: out.join("\n"), err }
}

const withJson = (result: CliResult) => {
  expect(result.out.split("\n")).toHaveLength(1)
  return { ...result, json: JSON.parse(result.out) }
}

/** Runs a command line. `shake`, `matrix`, `merge`, `check` and `grade` start real worker processes. */
export const runCli = (...args: readonly string[]) => capture(invoke(args))
export const runCliJson = async (...args: readonly string[]) => withJson(await runCli(...args, "--json"))

/** Like `runCli`, but the workers run in the test's process too. They have no watchdog, and share the state of loaded modules. */
export const runCliInline = (...args: readonly string[]) =>
  capture(Effect.provideService(invoke(args), StartWorker, startInlineWorker))
export const runCliInlineJson = async (...args: readonly string[]) => withJson(await runCliInline(...args, "--json"))

/**
 * With `using`, reports have no reruns until the end of the block, as under a debugger. Use it only for an unedited system without Node
 * programs, because `replay` then also omits the search after an edit, and no call waits for a program to start.
 */
export const withoutReruns = (): Disposable => vi.spyOn(inspector, "url").mockReturnValue("a debugger's")

/** Sets the wall-clock durations in JSON output to 0, so that outputs can be compared. */
export const withoutTimings = (out: string): string => out.trimEnd().replace(/"millis":[\d.]+/g, '"millis":0')
