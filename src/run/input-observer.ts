/**
 * Lets a worker process follow the runs of plain Node programs. Their inputs depend on trial runs, so no other process could rebuild the
 * input of one that hangs without the risk of hanging too.
 */
import { outsideSandbox } from "#sim"
import type { Input } from "./input/input.ts"

let observer: ((input: Input) => void) | undefined

export const announceInput = (input: Input): void => observer && outsideSandbox(() => observer?.(input))

/** Calls `work`. `observe` receives the input whenever such a run or trial starts inside it, and whenever a strategy changes that input. */
export const observingInputs = <A>(observe: (input: Input) => void, work: () => A): A => {
  const before = observer
  observer = observe
  try {
    return work()
  } finally {
    observer = before
  }
}
