/** What the lessons on the replicated log measure about acknowledged writes. */
import { formatDuration, type RunResult } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { outcome, type Rule, readMetric, recorded } from "../lesson.ts"

export const elections = (result: RunResult) => recorded<{ readonly epoch: number }>(result, "Elected")

export const whyNoWriteIsLost = (result: RunResult, faults: readonly Fault[]): string => {
  const { node, at = 0 } = elections(result).at(-1) ?? {}
  return faults.every((fault) => fault.at > at)
    ? `no failover followed, and ${node} stayed the primary`
    : `${node} had every acknowledged write when it was elected at ${formatDuration(at)}`
}

export const lostWrites = readMetric("RPO", (writes) => `${writes} lost`, 0)

export const writeIsLost = outcome(
  "acknowledged-writes-survive",
  "an acknowledged write is lost",
  "no acknowledged write is lost",
)

export const writesSurvive: Rule = {
  kind: "safety",
  text: "No acknowledged write is lost.",
  invariant: "acknowledged-writes-survive",
}
