/** The scenarios of the `fleet` system. */
import type { Scenario } from "#run"
import { backlog, badRelease, noHeadroom, overshoot, restart, selfHealing } from "./stories.ts"
import { fleetStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [
  restart,
  noHeadroom,
  badRelease,
  overshoot,
  selfHealing,
  backlog,
  fleetStorm,
]
