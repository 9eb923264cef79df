/** Whether a run is what its input says: played once more, it leaves the same trace. */

import { formatOutside } from "#explore"
import type { RunResult } from "#run"
import { formatInstant, run } from "#run"
import { diff, firstThatMatters, readable, sayTold } from "../diff/index.ts"

/** Where two runs of one input part, and why that may be; nothing where they are the same. */
export const partingOf = (result: RunResult): string | undefined => {
  const { scenario, input, digest } = result
  if (run(scenario, input, { keep: "nothing" }).digest === digest) return undefined
  const { a, b } = firstThatMatters(readable(diff(result, run(scenario, input))), () => false) ?? {}
  const first = a ?? b
  const where = first === undefined ? "" : ` at ${formatInstant(first.at)} ms, with ${sayTold(first)}`
  const why =
    formatOutside(scenario) ??
    "some state outlives a run (such as a module-level variable), or something is not simulated"
  return `two runs of this input diverge${where}: ${why}`
}
