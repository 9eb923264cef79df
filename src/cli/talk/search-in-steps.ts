/** The search of a slide. It runs in the talk's own process, so that every rehearsal shows the same frames. */
import { addTallies, type BatchFinding, checkRange, emptyTally, shrinkFound, toShrink, warningsOf } from "#search"
import type { Interruptible } from "#simulator/util"
import type { Playback } from "#ui"

const maxRuns = 1000

/** Feeds a playback from a search in this process. It yields after each run, so that a slide stays responsive. */
export function* searchInSteps(playback: Playback, runs = playback.search.numRuns ?? maxRuns): Interruptible<void> {
  const { scenario, seed, design, corpus = [], first, invariant } = playback.search
  const batch = { seed, design, corpus, ...(invariant !== undefined && { invariant }) }
  const findings: BatchFinding[] = []
  let tally = emptyTally
  for (let nth = first; nth < runs; nth++) {
    const checked = checkRange(scenario, { ...batch, onChecked: (run) => playback.addRun(run) }, nth, nth + 1)
    findings.push(...checked.findings)
    tally = addTallies(tally, checked.tally)
    const [found] = toShrink(findings)
    yield
    if (playback.marks.at(-1) === "error") return playback.end("error", `Run ${nth + 1} has ended in an error.`)
    if (found === undefined || (found.isDeferred && nth + 1 < runs)) continue
    shrinkFound(scenario, batch, found, { onStep: (step) => playback.addStep(step) })
    return playback.end("violated")
  }
  const isComplete = Object.values(playback.exercised).every((count) => count > 0)
  const caption = `None of ${runs} runs has violated an invariant.`
  playback.end(isComplete ? "holds" : "unknown", caption, warningsOf(scenario, tally, design))
}
