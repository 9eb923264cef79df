import type { CorpusEntry } from "#search"
import { failsAsSaved, prepareSaved, readCorpus, withBatchDesign } from "#search"
import {
  type AnySystem,
  describeVersionChange,
  firstCallOf,
  type Input,
  openToken,
  type RunResult,
  run,
  type Scenario,
  scenarioOf,
} from "#simulator/run"
import { escapeControls } from "#simulator/text"
import { formatDuration } from "#simulator/world"
import { orThrow } from "./assertion.ts"
import type { HoldsOptions } from "./holds-options.ts"

/**
 * Opens a token, which may have been recorded in another scenario of the same system. Warns if another version recorded it, because the
 * run may then pass only because its schedule has changed.
 */
export const opened = (subject: Scenario | AnySystem, token: string) => {
  const { scenario, input, digest, invariant, versions } = orThrow(openToken(token, [scenarioOf(subject)]))
  const change = describeVersionChange(versions)
  if (change !== undefined) console.warn(escapeControls(`snowglobe: ${scenario.name}: the token was ${change}`))
  return { scenario, recorded: { input, digest, invariant } }
}

/** The input of a token, the beginning of its run's digest, and the invariant that its run violated. */
export type Recorded = ReturnType<typeof opened>["recorded"]

/** Warns if a token's input still violates its invariant at the `recorded` times, and passes only as `later`. Its call may be early on purpose. */
const warnIfHidden = (
  recorded: RunResult,
  later: Input,
  invariant: string | undefined,
  only: string | undefined,
): void => {
  const { scenario, input, invariants } = recorded
  const violated = invariants.find(({ name, verdict }) => verdict === "violated" && name === (invariant ?? name))
  if (violated === undefined || failsAsSaved(scenario, later, only)) return
  const delay = formatDuration(firstCallOf(later) - firstCallOf(input))
  console.warn(
    escapeControls(
      `snowglobe: ${scenario.name}: the token passes only because its calls were postponed by ${delay}, until the nodes are ready. At its recorded times, it still violates ${violated.name}. If a call is early on purpose, put it in a script.`,
    ),
  )
}

type SavedOptions = Pick<HoldsOptions, "design" | "invariant">

/** A saved input as a search runs it: under the design of the options, and once the nodes are ready. */
export const inputToRun = (scenario: Scenario, saved: Input, { design = {}, invariant }: SavedOptions): Input =>
  prepareSaved(scenario, withBatchDesign(scenario, saved, design), (each) => failsAsSaved(scenario, each, invariant))

/** A token that still gives its recorded run is never postponed, because its early calls may be intended. */
export const inputOfToken = (scenario: Scenario, recorded: Recorded, options: SavedOptions): Input => {
  const { design = {}, invariant } = options
  const same = withBatchDesign(scenario, recorded.input, design)
  const later = inputToRun(scenario, recorded.input, options)
  if (firstCallOf(later) === firstCallOf(same)) return same
  const again = run(scenario, same, { keep: "nothing", ...(invariant !== undefined && { only: invariant }) })
  if (again.digest.startsWith(recorded.digest)) return same
  warnIfHidden(again, later, invariant ?? recorded.invariant, invariant)
  return later
}

/** The entries of a corpus that a search runs. It warns about those that the user's `faults` rule out. */
export const entriesOf = (scenario: Scenario, corpus: string | undefined): readonly CorpusEntry[] => {
  const entries = corpus === undefined ? [] : orThrow(readCorpus(corpus, scenario))
  for (const { path, whySkipped } of entries)
    if (whySkipped !== undefined) console.warn(escapeControls(`snowglobe: skipping ${path}: ${whySkipped}`))
  return entries.filter(({ whySkipped }) => whySkipped === undefined)
}
