/** The scenarios of the `list` system. */
import type { Scenario } from "#run"
import { listStorm } from "./storm.ts"
import { trimRace } from "./trim-race.ts"

export const scenarios: readonly Scenario[] = [trimRace, listStorm]
