/** The scenarios of the `backup` system. */
import type { Scenario } from "#run"
import { missingSegment, overlappingDumps, slowBackup, untested } from "./stories.ts"
import { backupStorm } from "./storm.ts"

export const scenarios: readonly Scenario[] = [missingSegment, slowBackup, overlappingDumps, untested, backupStorm]
