/**
 * Lets a worker process report the input that it executes. Strategies choose faults during a run, and the inputs of plain Node programs
 * depend on trial runs. No other process could rebuild the input of a run that hangs without hanging too.
 */
import { outsideSandbox } from "#simulator/kernel"
import type { Input } from "./input/input.ts"

let observer: ((input: Input) => void) | undefined

export const announceInput = (input: Input): void => observer && outsideSandbox(() => observer?.(input))

/** Calls `work`. `observe` receives the input whenever a run or trial of plain Node programs starts, and whenever a strategy changes an input. */
export const observingInputs = <A>(observe: (input: Input) => void, work: () => A): A => {
  const before = observer
  observer = observe
  try {
    return work()
  } finally {
    observer = before
  }
}
