/** The scenarios of the `geodns` system. */
import type { Scenario } from "#run"
import { anycastBlackHole } from "./anycast-black-hole.ts"
import { cascadingFailure } from "./cascading-failure.ts"
import { drill } from "./drill.ts"
import { flapping } from "./flapping.ts"
import { ignoredTtl } from "./ignored-ttl.ts"
import { lastWriteWins } from "./last-write-wins.ts"
import { regionLost } from "./region-lost.ts"
import { splitBrain } from "./split-brain.ts"
import { staleProfile } from "./stale-profile.ts"
import { geodnsStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [
  regionLost,
  drill,
  ignoredTtl,
  anycastBlackHole,
  flapping,
  cascadingFailure,
  splitBrain,
  lastWriteWins,
  staleProfile,
  geodnsStorm,
]
