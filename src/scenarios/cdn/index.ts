/** The scenarios of the `cdn` system. */
import type { Scenario } from "#run"
import { coldEdge } from "./cold-edge.ts"
import { fiftyImages } from "./fifty-images.ts"
import { leakedPage } from "./leaked-page.ts"
import { outage } from "./outage.ts"
import { purgeRace } from "./purge-race.ts"
import { staleOrigin } from "./stale-origin.ts"
import { cdnStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [
  purgeRace,
  staleOrigin,
  leakedPage,
  outage,
  coldEdge,
  fiftyImages,
  cdnStorm,
]
