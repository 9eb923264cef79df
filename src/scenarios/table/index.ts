/** The scenarios of the `table` system. */
import type { Scenario } from "#run"
import { eightCounters, missingIndex, tableStorm } from "./stories.ts"

export const scenarios: readonly Scenario[] = [missingIndex, eightCounters, tableStorm]
