/** What the commands say in plain text: pure functions from facts to lines. How a run is told is `#run`'s. */

import type { ShakeResult } from "#explore"
import type { Design } from "#kit"
import { formatPass } from "#report"
import type { Scenario } from "#run"
import { designOf } from "./output/json.ts"

/** How a batch went in which no violation was shrunk to a story. */
export const tellTally = (
  scenario: Scenario,
  seed: number,
  tally: ShakeResult,
  design: Design,
  ascii: boolean,
): readonly string[] => {
  const { verdict, runs } = tally
  // Nothing broke, and a run did not end by itself: what it was is told beside.
  if (verdict === "violated") return [`${scenario.name}, seed ${seed}: no verdict after ${runs} passing runs`]
  return formatPass({ ...tally, verdict, scenario, seed, design: designOf(scenario, design) }, { ascii })
}
