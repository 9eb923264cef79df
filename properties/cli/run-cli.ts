/** Runs command lines inside the test's process, and captures their output and exit code. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import { expect } from "vitest"
import { invoke } from "../../src/cli/main.ts"

export interface CliResult {
  readonly code: number
  readonly out: string
  readonly err: readonly string[]
}

export const runCli = async (...args: readonly string[]): Promise<CliResult> => {
  const out: string[] = []
  const err: string[] = []
  const console: Console.Console = {
    ...globalThis.console,
    log: (...values) => out.push(values.join(" ")),
    error: (...values) => err.push(values.join(" ")),
  }
  const code = await Effect.runPromise(Effect.provideService(invoke(args), Console.Console, console))
  return { code, out: out.join("\n"), err }
}

export const runCliJson = async (...args: readonly string[]) => {
  const result = await runCli(...args, "--json")
  expect(result.out.split("\n")).toHaveLength(1)
  return { ...result, json: JSON.parse(result.out) }
}

/** Sets the wall-clock durations in JSON output to 0, so that outputs can be compared. */
export const withoutTimings = (out: string): string => out.trimEnd().replace(/"millis":[\d.]+/g, '"millis":0')
